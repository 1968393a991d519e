import { msgpack, OverloadedError, watch$ } from '@synod/core';
import { VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import {
  MultiPaxosClient,
  type MultiPaxosClientPort,
} from '../../../../../../packages/core/src/consensus/multi-paxos/client/multi-paxos-client.js';
import { Kind } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import type { Settlement } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { record } from '../../../../../support/record.js';

const codec = msgpack<unknown>();
const ANSWER: Settlement = { outcomes: [{ ok: true, bytes: codec.encode(42) }] };
const BACKOFF_MS = [50, 100, 200, 400, 800, 1600, 2000, 2000];

/** Watches through a proposer that rejects the first requests of one step, with `settlement` or else because its queue is full. */
const watchDespite = (failingStep: string, settlement?: Settlement) => {
  const scheduler = new VirtualScheduler();
  const attempts: number[] = [];
  const port: MultiPaxosClientPort = {
    now: () => scheduler.now(),
    soon: (work) => void scheduler.schedule(work),
    send(message) {
      const calls = message.kind === Kind.submitQueries ? message.calls : [];
      const step = calls[0] === undefined ? 'page' : calls[0].bytes.length === 0 ? 'barrier' : 'read';
      const outcome = step === failingStep && attempts.push(scheduler.now()) <= BACKOFF_MS.length ? settlement : ANSWER;
      if (outcome === undefined) throw new OverloadedError('the queue is full');
      if (step !== 'page') client.onResponse({ kind: Kind.callsSettled, calls, settlement: outcome, seen: 5 });
    },
  };
  const codecs = { command: codec, result: codec, query: codec, answer: codec };
  const client = new MultiPaxosClient(port, codecs, () => {}, 1000, undefined, undefined, undefined, undefined, 1, scheduler);
  return { scheduler, attempts, client, watch: record(watch$(client, 'total')) };
};

test.each<[string, Settlement?]>([
  ['barrier'],
  ['page'],
  ['read'],
  ['read', { status: 'overloaded', reason: 'too many reads' }],
  ['read', { status: 'refused', reason: 'no leader' }],
  ['read', { status: 'beyond the log', end: 4 }],
])('a failed %s is retried with bounded backoff (%#)', (step, settlement) => {
  const { scheduler, attempts, watch } = watchDespite(step, settlement);
  scheduler.runUntil(60_000);
  expect(attempts.slice(1).map((time, i) => time - (attempts[i] as number))).toEqual(BACKOFF_MS);
  expect(watch).toMatchObject({ values: [42], end: undefined });
});

test.each(['barrier', 'page', 'read'])('a stop cancels the backoff of a %s', (step) => {
  const { scheduler, client, watch } = watchDespite(step);
  scheduler.runUntil(1000);
  client.stop();
  expect([watch.end, scheduler.pending]).toEqual(['complete', 0]);
});
