import { describe, expect, test } from 'vitest';
import { cluster } from './cluster.js';

const DRIFT = 0.2;

/** A leader whose clock runs at `rate` of 1000 is cut off from the others, and goes on being asked on its node. */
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

describe('reads by lease, at a leader that is cut off', () => {
  test('go on for a while, and end before another leads, if clocks drift as much as they may', () => {
    for (const seed of [1, 2, 3]) expect(cutOffWithClockAt(1000 * (1 - DRIFT), seed).reads).toBeGreaterThan(0);
  });

  test('go on too long if its clock is slower than that, which breaks a rule of the protocol', () => {
    expect(() => cutOffWithClockAt(200, 1)).toThrow(/AsSpecified does not hold: .* is broken: readByLease/);
    expect(() => cutOffWithClockAt(200, 1, ['LeaseExclusive'])).toThrow(/LeaseExclusive does not hold: \w reads by the lease of/);
  });
});
