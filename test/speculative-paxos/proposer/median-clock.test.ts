import { group, state } from '@synod/core';
import { calm, quickDisk } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { MedianClock } from '../../../packages/speculative-paxos/src/proposer/median-clock.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const OWN = 7_000_000;

const timeOf = () => {
  const at = { now: 100 };
  return { at, time: new MedianClock({ now: () => at.now, wallClock: () => OWN }, 2) };
};

test('the time is the lower median of the reported clocks, plus the time elapsed since', () => {
  const { at, time } = timeOf();
  time.recordClock('a', 5000);
  time.recordClock('b', 9_000_000);
  expect(time.now()).toBe(5000);
  at.now += 50;
  time.recordClock('c', 5060);
  expect(time.now()).toBe(5060);
  at.now += 1.5;
  expect(time.now()).toBe(5061);
});

test('the local clock counts too if most members run older versions and report none', () => {
  const { time } = timeOf();
  expect(time.now()).toBe(OWN);
  time.recordClock('a', 5000);
  expect(time.now()).toBe(5000);
  time.recordClock('a', 9_000_000);
  expect(time.now()).toBe(OWN);
});

test('the clock is ready only after a majority has replied, however long that takes', () => {
  const { at, time } = timeOf();
  time.recordReply('a');
  time.recordReply('a');
  at.now += 600_000;
  expect(time.isReady).toBe(false);
  time.recordReply('b');
  expect(time.isReady).toBe(true);
});

describe('in a cluster', () => {
  const YEAR_MS = 365 * 86_400_000;

  /** Starts a cluster. `timeAt` returns the timestamp of a command that is submitted at a node. */
  const start = () => {
    // Each command returns its timestamp.
    const clock = state({ initial: { count: 0 }, apply: (_, __: string, { time }) => time, read: ({ count }) => count });
    const clocks = group('clocks', speculativePaxos(clock));
    const cluster = new VirtualCluster({ parts: [clocks], network: calm, disk: quickDisk }).startAll();
    const timeAt = (node: string): number => {
      const call = follow(cluster.node(node).of(clocks).submit$('now'));
      cluster.run(1000);
      return call.value as number;
    };
    return { cluster, clocks, timeAt };
  };

  test('a command from a node with a wrong clock does not move the timestamps of later commands', () => {
    const { cluster, timeAt } = start();
    const before = timeAt('a');
    cluster.clockOffsetsMs.set('c', YEAR_MS);
    timeAt('c');
    cluster.clockOffsetsMs.delete('c');
    cluster.run(60_000);
    expect(timeAt('a') - before).toBeLessThan(YEAR_MS / 2);
  });

  test('a query from a node with a wrong clock does not move them either, even before it has read the other clocks', () => {
    const { cluster, clocks, timeAt } = start();
    const before = timeAt('a');
    cluster.crash('c');
    cluster.clockOffsetsMs.set('c', YEAR_MS);
    cluster.restart('c');
    cluster.run(3000);
    const reconnect = cluster.network.sever([
      ['a', 'c'],
      ['b', 'c'],
    ]);
    const read = follow(cluster.node('c').of(clocks).query$('count'));
    cluster.run(1000);
    reconnect();
    cluster.run(5000);
    expect(read.value).toBe(0);
    expect(timeAt('a') - before).toBeLessThan(YEAR_MS / 2);
  });
});
