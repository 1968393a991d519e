import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, type Node, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { smallFileStorage } from '../support/small-file-storage.js';

const items = sqliteDatabase({ settings: { snapshot: { slots: 8, bytes: 1000 }, tail: 1 } });
const add = (node: Node) =>
  node.of(items).batch(['CREATE TABLE IF NOT EXISTS items (name)', "INSERT INTO items VALUES ('pen')"], LONG_DEADLINE);
const countOn = async (node: Node, options = LONG_DEADLINE) =>
  (await node.of(items).execute('SELECT * FROM items', [], options)).rows.length;

const startIn = (directory: string) =>
  startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), smallFileStorage(directory), items);

test('status() after stop does not change the database', async () => {
  const folder = await directory();
  const first = await startIn(folder);
  await add(first);
  await first.stop();
  expect(first.status().groups.sqlite?.version).toBe(1);
  const second = await startIn(folder);
  onTestFinished(() => second.stop());
  expect(await countOn(second)).toBe(1);
});

test('a start that fails on a corrupt checkpoint keeps the database, which is complete once the checkpoint is restored', async () => {
  const folder = await directory();
  const first = await startIn(folder);
  for (let i = 0; i < 50; i++) await add(first);
  await first.stop();

  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => basename(name).startsWith('checkpoint-'));
  // A checkpoint that had just begun when the node stopped leaves an empty file.
  const intact = files
    .map((name) => [join(folder, name), readFileSync(join(folder, name))] as const)
    .filter(([, bytes]) => bytes.length > 0);
  for (const [path, bytes] of intact) writeFileSync(path, Buffer.from(bytes).fill(0xaa, bytes.length - 4));
  await expect(startIn(folder)).rejects.toThrow(/checkpoint-\d+ is damaged/);

  for (const [path, bytes] of intact) writeFileSync(path, bytes);
  const second = await startIn(folder);
  onTestFinished(() => second.stop());
  expect(await countOn(second)).toBe(50);
});

test('nodes that have all lost their database report it in their status, and recover once one file is restored', async () => {
  const [folder, ids] = [await directory(), ['a', 'b', 'c']];
  const startAll = async () => {
    const started = new RealTimeNodes({
      parts: (self, network) => [memoryTransport(network), smallFileStorage(join(folder, self)), items],
    });
    const nodes = await started.startAll();
    const stop = () => started.stopAll();
    const counts = () => Promise.all(nodes.map((node) => countOn(node)));
    return { nodes, stop, counts, catchingUp: () => nodes.map((node) => node.status().groups.sqlite?.catchingUp) };
  };

  const first = await startAll();
  // Write until the log is truncated, so that the database cannot be rebuilt from it.
  let count = 0;
  const isTruncated = () => first.nodes.every((node) => Number(node.status().groups.sqlite?.truncatedBelow) > 50);
  for (; !isTruncated(); count++) await add(first.nodes[0]!);
  await first.stop();
  // A node that fell behind has installed a snapshot, whose file has a higher number.
  const folderOf = (id: string) => join(folder, id, 'state/sqlite');
  const names = new Map(ids.map((id) => [id, readdirSync(folderOf(id)).findLast((name) => name.endsWith('.sqlite'))!]));
  const fileOf = (id: string) => join(folderOf(id), names.get(id)!);
  for (const id of ids) renameSync(fileOf(id), join(folder, `${id}.aside`));

  const second = await startAll();
  expect(second.catchingUp()).toEqual(ids.map((id) => expect.stringContaining(`${fileOf(id)} is missing`)));
  await expect(countOn(second.nodes[0]!, { deadline: 2000 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await second.stop();
  renameSync(join(folder, 'b.aside'), fileOf('b'));

  const third = await startAll();
  expect(await third.counts()).toEqual([count, count, count]);
  await expect.poll(third.catchingUp).toEqual([undefined, undefined, undefined]);
});
