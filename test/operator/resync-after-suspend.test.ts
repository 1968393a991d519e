import { colocated, replicated } from '@synod/core';
import { resyncAfterSuspend } from '@synod/operator';
import { expect, test } from 'vitest';
import { EPOCH_MS, VirtualCluster } from '../support/virtual-cluster.js';

const HOUR_MS = 3_600_000;
const clocks = ['one', 'other'].map((name) =>
  replicated({ name, initial: {}, commands: { time: (_, _argument: undefined, { time }) => time } }),
);

/** Returns a function that moves the wall clocks, and resolves with the lag of each group in hours. */
const start = async (ids: readonly string[]) => {
  let [suspendedMs, offsetMs] = [5 * HOUR_MS, 0];
  const cluster = new VirtualCluster({ topology: colocated(ids) });
  cluster.startAll(ids, { parts: [...clocks, resyncAfterSuspend(() => suspendedMs, cluster.scheduler)] }).autoAdvance();
  await cluster.sleep(3000);
  return async (hours: { readonly suspended?: number; readonly setForward?: number }): Promise<number[]> => {
    const { suspended = 0, setForward = 0 } = hours;
    suspendedMs += suspended * HOUR_MS;
    offsetMs += (suspended + setForward) * HOUR_MS;
    for (const id of ids) cluster.clockOffsetsMs.set(id, offsetMs);
    await cluster.sleep(1000);
    const times = await Promise.all(clocks.map((clock) => cluster.node('a').of(clock).time()));
    return times.map((time) => Math.round(Math.abs(EPOCH_MS + cluster.scheduler.now() + offsetMs - time) / HOUR_MS));
  };
};

test('the only member corrects each idle group after each suspend, and then still distrusts a clock that is set forward', async () => {
  const pass = await start(['a']);
  expect(await pass({ suspended: 8 })).toEqual([0, 0]);
  expect(await pass({ suspended: 3 })).toEqual([0, 0]);
  expect(await pass({ setForward: 2 })).toEqual([2, 2]);
});

test('a suspend that explains only a part of the lag corrects nothing', async () => {
  expect(await (await start(['a']))({ suspended: 8, setForward: 1 })).toEqual([9, 9]);
});

test('several members leave the correction to the operator', async () => {
  expect(await (await start(['a', 'b', 'c']))({ suspended: 8 })).toEqual([8, 8]);
});
