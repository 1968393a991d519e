import type { LockCommand, LockResult } from '@synod/coordination';
import { group, multiPaxos, SCHEDULER, stateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { MachineClock } from '../../packages/core/src/simulation/machine-clock.js';
import { constantPart } from '../support/part.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const LEASE = 10_000;
const locks = group(
  'locks',
  multiPaxos(),
  stateMachine(() => new LockTable()),
);

test('a lease does not end early when a node whose clock runs 5 % fast rejoins the cluster', () => {
  const cluster = new VirtualCluster();
  const processes = new Map(cluster.topology.nodes.map((id) => [id, cluster.scheduler.child(0, new MachineClock(cluster.scheduler))]));
  for (const [id, process] of processes) cluster.start(id, { parts: [locks, constantPart(SCHEDULER, process)] });
  const leader = cluster.run(3000).leader();
  const [holder, away] = cluster.running.filter((id) => id !== leader) as [string, string];
  processes.get(away)?.setRate(1050);
  const ask = (id: string, command: LockCommand) => cluster.outcome(cluster.node(id).of(locks).submit$(command)) as LockResult;
  const granted = ask(holder, { do: 'acquire', lock: 'job', holder: 'first', lease: LEASE });
  expect(granted.is).toBe('granted');
  const { token } = granted as { token: number };
  const renew = () => ask(holder, { do: 'renew', lock: 'job', token, lease: LEASE });
  // The fast node is isolated for some minutes, while the holder renews its lease.
  const reconnect = cluster.isolate(away);
  for (let i = 0; i < 140; i++) {
    expect(renew().is).toBe('renewed');
    cluster.run(2000);
  }
  expect(renew().is).toBe('renewed');
  reconnect();
  cluster.run(1700);
  // The lease was renewed less than two seconds ago, and lasts for eight at least.
  expect(ask(leader, { do: 'acquire', lock: 'job', holder: 'second', lease: LEASE }).is).toBe('taken');
});
