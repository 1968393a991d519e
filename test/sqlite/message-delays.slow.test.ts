import { multiPaxos } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { DistantCluster } from '../support/distant-cluster.js';

test.each([
  { name: 'Multi-Paxos', protocol: multiPaxos, busy: 2, idle: 2 },
  { name: 'Fast Paxos', protocol: fastPaxos, busy: 2, idle: 4 },
])('a write in $name waits neither for a new session nor for commitDelay', async ({ protocol, busy, idle }) => {
  const database = sqliteDatabase({ protocol: protocol({ confirm: false }) });
  const cluster = new DistantCluster({ parts: [database] }).startAll().run(3000);
  onTestFinished(() => void cluster.stop(...cluster.running));
  const at = (id: string) => cluster.node(id).of(database);
  const insert = 'INSERT INTO items VALUES (7)';
  await cluster.settle(at('a').execute('CREATE TABLE items (n INTEGER)'));
  expect(await cluster.busyAndIdleDelaysOf((id) => at(id).execute(insert))).toEqual({ leader: [2, 2], follower: [busy, idle] });

  const follower = at(cluster.run(500).follower());
  for (let i = 0; i < 20; i++) expect(await cluster.delaysOf(() => follower.execute(insert))).toBe(busy);
  // The first transaction also acquires the write turn.
  const transact = () => cluster.delaysOf(() => follower.transaction((tx) => tx.execute(insert)));
  cluster.run(500);
  expect([await transact(), await transact(), await transact()]).toEqual([2 * busy, busy, busy]);
});
