import type { Envelope } from '@synod/core/consensus';
import { Kind } from '@synod/core/multi-paxos';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { BARRIER } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import { losing } from '../core/consensus/multi-paxos/learner/confirmation/ledger-cluster.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

/** Without these messages, the outvoted replica cannot repair itself. */
const COPY = [Kind.snapshotOffer, Kind.snapshotFragment, Kind.snapshotWindow];

test.each([
  ['has learned that it is outvoted', COPY, COPY],
  ['learns that only during the repair', [Kind.confirmationReport], COPY],
  ['gets no report from a node that is up', [Kind.confirmationReport], [Kind.confirmationReport]],
])('a repair that would discard an acknowledged write is refused, if its node %s', async (_, lostBefore, lostDuring) => {
  const database = sqliteDatabase({ settings: { compareInterval: 3_600_000 } });
  let lost: readonly string[] = [];
  const parts = (id: string) => [database, losing(({ message }: Envelope) => id === 'c' && lost.includes(message.kind))];
  const cluster = new VirtualCluster({ parts }).startAll().autoAdvance();
  const at = (id: string) => cluster.node(id).of(database);
  await at('a').batch(['CREATE TABLE t (n)', 'INSERT INTO t VALUES (1)']);
  if (cluster.leader() !== 'a') await cluster.node(cluster.leader()).transferLeadership({ to: 'a' });
  await cluster.sleep(1000);
  const db = LocalReplica.find(await cluster.node('c').of(database.group).query(BARRIER))?.database();
  db?.commit();
  db?.runner.connection.prepare('UPDATE t SET n = 100').run();
  lost = lostBefore;
  await at('a').execute('UPDATE t SET n = n + 1');
  await cluster.sleep(500);
  cluster.stop('b');
  lost = lostDuring;
  await expect(cluster.node('c').repairOthers({ group: 'sqlite' })).rejects.toMatchObject({
    code: 'REPAIR_REFUSED',
    message: expect.stringContaining('Only a restore can give up acknowledged writes'),
  });
  lost = [];
  await cluster.sleep(3000);
  await at('a').execute('UPDATE t SET n = n + 1');
  for (const id of ['a', 'c']) expect((await at(id).execute('SELECT n FROM t')).values).toEqual([[3]]);
});
