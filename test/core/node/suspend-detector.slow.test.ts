import { colocated, multiPaxos, type Part, replicated } from '@synod/core';
import { SUSPENDED_TIME } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { Subject } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { simulatedSuspend } from '../../support/simulated-suspend.js';
import { EPOCH_MS, VirtualCluster } from '../../support/virtual-cluster.js';

const HOUR_MS = 3_600_000;
const clocks = ['one', 'other'].map((name) =>
  replicated({ name, initial: {}, commands: { time: (_, _argument: undefined, { time }) => time } }),
);

const leaseOn = (protocol = multiPaxos()) =>
  replicated({
    name: 'lease',
    protocol,
    initial: { until: 0 },
    commands: { take: (value, ms: number, { time }) => time >= value.until && (value.until = time + ms) > 0 },
    reads: { until: (value) => value.until },
  });
const lease = leaseOn();
const fastLease = leaseOn(fastPaxos());

interface Hours {
  readonly suspended?: number;
  readonly setForward?: number;
}

const start = async (ids: readonly string[], parts: readonly Part[] = [lease]) => {
  let offsetMs = 0;
  const suspendedMs = new Map(ids.map((id) => [id, 5 * HOUR_MS]));
  const partsOf = (id: string) => [...clocks, ...parts, simulatedSuspend(() => suspendedMs.get(id) ?? 0)];
  const cluster = new VirtualCluster({ topology: colocated(ids), parts: partsOf });
  cluster.startAll().autoAdvance();
  await cluster.sleep(3000);
  const moveClocks = ({ suspended = 0, setForward = 0 }: Hours, nodes = ids): void => {
    for (const id of nodes) suspendedMs.set(id, (suspendedMs.get(id) ?? 0) + suspended * HOUR_MS);
    offsetMs += (suspended + setForward) * HOUR_MS;
    for (const id of nodes) cluster.clockOffsetsMs.set(id, offsetMs);
  };
  /** Moves the wall clocks, and resolves with the lag of each group in hours after `waitMs`. */
  const pass = async (hours: Hours, waitMs = 1000): Promise<number[]> => {
    moveClocks(hours);
    await cluster.sleep(waitMs);
    const times = await Promise.all(clocks.map((clock) => cluster.node('a').of(clock).time()));
    return times.map((time) => Math.round(Math.abs(EPOCH_MS + cluster.scheduler.now() + offsetMs - time) / HOUR_MS));
  };
  return { cluster, moveClocks, pass };
};

describe.each([
  ['idle', 2000],
  ['used at once', 0],
])('in groups that are %s after the suspend', (_, waitMs) => {
  test.each(['a', 'abc'])('the members %s correct each suspend, and then still distrust clocks that are set forward', async (ids) => {
    const { pass } = await start([...ids]);
    expect(await pass({ suspended: 8 }, waitMs)).toEqual([0, 0]);
    expect(await pass({})).toEqual([0, 0]);
    expect(await pass({ suspended: 3 }, waitMs)).toEqual([0, 0]);
    expect(await pass({})).toEqual([0, 0]);
    expect(await pass({ setForward: 2 }, waitMs)).toEqual([2, 2]);
  });

  test('a suspend corrects only its own part of the lag', async () => {
    expect(await (await start(['a'])).pass({ suspended: 8, setForward: 1 }, waitMs)).toEqual([1, 1]);
  });
});

test.each(['a', 'b', 'c'])('a suspend that only node %s reports has no effect', async (id) => {
  const { cluster, moveClocks } = await start(['a', 'b', 'c']);
  const take = () => cluster.node('a').of(lease).take(30_000);
  expect(await take()).toBe(true);
  moveClocks({ suspended: 8 }, [id]);
  expect(await take()).toBe(false);
  await cluster.sleep(10_000);
  expect(await take()).toBe(false);
});

test.each(['a', 'abc'])('a lease that is taken at the moment of waking lasts its full time, and nothing warns at %s', async (ids) => {
  const { cluster, moveClocks } = await start([...ids]);
  const take = () => cluster.node('a').of(lease).take(30_000);
  expect(await take()).toBe(true);
  await cluster.sleep(31_000);
  moveClocks({ suspended: 8 });
  expect(await take()).toBe(true);
  await cluster.sleep(29_000);
  expect(await take()).toBe(false);
  expect(cluster.log.filter((line) => /log time is|the clock of/.test(line))).toEqual([]);
});

test.each([
  ['in a worker thread', lease, [simulatedThreads(1, lease)]],
  ['under Fast Paxos', fastLease, []],
])('a group %s is corrected before its next command, and while it is idle', async (_, value, parts) => {
  const { cluster, moveClocks } = await start(['a', 'b', 'c'], [value, ...parts]);
  const take = () => cluster.node('b').of(value).take(30_000);
  expect(await take()).toBe(true);
  await cluster.sleep(100);
  moveClocks({ suspended: 8 });
  expect(await take()).toBe(true);
  await cluster.sleep(10_000);
  expect(await take()).toBe(false);
  await cluster.sleep(5000);
  moveClocks({ suspended: 8 });
  await cluster.sleep(3000);
  expect(cluster.node('a').status().groups.lease?.logTime).toBeGreaterThan(EPOCH_MS + 16 * HOUR_MS);
});

test('a read at the moment of waking brings the step into the log, so that deadlines pass', async () => {
  const { cluster, moveClocks } = await start(['a']);
  const calls = cluster.node('a').of(lease);
  await calls.take(30_000);
  await cluster.sleep(100);
  moveClocks({ suspended: 8 });
  await calls.until();
  expect(cluster.node('a').status().groups.lease?.logTime).toBeGreaterThan(EPOCH_MS + 8 * HOUR_MS);
});

test('a node that stops while it leads no longer checks for suspends, so its process can exit', async () => {
  const resumes$ = new Subject<void>();
  const suspendedTime = new ContainerModule(({ bind }) => void bind(SUSPENDED_TIME).toConstantValue({ totalMs: () => 0, resumes$ }));
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: () => [lease, suspendedTime] });
  cluster.startAll().autoAdvance();
  await cluster.until(() => resumes$.observed);
  cluster.stop('a');
  await cluster.sleep(1000);
  expect(resumes$.observed).toBe(false);
});
