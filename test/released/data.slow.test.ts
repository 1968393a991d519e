import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import * as coordination from '@synod/coordination';
import * as core from '@synod/core';
import * as durableActors from '@synod/durable-actors';
import * as encryption from '@synod/encryption';
import * as fastPaxos from '@synod/fast-paxos';
import * as redisStore from '@synod/redis-store';
import * as sqlite from '@synod/sqlite';
import * as storageFile from '@synod/storage-file';
import * as storageLevel from '@synod/storage-level';
import { firstValueFrom, from } from 'rxjs';
import { describe, expect, test } from 'vitest';
import * as storageDriver from '../../examples/custom-storage/src/one-file-storage.js';
import { recoverAcceptor } from '../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { directory } from '../support/machine.js';
import type { Packages } from './data-set.js';
import { DATA_SETS } from './data-sets.js';
import { NAMED_WRITES_KEYS, namedShopOf, updateAndRead } from './named-writes-data.js';

const HERE = fileURLToPath(new URL('.', import.meta.url));

const CURRENT: Packages = {
  coordination,
  core,
  'durable-actors': durableActors,
  encryption,
  'fast-paxos': fastPaxos,
  'redis-store': redisStore,
  sqlite,
  'storage-driver': storageDriver,
  'storage-file': storageFile,
  'storage-level': storageLevel,
};

const archives = (await readdir(HERE, { recursive: true }))
  .filter((path) => path.endsWith('.tar.gz'))
  .map((path) => [basename(path, '.tar.gz'), dirname(path)] as const);

const extract = async (name: string, release: string): Promise<string> => {
  const data = await directory();
  await promisify(execFile)('tar', ['-xzf', join(HERE, release, `${name}.tar.gz`), '-C', data]);
  return data;
};

test.each(archives)('the data set "%s" that release %s wrote is complete and writable', async (name, release) => {
  const dataSet = DATA_SETS[name]!;
  const data = await extract(name, release);
  const expected = JSON.parse(await readFile(join(HERE, release, `${name}.json`), 'utf8'));
  // Data that only later releases can store are ignored.
  expect(await dataSet.read(CURRENT, data)).toMatchObject(expected);
});

/**
 * Returns digests of the files below `data`, and of each role's checkpoint. A storage that opens rewrites `LOCK` and `CONTENTS`, and deletes
 * the unfinished and superseded checkpoint files that a crash has left.
 */
const digestsOf = async (data: string): Promise<Record<string, string>> => {
  const digests: Record<string, string> = {};
  for (const entry of await readdir(data, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || /^(LOCK$|CONTENTS$|checkpoint-)/.test(entry.name)) continue;
    const path = join(entry.parentPath, entry.name);
    digests[relative(data, path)] = hash('sha256', await readFile(path));
  }
  for (const node of ['a', 'b']) {
    const { roles } = await firstValueFrom(from(storageFile.fileCopy({ directory: join(data, node) }).read()));
    for (const [role, { checkpoint = [] }] of roles) digests[`${node}: ${role}`] = hash('sha256', Buffer.concat([...checkpoint]));
  }
  return digests;
};

test.each(['file', 'sqlite', 'actors-on-disk', 'named-writes-encrypted'])(
  'nodes that wait for a member leave the data set "%s" of release 0.13.0 unchanged',
  async (name) => {
    const data = await extract(name, '0.13.0');
    const before = await digestsOf(data);
    const starts: Promise<core.RunningNode>[] = [];
    const startAllButC = async (...args: Parameters<typeof core.startNode>): Promise<core.RunningNode> => {
      if (args[0].self !== 'c') {
        const start = core.startNode(...args);
        starts.push(start);
        return start;
      }
      const nodes = await Promise.all(starts);
      await expect.poll(() => nodes.map((node) => node.status().legacyLogWait?.nodes)).toEqual([['c'], ['c']]);
      throw new Error('c stays down');
    };
    const packages = { ...CURRENT, core: { ...core, startNode: startAllButC } };
    await expect(DATA_SETS[name]!.read(packages, data)).rejects.toThrow('c stays down');
    expect(await digestsOf(data)).toEqual(before);
  },
);

test.each(archives.filter(([name]) => name === 'learned'))(
  'in the data set "%s" of release %s, the checkpoint of each acceptor has learned entries',
  async (name, release) => {
    const data = await extract(name, release);
    for (const node of ['a', 'b', 'c']) {
      const { roles } = await firstValueFrom(from(storageFile.fileCopy({ directory: join(data, node) }).read()));
      const { checkpoint = [] } = roles.get('list/acceptor')!;
      expect(recoverAcceptor({ checkpoint, records: [] }).log.learned.entries.size, node).toBeGreaterThan(0);
    }
  },
);

describe.each([
  ['named-writes', undefined],
  ['named-writes-encrypted', NAMED_WRITES_KEYS],
])('the data set "%s"', (name, keys) => {
  const withFunctions = (note?: string) => sqlite.sqliteDatabase({ from: namedShopOf(CURRENT, note)[1] });
  const withoutFunctions = sqlite.sqliteDatabase({ name: 'shop' });
  const expectedRows = async (): Promise<unknown> => JSON.parse(await readFile(join(HERE, '0.13.0', `${name}.json`), 'utf8')).rows;

  test('needs no functions once its nodes have replayed their logs and stopped', async () => {
    const options = { directory: await extract(name, '0.13.0'), keys };
    await updateAndRead(CURRENT, options, withFunctions());
    expect(await updateAndRead(CURRENT, options, withoutFunctions)).toEqual(await expectedRows());
  });

  const expectRefused = async (shop: sqlite.SqliteDatabase, message: string): Promise<void> => {
    const options = { directory: await extract(name, '0.13.0'), keys };
    await expect(updateAndRead(CURRENT, options, shop)).rejects.toThrow(message);
    expect(await updateAndRead(CURRENT, options, withFunctions())).toEqual(await expectedRows());
  };

  test('stops a node that needs the functions and lacks them, and stays complete', () =>
    expectRefused(withoutFunctions, keys === undefined ? 'sqliteDatabase({ from })' : 'has version 2 of your state machine'));

  // Only a database that is rebuilt from its log repeats calls that its node has executed before.
  test.runIf(keys)('stops a node whose function writes other rows, and stays complete', () =>
    expectRefused(withFunctions('changed'), 'changes the state differently'),
  );
});
