import { between } from '@synod/core/internal/simulation';
import { always, calm, type DiskLatency, type NetworkConditions, quickDisk } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { type ClusterSetting, cluster } from './cluster.js';

const MINUTE_MS = 60_000;

const slowDisk = (sync: number): DiskLatency => ({ ...quickDisk, sync: always(sync) });

/** Frames take `delay` ms, plus or minus 20%, and 5% of them are reordered. */
const slowNetwork = (delay: number): NetworkConditions => ({
  ...calm,
  delay: between(0.8 * delay, 1.2 * delay),
  late: between(1, delay),
  reordering: 50,
});

const underLoad = (setting: ClusterSetting) => {
  const { clients, ...simulated } = cluster(setting);
  const { world } = simulated;
  world.boot();
  const workload = clients({ deadline: MINUTE_MS });
  return { ...simulated, workload };
};

interface Expected {
  /** The time in ms from the first boot to a stable leader, and from its crash to the next leader. */
  readonly within: number;
  readonly again: number;
  /** The minimum number of commands executed in the minute between the two. */
  readonly commands: number;
}

const electsOnce = (setting: ClusterSetting, { within, again, commands }: Expected): void => {
  const { world, workload, leaders, changes } = underLoad(setting);
  world.runFor(within);
  const [first] = leaders() as [string];
  expect(leaders()).toEqual([expect.any(String)]);
  const [before, done] = [changes.length, workload.count('done')];
  world.runFor(MINUTE_MS);
  expect(changes.slice(before)).toEqual([]);
  expect(workload.count('done') - done).toBeGreaterThan(commands);
  world.crash(first);
  world.runFor(again);
  expect(leaders()).toEqual([expect.any(String)]);
  const served = workload.count('done');
  world.runFor(5000);
  expect(workload.count('done')).toBeGreaterThan(served);
};

/** The default heartbeat interval is 50 ms and the election timeout 400 ms, so the nodes must adapt their timeouts. */
describe('three nodes elect one stable leader, and another after it crashes,', () => {
  test.each([
    [150, { within: 3000, again: 2000, commands: 700 }],
    [400, { within: 10_000, again: 6000, commands: 250 }],
    [1000, { within: 30_000, again: 10_000, commands: 100 }],
  ])('on disks that take %i ms to sync', (sync, expected) => {
    electsOnce({ seed: 1, disk: slowDisk(sync) }, expected);
  });

  test.each([
    [150, { within: 2000, again: 2000, commands: 350 }],
    [300, { within: 8000, again: 8000, commands: 150 }],
    [600, { within: 20_000, again: 15_000, commands: 75 }],
  ])('on a network that takes about %i ms one way', (delay, expected) => {
    electsOnce({ seed: 1, network: slowNetwork(delay) }, expected);
  });

  test('within 20 s on a network that takes 600 ms one way, for each of several seeds', () => {
    for (let seed = 2; seed < byTier(6, 12); seed++) {
      const { world, leaders } = cluster({ seed, network: slowNetwork(600) });
      world.boot();
      world.runFor(20_000);
      expect([seed, leaders()]).toEqual([seed, [expect.any(String)]]);
    }
  });

  test('if the configured timeouts are not whole numbers', () => {
    const { world, leaders } = cluster({ seed: 1, settings: { heartbeat: 33.3, election: { min: 400.5 } } });
    world.boot();
    world.runFor(2000);
    expect(leaders()).toEqual([expect.any(String)]);
  });
});

describe('a leader whose own disk becomes slow', () => {
  test.each([
    [150, []],
    [400, []],
    [1000, ['stepped down', 'leading']],
    [4000, ['stepped down', 'leading']],
  ])('at %i ms per sync causes the events %j, and commands are executed throughout', (sync, expectedEvents) => {
    const { world, workload, leaders, changes } = underLoad({ seed: 1 });
    world.runFor(2000);
    const [first] = leaders() as [string];
    world.host(first).disk.latency = slowDisk(sync);
    const before = changes.length;
    for (let second = 0; second < byTier(15, 30); second += 5) {
      const done = workload.count('done');
      world.runFor(5000);
      expect([second, workload.count('done') - done > 100]).toEqual([second, true]);
    }
    expect(changes.slice(before).map(({ event }) => event.event)).toEqual(expectedEvents);
    expect(leaders()).toHaveLength(1);
  });
});
