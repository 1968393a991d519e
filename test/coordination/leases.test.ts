import { LockTable as FirstLockTable, lockTable, type QueueCommand } from '@synod/coordination';
import {
  colocated,
  createNode,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  SCHEDULER,
  stateMachine,
  topology,
} from '@synod/core';
import { VirtualScheduler } from '@synod/core/simulation';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type ExpireCommand, LEASE_SUMMARY_QUERY } from '../../packages/coordination/src/lease-queue.js';
import { LockTable } from '../../packages/coordination/src/lock-table.js';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';
import { MemoryTransport } from '../../packages/core/src/transport/memory-transport.js';
import { part } from '../core/node/cluster.js';
import { type LockPart, VirtualCluster } from './virtual-cluster.js';

const LEASE = 10_000;
const HOUR = 3_600_000;
const at = (time: number) => ({ time, index: 0 });
const acquire = (holder: string, lease = LEASE) => ({ do: 'acquire', lock: 'x', holder, lease }) as const;

describe('a lease in a cluster', () => {
  test('ends soon after its length without any caller, and a renewal restarts it', () => {
    const cluster = new VirtualCluster();
    expect(cluster.submit('a', acquire('first'))).toEqual({ is: 'granted', token: 1 });
    cluster.run(LEASE / 2);
    expect(cluster.submit('a', { do: 'renew', lock: 'x', token: 1, lease: LEASE })).toEqual({ is: 'renewed' });
    cluster.run(LEASE - 150);
    expect(cluster.holder('b')).toBe('first');
    cluster.run(200);
    expect(cluster.holder('b')).toBeNull();
  });

  test('lasts its full length if log time jumps by an hour', () => {
    const cluster = new VirtualCluster();
    cluster.submit('a', acquire('first'));
    const before = Number(cluster.status('a')?.logTime);
    cluster.clockOffset = HOUR;
    for (const name of cluster.names) cluster.stop(name);
    for (const name of cluster.names) cluster.start(name);
    cluster.run(LEASE - 1000);
    expect(cluster.submit('b', acquire('second'))).toMatchObject({ is: 'taken', by: 'first' });
    expect(Number(cluster.status('b')?.logTime) - before).toBeGreaterThan(HOUR);
    cluster.run(5000);
    expect(cluster.submit('b', acquire('second'))).toMatchObject({ is: 'granted' });
  });

  test('is not prolonged by a change of the leader, and passes to the next in line', () => {
    const cluster = new VirtualCluster();
    const { leader } = cluster;
    const other = cluster.names.find((name) => name !== leader)!;
    cluster.submit(other, acquire('first'));
    cluster.submit(other, { ...acquire('second'), place: 3 * LEASE });
    cluster.run(LEASE / 2);
    cluster.stop(leader);
    cluster.run(LEASE / 2 + 600);
    expect(cluster.holder(other)).toBe('second');
  });

  test('survives an upgrade from version 2 node by node, and is measured from then on', () => {
    const released = (): LockPart =>
      stateMachine(() => new LockTableV2(), {
        version: 2,
        before: stateMachine(() => new FirstLockTable()),
        migrate: (before, now) => now.migrate(before as FirstLockTable),
      });
    const cluster = new VirtualCluster(released);
    cluster.submit('a', acquire('first', 6 * LEASE));
    cluster.submit('a', { ...acquire('second'), place: 12 * LEASE });
    const versions = cluster.names.map((name) => {
      cluster.start(name);
      cluster.run(LEASE);
      return cluster.status(name)?.version;
    });
    expect(versions).toEqual([2, 2, 3]);
    cluster.run(3 * LEASE - 1000);
    expect(cluster.holder('a')).toBe('first');
    cluster.run(4000);
    expect(cluster.holder('a')).toBe('second');
  });

  test('ends for a client while the only member with a proposer is down', () => {
    const cluster = new VirtualCluster(lockTable, topology({ a: ['acceptor'], b: ['leader', 'learner'], c: ['proposer'] }));
    cluster.start('web');
    cluster.stop('c');
    cluster.run(3000);
    cluster.submit('web', acquire('first'));
    cluster.run(LEASE - 1000);
    expect(cluster.holder('web')).toBe('first');
    cluster.run(2000);
    expect(cluster.holder('web')).toBeNull();
  });

  test('is measured without any message while the cluster is idle', () => {
    const receive = vi.spyOn(MemoryTransport.prototype, 'receive');
    onTestFinished(() => receive.mockRestore());
    const idleFrames = (machine: () => LockPart): number => {
      const cluster = new VirtualCluster(machine);
      cluster.submit('a', acquire('first', HOUR));
      cluster.run(5000);
      receive.mockClear();
      cluster.run(10_000);
      return receive.mock.calls.length;
    };
    const withoutMonitors = idleFrames(() => stateMachine(() => new FirstLockTable()) as LockPart);
    expect(idleFrames(lockTable)).toBeLessThan(1.5 * withoutMonitors);
  });

  test('needs no timer on a node that is never started', () => {
    const scheduler = new VirtualScheduler();
    const schedule = vi.spyOn(scheduler, 'schedule');
    const clock = part(({ bind }) => void bind(SCHEDULER).toConstantValue(scheduler));
    const locks = group('locks', multiPaxos(), lockTable());
    createNode({ self: 'a', cluster: colocated(['a']) }, clock, memoryTransport(new MemoryNetwork()), memoryStorage(), locks);
    expect(schedule).not.toHaveBeenCalled();
  });
});

describe('the table', () => {
  const expireAll = (table: LockTable): ExpireCommand => ({
    do: 'expire',
    elapsed: table.query(LEASE_SUMMARY_QUERY).map(([length, , newest]) => [length, newest]),
  });

  test('ignores an expiry that was measured before a renewal, or for an earlier holder', () => {
    const table = new LockTable();
    table.apply(acquire('first'), at(0));
    const stale = expireAll(table);
    table.apply({ do: 'renew', lock: 'x', token: 1, lease: LEASE }, at(1));
    table.apply(stale, at(HOUR));
    expect(table.query('x')?.holder).toBe('first');
    const current = expireAll(table);
    table.apply(current, at(HOUR));
    table.apply(acquire('second'), at(HOUR));
    table.apply(current, at(HOUR));
    expect(table.query('x')?.holder).toBe('second');
  });

  test('gives no lock to a waiter whose place ends with the same command', () => {
    const table = new LockTable();
    table.apply(acquire('first'), at(0));
    table.apply({ ...acquire('dead'), place: LEASE }, at(0));
    const expiry = expireAll(table);
    table.apply({ ...acquire('alive'), place: LEASE }, at(0));
    expect(table.apply(expiry, at(0))).toEqual({ is: 'expired', next: [{ holder: 'alive', place: 3, token: 4 }] });
  });

  const lock = fc.constantFrom('x', 'y');
  const ms = fc.constantFrom(10, 20);
  const number = fc.integer({ min: 1, max: 15 });
  const command = fc.oneof(
    fc.record({ do: fc.constant('acquire'), lock, holder: fc.constantFrom('a', 'b'), lease: ms, place: ms }),
    fc.record({ do: fc.constant('release'), lock, token: number }),
    fc.record({ do: fc.constant('renew'), lock, token: number, lease: ms }),
    fc.record({ do: fc.constant('leave'), lock, place: number }),
    fc.record({ do: fc.constant('stay'), places: fc.array(fc.tuple(lock, fc.array(number)), { maxLength: 2 }) }),
  ) as fc.Arbitrary<QueueCommand>;
  const expiry = fc.record({ do: fc.constant('expire' as const), elapsed: fc.array(fc.tuple(ms, number), { maxLength: 2 }) });

  test('answers as version 2 does while no lease ends', () => {
    fc.assert(
      fc.property(fc.array(command, { minLength: 40, maxLength: 60 }), (commands) => {
        const [table, before] = [new LockTable(), new LockTableV2()];
        expect(commands.map((each) => table.apply(each, at(0)))).toEqual(commands.map((each) => before.apply(each, at(0))));
      }),
    );
  });

  test('answers the same after a snapshot', () => {
    fc.assert(
      fc.property(
        fc.array(fc.oneof({ weight: 5, arbitrary: command }, { weight: 1, arbitrary: expiry }), { minLength: 40, maxLength: 60 }),
        (commands) => {
          const [steady, restored] = [new LockTable(), new LockTable()];
          const afterSnapshot = commands.map((each, time) => {
            restored.restore([...restored.snapshot()]);
            return restored.apply(each, at(time));
          });
          expect(afterSnapshot).toEqual(commands.map((each, time) => steady.apply(each, at(time))));
          expect([...restored.snapshot()]).toEqual([...steady.snapshot()]);
        },
      ),
      { numRuns: 50 },
    );
  });
});
