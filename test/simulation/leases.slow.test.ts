import { describe, expect, test } from 'vitest';
import { cluster } from './cluster.js';

const DRIFT = 0.2;

/** Partitions a leader whose clock runs at `rate` per mille from the other nodes, while clients keep reading from it. */
const cutOffWithClockAt = (rate: number, seed: number, only?: readonly string[]): { readonly reads: number } => {
  const { world, clients, leaders } = cluster({
    seed,
    ...(only && { only }),
    settings: { reads: 'lease', clockDrift: DRIFT, heartbeat: 20 },
  });
  world.boot();
  expect(world.runUntil(() => leaders().length === 1, 10_000)).toBe(true);
  const [leader] = leaders() as [string];
  const others = world.options.nodes.filter((id) => id !== leader);
  const asking = clients({ nodes: [leader], reads: 1000 });
  world.runFor(500);
  const before = asking.operations.filter(({ outcome }) => outcome === 'done').length;
  for (const id of others) world.host(id).drift(1000 * (1 + DRIFT));
  world.host(leader).drift(rate);
  world.network.partition([leader], others);
  world.runFor(2000);
  const reads = asking.operations.filter(({ outcome }) => outcome === 'done').length - before;
  expect(leaders().some((id) => id !== leader)).toBe(true);
  return { reads };
};

describe('lease reads at a partitioned leader', () => {
  test('continue for a while, and stop before another node leads, at the maximum allowed clock drift', () => {
    for (const seed of [1, 2, 3]) expect(cutOffWithClockAt(1000 * (1 - DRIFT), seed).reads).toBeGreaterThan(0);
  });

  test('continue too long if its clock drifts more than allowed, which the invariants detect', () => {
    expect(() => cutOffWithClockAt(200, 1)).toThrow(/AsSpecified does not hold: .* is broken: readByLease/);
    expect(() => cutOffWithClockAt(200, 1, ['LeaseExclusive'])).toThrow(/LeaseExclusive does not hold: \w reads by the lease of/);
  });
});
