import type { Envelope } from '@synod/core/consensus';
import { Kind } from '@synod/core/multi-paxos';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { BARRIER } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import { losing } from '../core/consensus/multi-paxos/learner/confirmation/ledger-cluster.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test('a repair does not count a copy from a replica whose checksum matches although its database was edited', async () => {
  const database = sqliteDatabase({ settings: { compareInterval: 3_600_000 } });
  let isLost = (_to: string, _envelope: Envelope): boolean => false;
  const parts = (id: string) => [database, losing((envelope) => isLost(id, envelope))];
  const cluster = new VirtualCluster({ parts }).startAll().autoAdvance();
  const at = (id: string) => cluster.node(id).of(database);
  const edit = async (id: string, sql: string): Promise<void> => {
    const db = LocalReplica.find(await cluster.node(id).of(database.group).query(BARRIER))?.database();
    db?.commit();
    db?.runner.connection.prepare(sql).run();
  };
  await at('a').batch(['CREATE TABLE t (name)', 'CREATE TABLE u (n)', "INSERT INTO t VALUES ('good')", 'INSERT INTO u VALUES (1)']);
  if (cluster.leader() !== 'a') await cluster.node(cluster.leader()).transferLeadership({ to: 'a' });
  await cluster.sleep(1000);
  await edit('b', "UPDATE t SET name = 'bad'");
  await edit('c', 'UPDATE u SET n = 5');
  isLost = (to, { message }) => to === 'c' && message.kind === Kind.confirmationReport;
  await at('a').execute('UPDATE u SET n = n + 1');
  await cluster.sleep(100);

  // Node b joins the round with its own database, and is the only donor whose offers reach c.
  const copyKinds: readonly string[] = [Kind.snapshotOffer, Kind.snapshotFragment, Kind.snapshotWindow];
  let hasBegun = false;
  isLost = (to, { message, from }) => {
    hasBegun ||= message.kind === Kind.copyRequest;
    return to === 'b' ? message.kind === Kind.copyRequest : copyKinds.includes(message.kind) && (from?.node === 'a' || !hasBegun);
  };
  const repair = cluster.node('a').repairOthers({ group: 'sqlite' });
  await cluster.sleep(2000);
  isLost = () => false;
  expect(await repair).toEqual(['b', 'c']);
  for (const id of ['b', 'c']) expect((await at(id).execute('SELECT name FROM t')).values).toEqual([['good']]);
});
