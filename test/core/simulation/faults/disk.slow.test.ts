import { StorageError } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import {
  failedSyncs,
  fullDisks,
  hungDisks,
  oldCopies,
  slowDisks,
  wipedDisks,
} from '../../../../packages/core/src/simulation/faults/disk.js';
import { cluster } from '../../../simulation/cluster.js';
import { bareWorld } from './bare-world.js';
import { outcomeOf } from './outcome.js';

test('ending one of two slow-disk faults leaves the other active', () => {
  const { world, begin } = bareWorld({ nodes: ['a'] });
  const { disk } = world.host('a');
  const quick = disk.latency;
  const [one, two] = [begin(slowDisks, 'one'), begin(slowDisks, 'two')];
  const slower = disk.latency.sync;
  one();
  expect(disk.latency.sync).toBe(slower);
  expect(disk.latency.sync).not.toBe(quick.sync);
  two();
  expect(disk.latency).toEqual(quick);
});

test('a node that fails because of a disk fault is counted and restarted; any other failure ends the history', () => {
  const guilty = bareWorld({ nodes: ['a'] });
  const end = guilty.begin(fullDisks);
  outcomeOf(guilty.incarnation('a').disk.open('f', 'create'));
  guilty.world.runFor(1);
  guilty.fail('a', new StorageError('NO_SPACE', 'the disk is full'));
  expect(guilty.world.up).toEqual([]);
  guilty.world.runFor(1000);
  expect(guilty.world.up).toEqual(['a']);
  expect(guilty.world.failures).toEqual({ NO_SPACE: 1 });
  end();
  // The disk had no fault during this incarnation.
  guilty.fail('a', new StorageError('NO_SPACE', 'the disk is full'));
  expect(() => guilty.world.runFor(1)).toThrow(/NoFailure does not hold: node a failed: .*the disk is full/);
  const other = bareWorld({ nodes: ['a'] });
  other.begin(failedSyncs);
  for (let i = 0; i < 20; i++) outcomeOf(other.incarnation('a').disk.syncDirectory());
  other.world.runFor(100);
  other.fail('a', new Error('not about the disk'));
  expect(() => other.world.runFor(1)).toThrow(/NoFailure/);
});

const SNAPSHOT_SLOTS = 40;

/** A cluster that has a leader and executes commands. */
const serving = (seed: number, size = 3) => {
  const made = cluster({ seed, size, settings: { snapshot: { slots: SNAPSHOT_SLOTS, bytes: 1 << 20 }, tail: 10 } });
  made.world.boot();
  const workload = made.clients({ deadline: 1000 });
  made.world.runFor(2500);
  const settles = () => {
    // The load continues until the nodes agree, and have had enough commands for two more snapshots.
    const count = workload.count('done') + 2 * SNAPSHOT_SLOTS;
    expect(made.world.runUntil(() => workload.count('done') > count && made.world.agrees(made.ids), 20_000)).toBe(true);
    workload.stop();
    const probes = made.ids.map((id) => workload.invokeOnce(id));
    expect(made.world.runUntil(() => workload.pending === 0 && made.world.agrees(made.ids), 20_000)).toBe(true);
    expect(workload.operations.filter(({ id, outcome }) => probes.includes(id) && outcome !== 'done')).toEqual([]);
    made.world.conclude();
  };
  return { ...made, workload, settles };
};

describe('on a cluster', () => {
  test('a node whose syncs fail stops with a typed error, and serves again after a restart', () => {
    const { world, settles } = serving(1);
    const end = failedSyncs.begin(world, world.random.split('fault'));
    expect(world.runUntil(() => (world.failures.STORAGE_FAILED ?? 0) > 0, 5000)).toBe(true);
    end?.();
    world.heal();
    settles();
    expect(Object.keys(world.failures)).toEqual(['STORAGE_FAILED']);
  });

  test('a node whose disk is full waits for free space, while the other nodes continue', () => {
    const { world, workload, settles } = serving(1);
    const end = fullDisks.begin(world, world.random.split('fault'));
    world.runFor(2000);
    const done = (): number => workload.operations.filter(({ outcome }) => outcome === 'done').length;
    const before = done();
    world.runFor(2000);
    expect(done()).toBeGreaterThan(before);
    end?.();
    world.heal();
    // The leader needs this long to forget that the disk was full.
    world.runFor(2500);
    settles();
    expect(world.failures).toEqual({});
  });

  test('a node whose disk hangs stays connected, persists nothing, and recovers after a restart', () => {
    const { world, ids, settles, leaders } = serving(1);
    const random = world.random.split('fault');
    const end = hungDisks.begin(world, random);
    const hung = world.options.nodes.find((id) => {
      const { disk } = world.host(id);
      return disk.faultOf('list', '') === 'hang';
    }) as string;
    world.runFor(3000);
    expect(leaders()).toEqual([expect.any(String)]);
    expect(leaders()).not.toContain(hung);
    for (const id of ids) if (id !== hung) world.crash(id);
    const { sent } = world.network.counts;
    world.runFor(1000);
    expect(world.up).toEqual([hung]);
    expect(world.network.counts.sent).toBeGreaterThan(sent);
    expect(world.host(hung).node?.status().unsynced).toBeGreaterThan(0);
    end?.();
    expect(world.host(hung).node?.status().unsynced).toBe(0);
    world.heal();
    settles();
  });

  test.each(['bit rot', 'lost write', 'misdirected write'] as const)(
    'after %s a node refuses to start unless the data is unused, and serves once the corruption is undone',
    (how) => {
      let refused = 0;
      for (let seed = 0; seed < 5; seed++) {
        const { world, settles } = serving(seed);
        const id = world.random.split('victim').pick(world.options.nodes);
        world.crash(id);
        const undo = world.host(id).disk.damage(how, world.random.split('damage'));
        world.restart(id);
        world.runFor(1000);
        for (const [code, times] of Object.entries(world.failures)) {
          expect(code).toMatch(/^DAMAGED_(LOG|CHECKPOINT|IDENTITY)$/);
          refused += times;
        }
        undo?.();
        world.heal();
        settles();
      }
      expect(refused).toBeGreaterThan(1);
    },
  );

  test('a wiped node learns and answers, and never votes; at most a minority is wiped', () => {
    const { world, ids, status, settles } = serving(1, 5);
    const ends = ['one', 'two', 'three'].map((label) => wipedDisks.begin(world, world.random.split(label)));
    expect(ends.map((end) => end !== undefined)).toEqual([true, true, false]);
    for (const end of ends) end?.();
    world.runFor(5000);
    expect(world.wiped.size).toBe(2);
    expect(ids.filter((id) => status(id).formed === false)).toEqual(ids.filter((id) => world.wiped.has(id)));
    settles();
    expect(wipedDisks.begin(cluster({ seed: 1, size: 2 }).world, new SeededRandom(1))).toBeUndefined();
  });

  test('a node on an old copy of its disk refuses every start until its newest data is restored', () => {
    const { world, ids, status, settles } = serving(1, 3);
    world.runFor(1000);
    const end = oldCopies.begin(world, world.random.split('fault'));
    world.runFor(2000);
    expect(world.failures.OLD_DATA).toBeGreaterThan(3);
    end?.();
    const before = { ...world.failures };
    world.runFor(2000);
    expect(world.failures).toEqual(before);
    expect(ids.map((id) => status(id).admitted)).toEqual([true, true, true]);
    settles();
  });

  test('the old-copy fault is skipped if the other nodes might not have recorded the latest incarnation', () => {
    const { world, ids } = serving(1, 3);
    world.runFor(1000);
    world.wipe(ids[0] as string);
    const end = oldCopies.begin(world, world.random.split('fault'));
    world.runFor(2000);
    end?.();
    expect(world.failures.OLD_DATA).toBeUndefined();
    expect(oldCopies.begin(cluster({ seed: 1, size: 1 }).world, new SeededRandom(1))).toBeUndefined();
  });
});
