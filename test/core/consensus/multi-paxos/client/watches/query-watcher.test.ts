import { msgpack, OverloadedError, watch$ } from '@synod/core';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { MultiPaxosClient } from '../../../../../../packages/core/src/consensus/multi-paxos/client/multi-paxos-client.js';
import type { ProposerPort } from '../../../../../../packages/core/src/consensus/multi-paxos/client/proposer-port.js';
import { Kind } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { endOfSession } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/watches.js';
import type { Settlement } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { record } from '../../../../../support/record.js';

const codec = msgpack<unknown>();
const answers = (length: number): Settlement => ({ outcomes: Array.from({ length }, () => ({ ok: true, bytes: codec.encode(42) })) });
const BACKOFF_MS = [50, 100, 200, 400, 800, 1600, 2000, 2000];

/** Watches through a proposer that rejects the first reads, with `settlement` or else because its queue is full. No replica responds. */
const watchDespite = (settlement?: Settlement, seed = 1) => {
  const scheduler = new VirtualScheduler();
  const [reads, sessions] = [[] as number[], [] as number[]];
  const port: ProposerPort = {
    now: () => scheduler.now(),
    soon: (work) => void scheduler.schedule(work),
    send(message) {
      if (message.kind === Kind.parkReads) {
        sessions.push(scheduler.now());
        scheduler.schedule(() => client.onResponse(endOfSession(message.session, 'refused', 0)));
      }
      if (message.kind !== Kind.submitQueries) return;
      const { calls } = message;
      const isRead = calls.some((call) => call.bytes.length > 0);
      const outcome = isRead && reads.push(scheduler.now()) <= BACKOFF_MS.length ? settlement : answers(calls.length);
      if (outcome === undefined) throw new OverloadedError('the queue is full');
      client.onResponse({ kind: Kind.callsSettled, calls, settlement: outcome, seen: 5 });
    },
  };
  const codecs = { command: codec, result: codec, query: codec, answer: codec };
  const random = new SeededRandom(seed);
  const client = new MultiPaxosClient(port, codecs, () => {}, 1000, undefined, undefined, undefined, undefined, scheduler, random);
  return { scheduler, reads, sessions, client, watch: record(watch$(client, 'total')) };
};

const expectBackoff = (times: readonly number[], bounds: readonly number[]): void => {
  for (const [i, bound] of bounds.entries()) {
    const pauseMs = (times[i + 1] as number) - (times[i] as number);
    expect(pauseMs).toBeGreaterThanOrEqual(bound / 2);
    expect(pauseMs).toBeLessThanOrEqual(bound);
  }
};

test.each<[Settlement?]>([
  [],
  [{ status: 'overloaded', reason: 'too many reads' }],
  [{ status: 'refused', reason: 'no leader' }],
  [{ status: 'beyond the log', end: 4 }],
])('a failed read is retried with bounded backoff (%#)', (settlement) => {
  const { scheduler, reads, watch } = watchDespite(settlement);
  scheduler.runUntil(60_000);
  expectBackoff(reads, BACKOFF_MS);
  expect(watch).toMatchObject({ values: [42], end: undefined });
});

test('a refused session is retried with bounded backoff, and two clients retry at different times', () => {
  const [first, second] = [watchDespite(undefined, 1), watchDespite(undefined, 2)];
  for (const { scheduler, sessions } of [first, second]) {
    scheduler.runUntil(10_000);
    expectBackoff(sessions, [20, 40, 80, 160, 320, 400, 400, 400]);
  }
  for (const step of ['reads', 'sessions'] as const) expect(first[step][6]).not.toBe(second[step][6]);
});

test('a stop cancels all backoffs', () => {
  const { scheduler, client, watch } = watchDespite();
  scheduler.runUntil(1000);
  client.stop();
  scheduler.runUntil(1000);
  expect([watch.end, scheduler.pending]).toEqual(['complete', 0]);
});
