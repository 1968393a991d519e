import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { memoryTransport, type Part, restoreNode, topology } from '@synod/core';
import { Kind } from '@synod/core/multi-paxos';
import { sqliteDatabase } from '@synod/sqlite';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { connect } from '../../packages/sqlite/src/load-driver.js';
import { losing } from '../core/consensus/multi-paxos/learner/confirmation/ledger-cluster.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const cluster = topology({ a: ['acceptor', 'leader', 'learner', 'proposer'], r: ['learner', 'proposer'], s: ['learner', 'proposer'] });
const WAIT = { timeout: 30_000 };

/**
 * Runs the voter a and the read replicas r and s. The count is 1 in `early-a`. Then r, whose learner loses messages of the kind `lost`, computes
 * 101 where the others compute 2, which is the count in `middle-a` and in the files of s. The last count of a is 3.
 */
const setUp = async (lost: string) => {
  const [place, database] = [await directory(), sqliteDatabase()];
  const storageOf = (name: string, self: string) => fileStorage({ directory: join(place, name, self) });
  const nodes = new RealTimeNodes({ parts: (_, network) => [memoryTransport(network), database] });
  const start = (self: string, name = 'old', ...parts: Part[]) => nodes.start({ self, name, cluster }, storageOf(name, self), ...parts);
  const execute = (sql: string, self = 'a') => nodes.node(self).of(database).execute(sql, [], LONG_DEADLINE);
  const statusOf = (self: string) => Object.values(nodes.node(self).status().groups)[0];
  const catchUp = (self: string) => vi.waitFor(() => expect(statusOf(self)?.applied).toBe(statusOf('a')?.applied), WAIT);
  // Unlike `stop`, `stop$` writes no checkpoint.
  const kill = async (self: string): Promise<void> => {
    await lastValueFrom(nodes.node(self).stop$(), { defaultValue: undefined });
    nodes.running.delete(self);
  };
  const copyVoter = async (name: string): Promise<void> => {
    await kill('a');
    cpSync(join(place, 'old/a'), join(place, 'old', name), { recursive: true });
    // Without a checkpoint, a would take the snapshot of r if that arrived before its own log. No checksum reveals the edit of r's file.
    await start(
      'a',
      'old',
      losing(({ message }) => message.kind === Kind.snapshotOffer),
    );
  };

  await Promise.all([start('a'), start('r'), start('s')]);
  await execute('CREATE TABLE t (n)');
  await execute('INSERT INTO t VALUES (1)');
  await Promise.all(['r', 's'].map((self) => execute('SELECT n FROM t', self)));
  await nodes.stop('r', 's');
  await copyVoter('early-a');
  const path = join(place, 'old/r/state/sqlite/1.sqlite');
  const file = connect(path);
  file.exec('UPDATE t SET n = 100');
  file.close();
  rmSync(`${path}-sums`);
  await Promise.all([
    start(
      'r',
      'old',
      losing(({ message }) => message.kind === lost),
    ),
    start('s'),
  ]);
  await execute('UPDATE t SET n = n + 1');
  await execute('SELECT n FROM t', 's');
  if (lost === Kind.confirmationReport) await catchUp('r');
  else await vi.waitFor(() => expect(JSON.stringify(statusOf('r'))).toContain('outvoted'), WAIT);
  await kill('s');
  await copyVoter('middle-a');
  await execute('UPDATE t SET n = n + 1');
  if (lost === Kind.confirmationReport) await catchUp('r');
  await Promise.all([kill('r'), kill('a')]);

  return async (...copies: readonly string[]) => {
    const name = copies.join('-');
    const from = copies.map((copy) => fileCopy({ directory: join(place, 'old', copy) }));
    const { groups } = await restoreNode({ self: 'a', name, cluster, confirm: () => true }, from, storageOf(name, 'a'), database);
    await start('a', name);
    const count = (await execute('SELECT n FROM t')).values[0]?.[0];
    await nodes.stopAll();
    return [count, ...([...groups.values()][0]?.possiblyNewerFiles ?? []).map(({ node }) => node)];
  };
};

test('a restore leaves out the newest SQLite files if another copy shows that they were outvoted, or has confirmed more', async () => {
  const restore = await setUp(Kind.confirmationReport);
  expect(await restore('r', 'a')).toEqual([3]);
  expect(await restore('r', 'middle-a')).toEqual([2]);
  expect(await restore('r', 's')).toEqual([2, 'r']);
  expect(await restore('r', 'early-a', 's')).toEqual([2, 'r']);
});

test('a restore leaves out the SQLite files of a read replica that knows that it was outvoted, although no log shows that', async () => {
  const restore = await setUp(Kind.snapshotFragment);
  expect(await restore('r', 'early-a')).toEqual([1]);
  expect(await restore('r', 's')).toEqual([2]);
});
