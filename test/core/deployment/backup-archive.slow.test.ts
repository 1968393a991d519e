import { randomBytes } from 'node:crypto';
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import {
  backupCopy,
  colocated,
  MemoryNetwork,
  MemoryStorage,
  memoryTransport,
  multiPaxos,
  type Part,
  readData,
  replicated,
  restoreNode,
} from '@synod/core';
import { STORAGE } from '@synod/core/storage';
import { decryptedStream, encrypted } from '@synod/encryption';
import { fileStorage } from '@synod/storage-file';
import { filter, firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { EncryptedStorage } from '../../../packages/encryption/src/encrypted-storage.js';
import { directory } from '../../support/machine.js';
import { constantPart } from '../../support/part.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker } from '../threads/fake-worker.js';

const fees = (fee: number) =>
  replicated({
    name: 'fees',
    // In this format, each replica runs its own program.
    protocol: multiPaxos({ format: 11 }),
    initial: { total: 0, ballast: 'x'.repeat(1_300_000) },
    commands: { charge: (value) => void (value.total += fee) },
    reads: { total: (value) => value.total },
  });
const [right, wrong] = [fees(1), fees(2)];

/** Lets node c diverge and repair itself, and returns the paths of the files that it has saved. */
const savedWith = async (wrap: (storage: ReturnType<typeof fileStorage>) => Part): Promise<readonly string[]> => {
  const root = await directory();
  const nodes = new RealTimeNodes({
    parts: (id, network) => [memoryTransport(network), wrap(fileStorage({ directory: `${root}/${id}` })), id === 'c' ? wrong : right],
  });
  await nodes.startAll();
  const installed = firstValueFrom(nodes.node('c').events$.pipe(filter(({ event }) => event === 'snapshot installed')));
  await nodes.node('a').of(right).charge(undefined, { deadline: 60_000 });
  await installed;
  expect(await nodes.node('c').of(wrong).total(undefined, { deadline: 60_000 })).toBe(1);
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).flatMap((path) => (/@replaced./.test(path) ? [`${root}/${path}`] : []));
};

test('an outvoted replica saves its state as a backup before it is replaced', async () => {
  const paths = await savedWith((storage) => storage);
  expect(paths).toEqual([expect.stringMatching(/c\/state\/fees@replaced\/slot-\d+\.backup$/)]);
  expect(statSync(paths[0] as string).mode & 0o077).toBe(0);
  const data = await readData(
    backupCopy('saved', () => createReadStream(paths[0] as string)),
    right,
  );
  expect(data.queryOf(right)('total')).toBe(2);
});

test('the saved state and a backup of the other groups restore the cluster to the moment of the repair', async () => {
  const root = await directory();
  const notes = replicated({ name: 'notes', initial: { count: 0 }, commands: { add: (value) => ++value.count }, reads: {} });
  const nodes = new RealTimeNodes({
    parts: (id, network) => [memoryTransport(network), fileStorage({ directory: `${root}/${id}` }), notes, id === 'c' ? right : wrong],
  });
  await nodes.startAll();
  const installed = firstValueFrom(nodes.node('c').events$.pipe(filter(({ event }) => event === 'snapshot installed')));
  await nodes.node('a').of(wrong).charge(undefined, { deadline: 60_000 });
  await nodes.node('a').of(notes).add(undefined, { deadline: 60_000 });
  await installed;
  await writeFile(`${root}/others.backup`, nodes.node('a').backup('notes'));
  await nodes.stopAll();

  const folder = `${root}/c/state/fees@replaced`;
  const copies = [`${folder}/${readdirSync(folder)[0]}`, `${root}/others.backup`].map((path) =>
    backupCopy(path, () => createReadStream(path)),
  );
  const [options, storage] = [{ self: 'a', name: 'shop-2', cluster: colocated(['a']) }, fileStorage({ directory: `${root}/new` })];
  await restoreNode(options, copies, storage, right, notes);
  const restored = await new RealTimeNodes().start(
    options,
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory: `${root}/new` }),
    right,
    notes,
  );
  expect([await restored.of(right).total(), await restored.of(notes).add()]).toEqual([1, 2]);
});

const keys = { current: 'one', keys: { one: randomBytes(32) } };
const totalIn = async (path: string): Promise<unknown> => {
  const copy = backupCopy('saved', () => decryptedStream(createReadStream(path), keys));
  return (await readData(copy, right)).queryOf(right)('total');
};

test('an encrypted storage encrypts the saved state', async () => {
  const paths = await savedWith((storage) => encrypted(storage, keys));
  expect(await Promise.all(paths.map(totalIn))).toEqual([2]);
});

test('it does so for a group in a worker thread too, which the operator can also choose', async () => {
  const [root, worker, cluster] = [await directory(), new FakeWorker({ wrong }), new VirtualCluster()];
  const storage = new EncryptedStorage(Object.assign(new MemoryStorage(), { stateDirectory: root }), keys);
  const partsOf = (id: string) => (id === 'c' ? [wrong, worker.part, constantPart(STORAGE, storage)] : [right]);
  for (const id of ['a', 'b', 'c']) await cluster.settle(cluster.startAsync(id, { parts: partsOf(id) }));
  await cluster.settle(cluster.node('a').of(right).charge(undefined, { deadline: 60_000 }));
  await cluster.settle(cluster.until(() => cluster.log.some((line) => line.includes('has replaced its state'))));
  const folder = `${root}/fees@replaced`;
  expect(await Promise.all(readdirSync(folder).map((name) => totalIn(`${folder}/${name}`)))).toEqual([2]);
  expect(await cluster.settle(cluster.run(3000).node('c').repairOthers({ group: 'fees' }))).toEqual(['a', 'b']);
});
