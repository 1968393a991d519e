import { cpSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { group, memoryTransport, multiPaxos, type Part, type RunningNode, restoreNode, stateMachine, topology } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { sqliteDatabase } from '@synod/sqlite';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { completenessText } from '../../packages/run/src/restore-text.js';
import { backupOf } from '../support/backup.js';
import { FileCounter } from '../support/file-counter.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { counterAt } from './own-path.js';

const cluster = topology({ a: ['acceptor', 'leader', 'learner', 'proposer'], r: ['learner', 'proposer'] });

/** A count that is kept on disk. */
interface Count {
  readonly part: Part;
  increment(node: RunningNode): Promise<unknown>;
  read(node: RunningNode): Promise<unknown>;
}
type CountIn = (ownPath: string) => Count;

const sqliteRows: CountIn = () => {
  const part = sqliteDatabase();
  const execute = (node: RunningNode, sql: string) => node.of(part).execute(sql, [], LONG_DEADLINE);
  return {
    part,
    increment: async (node) => {
      await execute(node, 'CREATE TABLE IF NOT EXISTS t (n)');
      await execute(node, 'INSERT INTO t VALUES (1)');
    },
    read: async (node) => (await execute(node, 'SELECT count(*) FROM t')).values[0]?.[0],
  };
};

class Tally extends DurableActor {
  state = { count: 0 };
  add(by: number) {
    return (this.state.count += by);
  }
}

const actorsOnDisk: CountIn = () => {
  const part = durableActors({ actors: { Tally }, onDisk: true });
  const add = (by: number) => (node: RunningNode) => node.of(part).Tally('one', LONG_DEADLINE).add(by);
  return { part, increment: add(1), read: add(0) };
};

const countOf = (part: ReturnType<typeof counterAt>): Count => ({
  part,
  increment: (node) => node.of(part).submit(1, LONG_DEADLINE),
  read: (node) => node.of(part).query(undefined, LONG_DEADLINE),
});
const atOwnPath: CountIn = (path) => countOf(counterAt(path));
const inStateDirectory: CountIn = () =>
  countOf(
    group(
      'files',
      multiPaxos(),
      stateMachine(({ directory }) => new FileCounter(directory)),
    ),
  );

/**
 * Runs the voter a and the read replica r. The count is 1 at the checkpoints of r, 2 in `early-a` and the older backup, 5 in the files of r,
 * and 6 in the newer backup.
 */
const setUp = async (countIn: CountIn) => {
  const place = await directory();
  const storageOf = (name: string, self: string) => fileStorage({ directory: join(place, name, self) });
  const clusterOf = (name: string) => {
    const counts = { a: countIn(join(place, `${name}-files/a`)), r: countIn(join(place, `${name}-files/r`)) };
    const nodes = new RealTimeNodes({ parts: (self, network) => [memoryTransport(network), storageOf(name, self)] });
    const start = (self: 'a' | 'r') => nodes.start({ self, name, cluster }, counts[self].part);
    return { counts, nodes, start };
  };
  const { counts, nodes, start } = clusterOf('old');
  const countTo = async (count: number): Promise<void> => {
    await counts.a.increment(nodes.node('a'));
    const applied = (self: string) => Object.values(nodes.node(self).status().groups)[0]?.applied;
    expect(await counts.a.read(nodes.node('a'))).toBe(count);
    if (nodes.running.has('r')) await vi.waitFor(() => expect(applied('r')).toBe(applied('a')), { timeout: 30_000 });
  };
  await Promise.all([start('a'), start('r')]);
  await countTo(1);
  await nodes.stop('r');
  await start('r');
  await countTo(2);
  const older = await backupOf(nodes.node('a'));
  await nodes.stop('a');
  cpSync(join(place, 'old/a'), join(place, 'old/early-a'), { recursive: true });
  await start('a');
  for (const count of [3, 4, 5]) await countTo(count);
  // Unlike `stop`, `stop$` writes no checkpoint.
  await lastValueFrom(nodes.node('r').stop$(), { defaultValue: undefined });
  nodes.running.delete('r');
  await countTo(6);
  const newer = await backupOf(nodes.node('a'));
  await nodes.stopAll();

  let restores = 0;
  const restore = async (...copies: readonly (DataCopy | string)[]) => {
    const name = `new-${++restores}`;
    const next = clusterOf(name);
    cpSync(join(place, 'old-files/r'), join(place, `${name}-files/a`), { recursive: true });
    const confirmOwnFiles = countIn === atOwnPath ? ['files'] : [];
    const from = copies.map((copy) => (typeof copy === 'string' ? fileCopy({ directory: join(place, 'old', copy) }) : copy));
    const { groups } = await restoreNode(
      { self: 'a', name, cluster, confirm: () => true, confirmOwnFiles },
      from,
      storageOf(name, 'a'),
      next.counts.a.part,
    );
    const count = await next.counts.a.read(await next.start('a'));
    await next.nodes.stopAll();
    return { count, report: [...groups.values()][0] ?? expect.unreachable(), state: join(place, name, 'a/state') };
  };
  mkdirSync(join(place, 'old-files/r'), { recursive: true });
  return { place, older, newer, restore };
};

describe('the SQLite file of a read replica', () => {
  test('is restored if it is newer than the backup and the other directories, although its checkpoint is older', async () => {
    const { older, newer, restore } = await setUp(sqliteRows);
    const alone = await restore('r');
    for (const copies of [
      [older, 'r'],
      ['early-a', 'r'],
      [older, 'r', 'early-a'],
    ]) {
      const { count, report, state } = await restore(...copies);
      expect([count, report.next, report.possiblyNewerFiles]).toEqual([5, alone.report.next, undefined]);
      expect(readdirSync(state)).toEqual(['sqlite']);
    }
    expect(alone.report.next).toBeGreaterThan((await restore(older)).report.next);
    const { count, report } = await restore(newer, 'r');
    expect([count, report.possiblyNewerFiles]).toEqual([6, undefined]);
  });

  test('is reported, and does not fail the restore of a backup, if it cannot be opened', async () => {
    const { place, older, restore } = await setUp(sqliteRows);
    rmSync(join(place, 'old/r/state/sqlite/1.sqlite'));
    expect(await restore(older, 'r')).toMatchObject({ count: 2, report: { possiblyNewerFiles: [{ node: 'r' }] } });
  });
});

test('actors on disk, whose file is never ahead of its checkpoint, are restored from the newer backup', async () => {
  const { older, restore } = await setUp(actorsOnDisk);
  const { count, report } = await restore(older, 'r');
  expect([(await restore('r')).count, count, report.possiblyNewerFiles]).toEqual([1, 2, undefined]);
});

test.each([
  ['in its state directory', inStateDirectory],
  ['at its own path', atOwnPath],
])('the report names the files of a custom state machine %s that a backup has displaced', async (_, countIn) => {
  const { place, older, restore } = await setUp(countIn);
  const { count, report } = await restore(older, 'r');
  expect([count, report.possiblyNewerFiles]).toEqual([2, [{ label: join(place, 'old/r'), node: 'r' }]]);
  expect(completenessText(report, 'the copies').join()).toMatch(/files of node r, which may be newer.*old.r alone/);
  const alone = await restore('r');
  expect([alone.count, alone.report.possiblyNewerFiles]).toEqual([5, undefined]);
});

test('a directory without the files of a custom state machine is refused', async () => {
  const { place, newer, restore } = await setUp(inStateDirectory);
  rmSync(join(place, 'old/r/state'), { recursive: true });
  await expect(restore('r')).rejects.toMatchObject({ code: 'STATE_LOST', message: expect.stringContaining('with its folder "state"') });
  expect((await restore(newer, 'r')).count).toBe(6);
});
