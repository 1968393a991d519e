import { colocated, group, multiPaxos, stateMachine } from '@synod/core';
import type { ListClient, SimulationOptions } from '@synod/core/simulation';
import {
  listWorkload,
  type Overload,
  RecordingMachine,
  randomOverload,
  SeededRandom,
  simulate,
  simulateAsync,
} from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const optionsOf = (overload: Overload, readsPerMille = 0): SimulationOptions<ListClient> => ({
  ...{ seed: 5, duration: 3000, recovery: 2000, topology: colocated(['a']), invariants: [], overload },
  group: ({ recorder }) =>
    group(
      'list',
      multiPaxos(),
      stateMachine(() => new RecordingMachine(recorder)),
    ),
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
  workload: listWorkload(readsPerMille),
});

test('calls start at the given rates on the added client nodes, and the seed determines the history', async () => {
  const options = optionsOf({
    commandMs: 30,
    callers: 2,
    callsPerSecond: 5,
    surge: { startMs: 1000, durationMs: 500, callsPerSecond: 50 },
  });
  const { verdict, operations, hash } = simulate(options);
  const between = (from: number, to: number) => operations.filter(({ invokedAt }) => invokedAt >= from && invokedAt < to);
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(between(1000, 1500)).toHaveLength(25);
  expect(between(2000, 8000)).toHaveLength(30);
  expect(new Set(between(0, 8000).map(({ node }) => node))).toEqual(new Set(['caller-1', 'caller-2']));
  expect((await simulateAsync(options)).hash).toBe(hash);
});

test.each<[string, Partial<Overload>, number]>([
  ['commands', { commandMs: 300 }, 0],
  ['reads', { readMs: 300 }, 1000],
  ['links', { bandwidthOf: () => ({ mbitPerSecond: 0.001 }) }, 0],
])('an ordinary load above the capacity for %s violates RecoversUnderLoad', (_name, capacity, readsPerMille) => {
  const { verdict } = simulate(optionsOf({ ...capacity, callers: 1, callsPerSecond: 10 }, readsPerMille));
  expect(verdict).toMatchObject({ invariant: 'RecoversUnderLoad', what: expect.stringContaining('"callsPerSecond":10') });
});

test.each([undefined, 80_000])('a random load fits the capacity, and its surge does not, with calls of %s bytes', (callBytes) => {
  for (let seed = 1; seed <= 50; seed++) {
    const {
      commandMs = 0,
      readMs = 0,
      bandwidthOf,
      callsPerSecond,
      surge,
    } = randomOverload(callBytes ? { callBytes } : {})(new SeededRandom(seed));
    const callMs = Math.max(commandMs, readMs, (callBytes ?? 0) / (125 * Number(bandwidthOf?.('a', 'b')?.mbitPerSecond)));
    expect(callsPerSecond * callMs).toBeLessThan(501);
    expect(Number(surge?.callsPerSecond) * callMs).toBeGreaterThan(1500);
  }
});

test.each<Overload>([
  { callsPerSecond: 0 },
  { callsPerSecond: 5, commandMs: -1 },
  { callsPerSecond: 5, surge: { startMs: 0, durationMs: 10, callsPerSecond: Number.POSITIVE_INFINITY } },
])('the overload %j is refused', (overload) => {
  expect(() => simulate(optionsOf(overload))).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});
