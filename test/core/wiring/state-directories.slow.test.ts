import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  group,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  partitioned,
  readData,
  restoreNode,
  STATE_DIRECTORY,
  startNode,
  state,
  stateMachine,
} from '@synod/core';
import { encrypted } from '@synod/encryption';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { decorate, inject, unmanaged } from 'inversify';
import { expect, onTestFinished, test } from 'vitest';
import { copyDirectory } from '../../support/copy-directory.js';
import { FileCounter } from '../../support/file-counter.js';
import { directory as newDirectory } from '../../support/machine.js';
import { ALONE, backupOf, LONG_DEADLINE, quickPaxos, startAlone, upgradeToVersion2 } from '../../support/single-node.js';

const first = () => stateMachine(({ directory }) => new FileCounter(directory));

/** Version 2 multiplies the total and all later commands by 10. */
const second = () =>
  stateMachine(({ directory }) => new FileCounter(directory, 10), {
    version: 2,
    before: first(),
    activation: 'manual',
    migrate: (before, now) => now.add((before.query(undefined) as number) * 10),
  });

test('the replica gets its directory in the data directory, and copies get temporary ones that stop deletes', async () => {
  const [data, made] = [await newDirectory(), [] as FileCounter[]];
  const counter = group(
    'counter',
    quickPaxos(),
    stateMachine(({ directory }) => made[made.push(new FileCounter(directory)) - 1] as FileCounter),
  );
  const node = await startAlone(fileStorage({ directory: data }), counter);
  const client = node.of(counter);
  await client.submit(1, LONG_DEADLINE);
  const changes = client.changes({ begin: 'state' });
  const { value } = await changes.next();
  await changes.return();
  const backup = await backupOf(node);
  await client.submit(1, LONG_DEADLINE);
  const read = await readData(backup, counter);
  expect([value?.state?.query(undefined), read.queryOf(counter)(undefined), await client.query(undefined, LONG_DEADLINE)]).toEqual([
    1, 1, 2,
  ]);
  await read.close();
  await node.stop();
  expect(made.map(({ directory }) => directory).filter(existsSync)).toEqual([join(data, 'state/counter')]);
  expect(made.map(({ closed }) => closed)).toEqual(made.map(() => 1));

  expect(await (await startAlone(fileStorage({ directory: data }), counter)).of(counter).submit(1, LONG_DEADLINE)).toBe(3);
});

test('a class injects its directory, and each partition has its own', async () => {
  class Injected extends FileCounter {}
  decorate(inject(STATE_DIRECTORY), Injected, 0);
  decorate(unmanaged(), Injected, 1);
  const [data, counters] = [await newDirectory(), partitioned('counters', 2, quickPaxos(), stateMachine(Injected))];
  const node = await startAlone(fileStorage({ directory: data }), counters);
  expect(await Promise.all(node.of(counters).all.map((client) => client.submit(1, LONG_DEADLINE)))).toEqual([1, 1]);
  expect(readdirSync(join(data, 'state'))).toEqual(['counters-2-0', 'counters-2-1']);
});

test('a second node on a locked data directory does not open the files of the first', async () => {
  const [data, opened] = [await newDirectory(), [] as string[]];
  const counter = group(
    'counter',
    quickPaxos(),
    stateMachine(({ directory }) => new FileCounter(opened[opened.push(directory) - 1] as string)),
  );
  await (await startAlone(fileStorage({ directory: data }), counter)).of(counter).submit(1, LONG_DEADLINE);
  await expect(startAlone(fileStorage({ directory: data }), counter)).rejects.toMatchObject({ name: 'StorageError' });
  expect(opened.filter((path) => path.startsWith(data))).toHaveLength(1);
});

test('a new version migrates into its own directory, and survives a crash before the next checkpoint and a restore', async () => {
  const [data, crashed] = [await newDirectory(), await newDirectory()];
  const [old, counter] = [group('counter', quickPaxos(), first()), group('counter', quickPaxos(), second())];
  const before = await startAlone(fileStorage({ directory: data }), old);
  await before.of(old).submit(1, LONG_DEADLINE);
  await before.stop();

  const node = await startAlone(fileStorage({ directory: data }), counter);
  expect(await node.of(counter).submit(1, LONG_DEADLINE)).toBe(2);
  await upgradeToVersion2(node, counter);
  expect(await node.of(counter).submit(1, LONG_DEADLINE)).toBe(30);
  copyDirectory(data, crashed);
  const changes = node.of(counter).changes({ begin: 'state' });
  expect((await changes.next()).value?.state?.query(undefined)).toBe(30);
  await changes.return();
  await node.stop();
  expect(readdirSync(join(data, 'state'))).toEqual(['counter@2']);

  const restored = await newDirectory();
  await restoreNode({ ...ALONE, name: 'restored' }, [fileCopy({ directory: crashed })], fileStorage({ directory: restored }), counter);
  for (const directory of [data, restored]) {
    const copy = await readData(fileCopy({ directory }), counter);
    expect(copy.queryOf(counter)(undefined)).toBe(30);
    await copy.close();
  }

  for (const directory of [data, crashed])
    expect(await (await startAlone(fileStorage({ directory }), counter)).of(counter).submit(1, LONG_DEADLINE)).toBe(40);
});

test('a machine that chooses its own path runs, and is not copied', async () => {
  const path = await newDirectory();
  const counter = group(
    'counter',
    quickPaxos(),
    stateMachine(() => new FileCounter(path)),
  );
  const client = (await startAlone(memoryStorage(), counter)).of(counter);
  await client.submit(1, LONG_DEADLINE);
  await expect(client.changes({ begin: 'state' }).next()).rejects.toMatchObject({ code: 'CHANGES_FORGOTTEN' });
  expect(await client.submit(1, LONG_DEADLINE)).toBe(2);
});

test('readData does not write to the files of a machine that chooses its own path', async () => {
  const [path, made] = [await newDirectory(), [] as FileCounter[]];
  const counter = group(
    'counter',
    quickPaxos(),
    stateMachine(() => made[made.push(new FileCounter(path)) - 1] as FileCounter),
  );
  const node = await startAlone(memoryStorage(), counter);
  await node.of(counter).submit(1, LONG_DEADLINE);
  const backup = await backupOf(node);
  await node.of(counter).submit(1, LONG_DEADLINE);
  const refused = { code: 'BAD_STATE_MACHINE', message: expect.stringContaining('chooses its own path') };
  await expect(readData(backup, counter)).rejects.toMatchObject(refused);
  expect(made.map(({ closed }) => closed)).toEqual([0, 1]);

  const withDirectory = group('counter', quickPaxos(), first());
  const read = await readData(backup, withDirectory);
  expect([read.queryOf(withDirectory)(undefined), await node.of(counter).query(undefined, LONG_DEADLINE)]).toEqual([1, 2]);
  await read.close();
});

test('a machine that chooses a new path can be read and restored, as in earlier releases', async () => {
  const atNewPath = async () => {
    const path = await newDirectory();
    return group(
      'counter',
      quickPaxos(),
      stateMachine(() => new FileCounter(path)),
    );
  };
  const [live, reading, restored] = [await atNewPath(), await atNewPath(), await atNewPath()];
  const node = await startAlone(memoryStorage(), live);
  await node.of(live).submit(5, LONG_DEADLINE);
  const backup = await backupOf(node);

  const read = await readData(backup, reading);
  expect(read.queryOf(reading)(undefined)).toBe(5);
  await read.close();

  const storage = memoryStorage(new MemoryStorage());
  await restoreNode({ ...ALONE, name: 'restored' }, [backup], storage, restored);
  const next = await startNode({ ...ALONE, name: 'restored' }, memoryTransport(new MemoryNetwork()), storage, restored);
  onTestFinished(() => next.stop());
  expect(await next.of(restored).submit(1, LONG_DEADLINE)).toBe(6);
});

test('a machine whose checkpoint holds an absolute path can be restored', async () => {
  class WithPath extends FileCounter {
    override readonly onDisk = { checkpoint: () => [Buffer.from(`at ${this.directory}`)], saved() {}, bytes: () => 1, close() {} };

    override restore([chunk = new Uint8Array()]: Iterable<Uint8Array>): void {
      const [, path] = /^at (.*)/.exec(Buffer.from(chunk).toString()) ?? [];
      super.restore(path === undefined ? [chunk] : [readFileSync(join(path, 'counter.json'))]);
    }
  }
  const counter = group(
    'counter',
    quickPaxos(),
    stateMachine(({ directory }) => new WithPath(directory)),
  );
  const node = await startAlone(memoryStorage(), counter);
  await node.of(counter).submit(5, LONG_DEADLINE);
  const [options, directory] = [{ ...ALONE, name: 'restored' }, await newDirectory()];
  await restoreNode(options, [await backupOf(node)], fileStorage({ directory }), counter);
  const next = await startNode(options, memoryTransport(new MemoryNetwork()), fileStorage({ directory }), counter);
  onTestFinished(() => next.stop());
  expect(await next.of(counter).submit(1, LONG_DEADLINE)).toBe(6);
});

test('combinations that would lose the files are refused at startup', async () => {
  const path = await newDirectory();
  const keys = { current: 'one', keys: { one: new Uint8Array(32).fill(1) } };
  const ownPath = () => new FileCounter(path);
  const inMemory = state({ initial: {}, apply: () => 0, read: () => 0 });
  const refusal = (storage = memoryStorage(), machine = first()) => expect(startAlone(storage, group('g', quickPaxos(), machine))).rejects;
  await refusal(encrypted(fileStorage({ directory: path }), keys)).toThrow('the storage of this node provides none');
  await refusal(undefined, stateMachine(ownPath, { version: 2, before: stateMachine(ownPath), migrate: () => {} })).toThrow('same files');
  await refusal(
    undefined,
    stateMachine(({ directory }) => new FileCounter(directory), { version: 2, before: inMemory, migrate: () => {} }),
  ).toThrow('all versions on disk');
});
