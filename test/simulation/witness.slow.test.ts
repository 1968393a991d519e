import { group, type MultiPaxosSettings, multiPaxos, stateMachine, topology } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { election } from '@synod/core/multi-paxos';
import {
  allFaults,
  type Coverage,
  exactlyOnce,
  linearizableList,
  listWorkload,
  RecordingMachine,
  simulate,
  type World,
} from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';
import { counter } from '../support/counters.js';
import { seeds } from '../support/tier.js';

const CYCLE_MS = 8000;
const CYCLES = 2;

const relayed: Coverage = {
  name: 'relayed',
  watch: (seen) => ({
    logged: (_node, _level, _message, details = {}) => {
      if ('reason' in details && String(details.reason).includes('cut off from the preferred leader')) seen();
    },
  }),
};

/** Repeatedly moves the list's leader away from the preferred node, and then cuts the link between the two. */
const splitAndCut = (preferred: string, other: string) => (world: World) => {
  const transfer = (): void =>
    void world
      .host(preferred)
      .node?.transferLeadership({ to: other, groups: ['list'] })
      .catch(() => {});
  const cut = (): void => void world.scheduler.schedule(world.network.partition([preferred], [other]), 5000);
  for (let i = 0; i < CYCLES; i++) {
    world.scheduler.schedule(transfer, i * CYCLE_MS + 2000);
    world.scheduler.schedule(cut, i * CYCLE_MS + 2500);
  }
  return undefined;
};

test.each<{ name: string; settings?: MultiPaxosSettings; order?: [string, string]; threads?: number }>([
  { name: 'leases', settings: { reads: 'lease', clockDrift: 0.1 } },
  { name: 'an election part', order: ['b', 'a'] },
  { name: 'a worker thread', threads: 1 },
])('leadership moves safely through a witness, with $name', ({ settings = {}, order, threads = 0 }) => {
  const elections = () => (order ? [election(() => order)] : []);
  const [preferred, other] = order ?? ['a', 'b'];
  const run = (seed: number, faults = allFaults) =>
    simulate({
      ...{ seed, faults, threads, duration: CYCLES * CYCLE_MS, think: between(0, 400), maxDrift: 100 },
      topology: topology({ a: ['*'], b: ['*'], w: ['acceptor'] }),
      group: ({ recorder }) =>
        group(
          'list',
          multiPaxos(settings),
          stateMachine(() => new RecordingMachine(recorder)),
          ...elections(),
        ),
      besides: () => [group('idle', multiPaxos(settings), counter, ...elections())],
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
      workload: listWorkload(600),
      invariants: [exactlyOnce, linearizableList],
      coverage: [relayed],
      operate: splitAndCut(preferred, other),
    });
  expect(run(1, [])).toMatchObject({ verdict: { verdict: 'passed' }, coverage: { relayed: CYCLES } });
  for (const seed of seeds(2, 50)) expect(run(seed).verdict).toEqual({ verdict: 'passed' });
});
