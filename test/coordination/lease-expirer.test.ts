import { lockTable, type QueueCommand } from '@synod/coordination';
import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, SCHEDULER, topology } from '@synod/core';
import { VirtualScheduler } from '@synod/core/simulation';
import type { Observable } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { MemoryTransport } from '../../packages/core/src/transport/memory-transport.js';
import { follow } from '../support/follow.js';
import { part } from '../support/part.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

import { type LockPart, version1, version2 } from './lock-table-versions.js';

const LEASE = 10_000;
const HOUR = 3_600_000;

const acquire = (holder: string, lease = LEASE) => ({ do: 'acquire', lock: 'x', holder, lease }) as const;

const locksWith = (machine: LockPart) => group('locks', multiPaxos(), machine);

/** Starts three nodes with a lock table. Each call to `submit` or `holder` advances time by 50 ms. */
const startLocks = (machine = lockTable(), topology = colocated(['a', 'b', 'c'])) => {
  const locks = locksWith(machine);
  const cluster = new VirtualCluster({ topology, parts: [locks] }).startAll().run(1000);
  const resultOf = <T>(call$: Observable<T>): T | undefined => {
    const call = follow(call$);
    cluster.run(50);
    return call.value;
  };
  return {
    cluster,
    status: (id: string) => cluster.node(id).status().groups.locks,
    submit: (id: string, command: QueueCommand) => resultOf(cluster.node(id).of(locks).submit$(command)),
    holder: (id: string, of = locks) => {
      const held = resultOf(cluster.node(id).of(of).query$('x'));
      return held === null ? null : held?.holder;
    },
  };
};

describe('a lease in a cluster', () => {
  test('ends soon after its length without any caller, and a renewal restarts it', () => {
    const { cluster, submit, holder } = startLocks();
    expect(submit('a', acquire('first'))).toEqual({ is: 'granted', token: 1 });
    cluster.run(LEASE / 2);
    expect(submit('a', { do: 'renew', lock: 'x', token: 1, lease: LEASE })).toEqual({ is: 'renewed' });
    cluster.run(LEASE - 150);
    expect(holder('b')).toBe('first');
    cluster.run(200);
    expect(holder('b')).toBeNull();
  });

  test('lasts its full length if log time jumps by an hour', () => {
    const { cluster, submit, status } = startLocks();
    submit('a', acquire('first'));
    const before = Number(status('a')?.logTime);
    for (const id of cluster.running) cluster.clockOffsetsMs.set(id, HOUR);
    cluster.stop(...cluster.running);
    for (const id of cluster.topology.nodes) cluster.start(id);
    cluster.run(LEASE - 1000);
    expect(submit('b', acquire('second'))).toMatchObject({ is: 'taken', by: 'first' });
    expect(Number(status('b')?.logTime) - before).toBeGreaterThan(HOUR);
    cluster.run(5000);
    expect(submit('b', acquire('second'))).toMatchObject({ is: 'granted' });
  });

  test('is not extended by a leader change, and passes to the next waiter', () => {
    const { cluster, submit, holder } = startLocks();
    const [leader, other] = [cluster.leader(), cluster.follower()];
    submit(other, acquire('first'));
    submit(other, { ...acquire('second'), place: 3 * LEASE });
    cluster.run(LEASE / 2);
    cluster.stop(leader);
    cluster.run(LEASE / 2 + 600);
    expect(holder(other)).toBe('second');
  });

  test('survives an upgrade from version 2 node by node, and is measured from then on', () => {
    const upgraded = locksWith(lockTable());
    const { cluster, submit, holder, status } = startLocks(version2());
    submit('a', acquire('first', 6 * LEASE));
    submit('a', { ...acquire('second'), place: 12 * LEASE });
    const versions = cluster.running.map((name) => {
      cluster.restart(name, { parts: [upgraded] });
      cluster.run(LEASE);
      return status(name)?.version;
    });
    expect(versions).toEqual([2, 2, 3]);
    cluster.run(3 * LEASE - 1000);
    expect(holder('a', upgraded)).toBe('first');
    cluster.run(4000);
    expect(holder('a', upgraded)).toBe('second');
  });

  test('ends for a client while the only member with a proposer is down', () => {
    const { cluster, submit, holder } = startLocks(lockTable(), topology({ a: ['acceptor'], b: ['leader', 'learner'], c: ['proposer'] }));
    cluster.start('web');
    cluster.stop('c');
    cluster.run(3000);
    submit('web', acquire('first'));
    cluster.run(LEASE - 1000);
    expect(holder('web')).toBe('first');
    cluster.run(2000);
    expect(holder('web')).toBeNull();
  });

  test('is measured without any message while the cluster is idle', () => {
    const receive = vi.spyOn(MemoryTransport.prototype, 'receive');
    onTestFinished(() => receive.mockRestore());
    const idleFrames = (machine: () => LockPart): number => {
      const { cluster, submit } = startLocks(machine());
      submit('a', acquire('first', HOUR));
      cluster.run(5000);
      receive.mockClear();
      cluster.run(10_000);
      return receive.mock.calls.length;
    };
    const withoutMonitors = idleFrames(version1);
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
