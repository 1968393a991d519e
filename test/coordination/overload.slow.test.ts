import { Coordinator, LockClient, type lockTable } from '@synod/coordination';
import { group, multiPaxos, type Node, silentLogger, stateMachine } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { LockTable } from '../../packages/coordination/src/lock-table.js';
import { type Invoke, LoadedCluster, type Spend } from '../support/loaded-cluster.js';
import { fakeClocks, sleep } from './fake-timers.js';

const COST_MS = 20;
const TICK_MS = 5;
/** Longer than the default lease. */
const HOLD_MS = 12_000;
const [BUSY, QUIET] = [['web0', 'web1', 'web2'], 'web3'];

const slowLocks = (spend: Spend) => {
  class SlowLockTable extends LockTable {
    override apply(...args: Parameters<LockTable['apply']>) {
      spend(COST_MS);
      return super.apply(...args);
    }
  }
  return group('locks', multiPaxos(), stateMachine(() => new SlowLockTable()) as unknown as ReturnType<typeof lockTable>);
};
type Locks = ReturnType<typeof slowLocks>;

/** Starts a cluster in which every client holds one lock for `HOLD_MS`. `attemptMs` is the deadline of each attempt to get or release one. */
const startHolding = async (attemptMs: number) => {
  fakeClocks();
  const cluster = new LoadedCluster({ part: slowLocks, clients: 4 });
  const tick = (): void => {
    vi.advanceTimersByTime(TICK_MS);
    cluster.scheduler.schedule(tick, TICK_MS);
  };
  cluster.scheduler.schedule(tick, TICK_MS);
  const coordinators = new Map<Node, Coordinator>();
  const lock =
    (holdMs: number, timeout?: number): Invoke<Locks> =>
    (node, part, index) => {
      const coordinator =
        coordinators.get(node) ?? new Coordinator(new LockClient(node.of(part), node.id, { deadline: attemptMs }), silentLogger);
      coordinators.set(node, coordinator);
      return coordinator.lock(`lock ${index}`, () => sleep(holdMs), timeout === undefined ? {} : { timeout });
    };
  const holders = [...BUSY, QUIET].map((id) => cluster.call(lock(HOLD_MS), id));
  await cluster.runAsync(1000);
  return { cluster, holders, lock };
};

test('holders keep their locks beside 45 workers that take and release others', async () => {
  const { cluster, lock } = await startHolding(1000);
  const end = cluster.now + HOLD_MS;
  for (let worker = 0; worker < 45; worker++)
    cluster.call(
      async (node, part, index) => {
        while (cluster.now < end) await lock(1)(node, part, index);
      },
      BUSY[worker % BUSY.length],
    );
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
});

test.each([1000, 3000])('holders keep their locks at four times the capacity, with attempts of %i ms', async (attemptMs) => {
  const { cluster, holders, lock } = await startHolding(attemptMs);
  for (let i = 0; i < HOLD_MS / 10; i++) {
    cluster.call(lock(1, 1000), BUSY[i % BUSY.length]);
    await cluster.runAsync(10);
  }
  await cluster.drain();
  expect(holders.map(({ error }) => error)).toEqual(holders.map(() => undefined));
  expect(cluster.failuresByCode()).toHaveProperty('UNAVAILABLE');
  expect(cluster.failuresByCode()).not.toHaveProperty('LEASE_LOST');
});

test('a process keeps the locks that it renews together, while others overload the group', async () => {
  const { cluster, lock } = await startHolding(3000);
  const holders = Array.from({ length: 60 }, () => cluster.call(lock(HOLD_MS + 2000), QUIET));
  await cluster.runAsync(4000);
  for (let i = 0; i < HOLD_MS / 10; i++) {
    cluster.call(lock(1, 1000), BUSY[i % BUSY.length]);
    await cluster.runAsync(10);
  }
  await cluster.drain();
  expect(holders.flatMap(({ error }) => error?.code ?? [])).toEqual([]);
  expect(cluster.failuresByCode()).toHaveProperty('UNAVAILABLE');
});
