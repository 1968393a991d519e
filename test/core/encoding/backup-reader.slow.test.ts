import { backupCopy, readData } from '@synod/core';
import { crc32 } from '@synod/core/internal';
import type { DataCopy } from '@synod/core/storage';
import { describe, expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const whole = async (bytes: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> => {
  const all: Uint8Array[] = [];
  for await (const chunk of bytes) all.push(chunk);
  return all;
};

const add = async (cluster: VirtualCluster, node: string, times: number): Promise<void> => {
  for (let i = 0; i < times; i++) await cluster.settle(cluster.node(node).of(counters).submit({ add: 1 }));
};

const copyOf = (backup: readonly Uint8Array[]): DataCopy => backupCopy('the backup', () => backup);

const totalIn = async (copy: DataCopy): Promise<number> => (await readData(copy, counters)).queryOf(counters)('total');

describe('the file of a backup', () => {
  const made = async (): Promise<Uint8Array> => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    await add(cluster, 'a', 3);
    return Buffer.concat(await cluster.settle(whole(cluster.node('a').backup())));
  };
  const read = (...chunks: Uint8Array[]) => totalIn(copyOf(chunks));

  test('can be read in chunks of any size', async () => {
    const bytes = await made();
    for (const size of [1, 7, 1000]) {
      const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
      expect(await read(...chunks)).toBe(3);
    }
  });

  test('is refused if any bit of it is wrong, if its end is missing, or if something follows', async () => {
    const bytes = await made();
    for (let bit = 0; bit < 8 * bytes.length; bit++) {
      const damaged = Uint8Array.from(bytes);
      damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
      await expect(read(damaged)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' });
    }
    for (let length = 0; length < bytes.length; length++)
      await expect(read(bytes.subarray(0, length))).rejects.toMatchObject({ code: 'BACKUP_TRUNCATED' });
    await expect(read(bytes, Uint8Array.of(0))).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' });
  });

  test('is distinguished from other files, and from backups of a later version', async () => {
    for (const other of ['no', 'a text that is no backup at all', '\0'.repeat(1000)])
      await expect(read(Buffer.from(other))).rejects.toMatchObject({ code: 'NO_BACKUP' });
    const later = Buffer.from(await made());
    later.writeUInt32BE(3, 12);
    later.writeUInt32BE(crc32(later, 0, 0, 16), 16);
    await expect(read(later)).rejects.toMatchObject({ code: 'BACKUP_VERSION' });
    const gone = backupCopy('gone', () => Promise.reject(new Error('no such file')));
    await expect(readData(gone, counters)).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  });
});
