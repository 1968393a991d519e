import { copyFile, mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { errorFrom, StorageError } from '@synod/core';
import type { DataCopy, PersistedData } from '@synod/core/storage';
import { corruptIdentityError } from './errors.js';
import type { IdentityRecord } from './identity.js';
import { IDENTITY, unsealJson } from './key-layout.js';
import { LevelStorage } from './level-storage.js';
import { databaseIn } from './load-leveldb.js';
import { LOCK, LockedDirectory } from './locked-directory.js';

/**
 * Gives read-only access to the database of a stopped node, or to a copy of it, for `readData` and `restoreNode` of `@synod/core`.
 *
 * LevelDB writes whenever it opens a database, so it runs in a temporary directory, which needs as much space as LevelDB's log. The tables
 * are immutable, so they are only symlinked. The original directory is not modified.
 */
export const levelCopy = ({ directory }: { readonly directory: string }): DataCopy => {
  const label = resolve(directory);
  return { label, read: () => readCopy(label) };
};

const readCopy = async (directory: string): Promise<PersistedData> => {
  const names = await readdir(directory).catch((): string[] => []);
  if (!names.includes('CURRENT'))
    throw new StorageError('NO_DATA', `${directory} holds no node data: there is no LevelDB file CURRENT in it`);
  // Lock the directory only if it has a lock file. Without one, no node is running there.
  const lockedDirectory = names.includes(LOCK) ? await LockedDirectory.acquire(directory) : undefined;
  let temporary = directory;
  try {
    temporary = await mkdtemp(join(tmpdir(), 'synod-read-'));
    for (const name of names) {
      const [source, target] = [join(directory, name), join(temporary, name)];
      if (/\.(ldb|sst)$/.test(name)) await symlink(source, target).catch(() => copyFile(source, target));
      else if (/^(CURRENT|CONTENTS|MANIFEST-\d+|\d+\.log)$/.test(name)) await copyFile(source, target);
    }
    const owner = await readOwner(temporary);
    const storage = new LevelStorage({ directory: temporary });
    try {
      return { ...(await storage.open({ ...owner, newGeneration: '' })), ...owner };
    } finally {
      await storage.close();
    }
  } catch (error) {
    if (!(error instanceof StorageError)) throw unreadable(directory, errorFrom(error));
    throw new StorageError(error.code, error.message.replaceAll(temporary, directory), { cause: error });
  } finally {
    if (temporary !== directory) await rm(temporary, { recursive: true, force: true });
    await lockedDirectory?.release();
  }
};

const unreadable = (directory: string, cause: Error): StorageError =>
  new StorageError(
    'STORAGE_FAILED',
    `${directory} cannot be read: ${cause.message}. Its log is copied into ${tmpdir()} first. If that has too little free space, set TMPDIR to another directory`,
    { cause },
  );

const readOwner = async (directory: string): Promise<{ readonly cluster: string; readonly node: string }> => {
  const db = databaseIn(directory, { createIfMissing: false });
  await db.open();
  try {
    const found = unsealJson<IdentityRecord>(IDENTITY, await db.get(IDENTITY));
    if (found === undefined) throw corruptIdentityError(directory, `${IDENTITY} is damaged or missing`);
    return { cluster: found.cluster, node: found.node };
  } finally {
    await db.close();
  }
};
