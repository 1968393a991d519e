import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { backupCopy, colocated, group, MemoryStorage, memoryStorage, multiPaxos, readData, restoreNode, state } from '@synod/core';
import { type BackupPart, backupExtentOf, decodeBackup, encodeBackup } from '@synod/core/internal';
import { decryptedStream, encrypted, encryptedStream } from '@synod/encryption';
import { beforeAll, expect, test } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/src/encrypted-storage.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const SECRET = 'the secret of the day';
const keys = { current: 'one', keys: { one: Buffer.alloc(32, 1) } };
const textsNamed = (name: string) =>
  group(
    name,
    multiPaxos(),
    state({ initial: { all: [] as string[] }, apply: (value, text: string) => value.all.push(text), read: (value, _: 'all') => value.all }),
  );
const [texts, others] = [textsNamed('texts'), textsNamed('others')];
const cluster = colocated(['a']);
let [backup, unencrypted] = [Buffer.alloc(0), Buffer.alloc(0)];

beforeAll(async () => {
  const nodes = new VirtualCluster({ topology: cluster, parts: [texts, others] });
  nodes.storages.set('a', new EncryptedStorage(new MemoryStorage(), keys) as never);
  const node = nodes.start('a');
  await nodes.settle(node.of(texts).submit(SECRET));
  backup = await nodes.settle(buffer(node.backup()));
  unencrypted = await nodes.settle(buffer(node.unencryptedBackup()));
});

const textsIn = async (bytes: AsyncIterable<Uint8Array> | Uint8Array[]) =>
  (
    await readData(
      backupCopy('it', () => bytes),
      texts,
      others,
    )
  ).queryOf(texts)('all');
const restoreInto = (storage: Parameters<typeof restoreNode>[2]) =>
  restoreNode({ self: 'a', name: 'next', cluster }, [backupCopy('it', () => [backup])], storage, texts, others);

test('the backup of an encrypted node has no plaintext, and is verified without a key', async () => {
  expect([backup.includes(SECRET), unencrypted.includes(SECRET)]).toEqual([false, true]);
  const { damage, nextSlots } = await backupExtentOf('it', Readable.from([backup]));
  expect([damage, [...nextSlots.keys()]]).toEqual([undefined, ['texts', 'others']]);
});

test('a restore decrypts it with the keys of the new storage, and is refused without them', async () => {
  expect((await restoreInto(encrypted(memoryStorage(), keys))).groups.get('texts')?.next).toBeGreaterThan(1);
  await expect(restoreInto(memoryStorage())).rejects.toMatchObject({ code: 'ENCRYPTED' });
  const otherKeys = { current: 'two', keys: { two: Buffer.alloc(32, 2) } };
  await expect(restoreInto(encrypted(memoryStorage(), otherKeys))).rejects.toMatchObject({ code: 'UNKNOWN_KEY' });
});

test('decryptedStream reads it, also inside an encrypted stream, and refuses an unencrypted backup', async () => {
  expect(await textsIn(decryptedStream([backup], keys))).toEqual([SECRET]);
  expect(await textsIn(decryptedStream(encryptedStream([backup], keys), keys))).toEqual([SECRET]);
  await expect(textsIn([backup])).rejects.toMatchObject({ code: 'ENCRYPTED' });
  await expect(textsIn(decryptedStream([unencrypted], keys))).rejects.toMatchObject({ code: 'NOT_ENCRYPTED' });
});

test('no encrypted part can be left out or moved, even with correct checksums', async () => {
  const parts = await Array.fromAsync(decodeBackup('it', Readable.from([backup])));
  const read = (changed: BackupPart[]) => textsIn(decryptedStream(encodeBackup(Readable.from(changed)), keys));
  const indexes = parts.flatMap(({ kind }, i) => (kind === 'encrypted' ? i : []));
  expect(indexes.length).toBeGreaterThan(3);
  for (const i of indexes) {
    await expect(read(parts.toSpliced(i, 1))).rejects.toMatchObject({ code: expect.stringMatching(/WRONG_KEY|BACKUP_TRUNCATED/) });
    for (const other of indexes.filter((each) => each !== i))
      await expect(read(parts.with(i, parts[other] as BackupPart))).rejects.toMatchObject({ code: 'WRONG_KEY' });
  }
});
