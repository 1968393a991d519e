import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Storage } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { describe, expect, test } from 'vitest';
import { EncryptedStorage } from '../../../packages/encryption/src/encrypted-storage.js';
import { FileStorage } from '../../../packages/storage-file/src/log/file-storage.js';
import { LevelStorage } from '../../../packages/storage-level/src/level-storage.js';
import { directory, LEARNER } from '../../storage-level/support.js';
import { append, contents, done, IDENTITY, record } from '../../support/storage.js';

const KEYS = { current: 'one', keys: { one: randomBytes(32) } };
const fileStorageIn = (at: string): Storage => new FileStorage(new NodeDisk(at));

describe.each<[string, (at: string) => Storage]>([
  ['file', fileStorageIn],
  ['encrypted', (at) => new EncryptedStorage(fileStorageIn(at), KEYS)],
  ['level', (at) => new LevelStorage({ directory: at })],
])('keepUnsynced of the %s storage', (_, storageIn) => {
  const written = async (): Promise<string> => {
    const at = directory();
    const storage = storageIn(at);
    await done(storage.open(IDENTITY));
    expect(storage.keepUnsynced?.(record('a longer, older record'))).toBe(true);
    expect([record('last'), record('other', LEARNER)].map((kept) => storage.keepUnsynced?.(kept))).toEqual([true, true]);
    await append(storage, 'synced');
    await done(storage.close());
    expect(storage.keepUnsynced?.(record('after the close'))).toBe(false);
    return at;
  };
  const reopened = async (at: string) => {
    const storage = storageIn(at);
    const recovered = await done(storage.open(IDENTITY));
    const found = [contents(recovered), contents(recovered, LEARNER)];
    await done(storage.close());
    return found;
  };

  test('recovers the last record of each role, after the synced ones', async () => {
    expect(await reopened(await written())).toEqual([['synced', 'last'], ['other']]);
  });

  test('ignores a record that a power cut has torn', async () => {
    const at = await written();
    const file = join(at, 'UNSYNCED');
    writeFileSync(file, readFileSync(file).fill(0, 10, 14));
    expect(await reopened(at)).toEqual([['synced'], ['other']]);
  });
});
