import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { sqlite } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const items = sqlite({
  schema: 'CREATE TABLE items (name TEXT)',
  write: { add: (db, name: string) => db.prepare('INSERT INTO items VALUES (?)').run(name).changes },
  read: { count: (db) => db.prepare<[], number>('SELECT count(*) FROM items').pluck().get() },
  settings: { snapshot: { slots: 8, bytes: 1000 }, tail: 1 },
});

const startIn = (directory: string) =>
  startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), fileStorage({ directory }), items);

test('a status after the stop leaves the database alone', async () => {
  const place = await directory();
  const first = await startIn(place);
  await first.of(items).add('pen', LONG_DEADLINE);
  await first.stop();
  expect(first.status().groups.sqlite?.version).toBe(1);
  const second = await startIn(place);
  onTestFinished(() => second.stop());
  expect(await second.of(items).count(undefined, LONG_DEADLINE)).toBe(1);
});

test('a start that fails at a damaged checkpoint leaves the database alone, so that it is whole once the file is put back', async () => {
  const place = await directory();
  const first = await startIn(place);
  for (let i = 0; i < 50; i++) await first.of(items).add('pen', LONG_DEADLINE);
  await first.stop();

  const files = readdirSync(place, { recursive: true, encoding: 'utf8' }).filter((name) => basename(name).startsWith('checkpoint-'));
  // A checkpoint that had just begun when the node stopped leaves an empty file.
  const sound = files.map((name) => [join(place, name), readFileSync(join(place, name))] as const).filter(([, bytes]) => bytes.length > 0);
  for (const [path, bytes] of sound) writeFileSync(path, Buffer.from(bytes).fill(0xaa, bytes.length - 4));
  await expect(startIn(place)).rejects.toThrow(/checkpoint-\d+ is damaged/);

  for (const [path, bytes] of sound) writeFileSync(path, bytes);
  const second = await startIn(place);
  onTestFinished(() => second.stop());
  expect(await second.of(items).count(undefined, LONG_DEADLINE)).toBe(50);
});

test('nodes that have all lost their database report it in their status, and recover once one file is restored', async () => {
  const [place, ids] = [await directory(), ['a', 'b', 'c']];
  const startAll = async () => {
    const network = new MemoryNetwork();
    const start = (self: string) =>
      startNode({ self, cluster: colocated(ids) }, memoryTransport(network), fileStorage({ directory: join(place, self) }), items);
    const nodes = await Promise.all(ids.map(start));
    const stop = async () => void (await Promise.all(nodes.map((node) => node.stop())));
    onTestFinished(stop);
    const counts = () => Promise.all(nodes.map((node) => node.of(items).count(undefined, LONG_DEADLINE)));
    return { nodes, stop, counts, lacks: () => nodes.map((node) => node.status().groups.sqlite?.catchingUp) };
  };
  const fileOf = (id: string) => join(place, id, 'state/sqlite/1.sqlite');

  const first = await startAll();
  // Until acceptors have forgotten the first slots, from which the database could be made again.
  let count = 0;
  const isForgotten = () => first.nodes.every((node) => Number(node.status().groups.sqlite?.truncatedBelow) > 50);
  for (; !isForgotten(); count++) await first.nodes[0]?.of(items).add('pen', LONG_DEADLINE);
  await first.stop();
  for (const id of ids) renameSync(fileOf(id), join(place, `${id}.aside`));

  const second = await startAll();
  expect(second.lacks()).toEqual(ids.map((id) => expect.stringContaining(`${fileOf(id)} is missing`)));
  await expect(second.nodes[0]?.of(items).count(undefined, { deadline: 2000 })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await second.stop();
  renameSync(join(place, 'b.aside'), fileOf('b'));

  const third = await startAll();
  expect(await third.counts()).toEqual([count, count, count]);
  await expect.poll(third.lacks, { timeout: 60_000 }).toEqual([undefined, undefined, undefined]);
}, 180_000);
