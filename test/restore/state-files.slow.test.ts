import { chmodSync, cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, group, initialMembers, memoryTransport, multiPaxos, readData, restoreNode, stateMachine } from '@synod/core';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { describe, expect, test } from 'vitest';
import { backupOf } from '../support/backup.js';
import { FileCounter } from '../support/file-counter.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

const counterGroup = (isRelocatable: boolean, members: readonly string[]) =>
  group(
    'files',
    multiPaxos({ snapshot: { slots: 8 }, tail: 2 }),
    stateMachine(({ directory }) => {
      const machine = new FileCounter(directory);
      machine.onDisk.isRelocatable = () => isRelocatable;
      return machine;
    }),
    initialMembers(members),
  );

const setUp = async (isRelocatable: boolean, ids = ['a', 'b', 'c'], members = ids) => {
  const [place, files] = [await directory(), counterGroup(isRelocatable, members)];
  const storageOf = (name: string, self: string) => fileStorage({ directory: join(place, name, self) });
  const nodesOf = (name: string) =>
    new RealTimeNodes({ name, ids, parts: (self, network) => [memoryTransport(network), storageOf(name, self), files] });
  const [old, next] = [nodesOf('old'), nodesOf('new')];
  await old.startAll();
  const add = async (nodes: RealTimeNodes, times: number): Promise<number> => {
    let total = 0;
    for (let i = 0; i < times; i++) total = await nodes.node('a').of(files).submit(1, LONG_DEADLINE);
    return total;
  };
  const copyOf = (self: string) => fileCopy({ directory: join(place, 'old', self) });
  const restore = (copies: Parameters<typeof restoreNode>[1], options = {}) =>
    restoreNode({ self: 'a', name: 'new', cluster: colocated(ids), confirm: () => true, ...options }, copies, storageOf('new', 'a'), files);
  return { place, files, old, next, add, copyOf, restore, storageOf };
};

describe.each([
  ['can be moved', true],
  ['cannot be moved', false],
])('a state machine whose files %s', (_, isRelocatable) => {
  test('is restored from data directories and an older backup, which stay unchanged', async () => {
    const { place, files, old, next, add, copyOf, restore } = await setUp(isRelocatable);
    await add(old, 2);
    const backup = await backupOf(old.node('a'));
    await add(old, 18);
    await old.stopAll();
    const file = join(place, 'old/b/state/files/counter.json');
    const before = readFileSync(file, 'utf8');
    chmodSync(file, 0o400);
    const { groups } = await restore([backup, copyOf('b'), copyOf('c')]);
    expect(groups.get('files')).toMatchObject({ isQuorum: true, onlyUntilBackup: false, missing: 0 });
    expect(readFileSync(file, 'utf8')).toBe(before);
    await next.startAll();
    expect(await add(next, 1)).toBe(21);
    await next.stop('a');
    expect(await next.node('c').of(files).query(undefined, LONG_DEADLINE)).toBe(21);
  });

  test('executes new commands although its files were ahead of the recovered log', async () => {
    const { place, old, next, add, restore } = await setUp(isRelocatable, ['a']);
    await add(old, 3);
    await old.stopAll();
    const copy = join(place, 'copy');
    cpSync(join(place, 'old/a'), copy, { recursive: true });
    await old.startAll();
    await add(old, 20);
    await old.stopAll();
    cpSync(join(place, 'old/a/state'), join(copy, 'state'), { recursive: true });
    await restore([fileCopy({ directory: copy })]);
    await next.startAll();
    expect(await add(next, 5)).toBe(28);
  });
});

test('the files of a state machine go to the restored node that is a member of its group', async () => {
  const { place, old, next, add, copyOf, restore, storageOf } = await setUp(true, ['a', 'b'], ['b']);
  await add(old, 3);
  await old.stopAll();
  await restore([copyOf('b')], { otherNodes: { b: storageOf('new', 'b') } });
  expect(readdirSync(join(place, 'new/b/state'), { recursive: true })).toEqual(['files', join('files', 'counter.json')]);
  expect(readdirSync(join(place, 'new/a'))).not.toContain('state');
  await next.startAll();
  expect(await add(next, 1)).toBe(4);
});

test('`readData` reads the files of a state machine from a data directory', async () => {
  const { place, files, old, add, copyOf } = await setUp(true, ['a']);
  await add(old, 3);
  await old.stopAll();
  const data = await readData(copyOf('a'), files);
  rmSync(join(place, 'old'), { recursive: true });
  expect(data.queryOf(files)(undefined)).toBe(3);
  await data.close();
});
