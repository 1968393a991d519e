import { access, chmod, constants, open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorFrom, StorageError } from '@synod/core';
import type { FileLock } from './file-lock-types.js';
import { lockByKeeper } from './lock-helper-process.js';
import { PRIVATE_FILE_MODE } from './node-file.js';

type NativeLocks = typeof import('fs-native-extensions').default;

type Sqlite = typeof import('node:sqlite');

/** The byte range to lock. On Windows a lock also blocks readers, so there it covers only one byte, at an offset that no file reaches. */
const LOCK_BYTE_RANGE: readonly number[] = process.platform === 'win32' ? [2 ** 52, 1] : [];

/**
 * Loads the prebuilt locking addon where one exists: Node on glibc, macOS and Windows. Skipped on Bun and Deno, which abort the process
 * when the addon calls libuv.
 */
const loadNativeLocks = async (): Promise<NativeLocks | undefined> =>
  'bun' in process.versions || 'deno' in process.versions
    ? undefined
    : import('fs-native-extensions').then(
        (module) => module.default,
        () => undefined,
      );

const lockNatively = async (locks: NativeLocks, path: string): Promise<FileLock | undefined> => {
  for (;;) {
    const file = await open(path, 'a+', PRIVATE_FILE_MODE);
    try {
      if (!locks.tryLock(file.fd)) {
        await file.close();
        return undefined;
      }
      const [opened, atPath] = await Promise.all([file.stat({ bigint: true }), stat(path, { bigint: true }).catch(() => undefined)]);
      if (atPath?.ino === opened.ino) return { add: (fd) => locks.tryLock(fd, ...LOCK_BYTE_RANGE), release: () => file.close() };
    } catch (error) {
      await file.close();
      throw error;
    }
    // The file was removed after it was opened, so the next process would lock a different file. Retry.
    await file.close();
  }
};

/**
 * Locks a file with SQLite inside this process. Used on Windows, where locks belong to the file handle, and where no child process can be
 * started. The file stays empty.
 *
 * Nothing else in this process may open the file, because on POSIX closing that descriptor would drop the lock. SQLite handles this itself
 * among its own connections.
 */
const lockWithSqlite = async ({ DatabaseSync }: Sqlite, path: string): Promise<FileLock | undefined> => {
  const existed = await stat(path).then(
    () => true,
    () => false,
  );
  const database = new DatabaseSync(path);
  try {
    database.exec('PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
    // SQLite creates the file readable by other users, so restrict it.
    if (!existed) await chmod(path, PRIVATE_FILE_MODE);
  } catch (error) {
    database.close();
    if (errorFrom(error).message.includes('database is locked')) return undefined;
    throw error;
  }
  return { add: () => true, release: async () => database.close() };
};

/**
 * Throws the OS error if this user may not write or create the lock file; SQLite's own error would be less specific. The file is not opened
 * here, because closing it again could drop this process's POSIX lock on it.
 */
const checkWritable = async (path: string): Promise<void> => {
  const target = await stat(path).then(
    () => path,
    () => dirname(path),
  );
  await access(target, constants.R_OK | constants.W_OK);
};

/** True if this module was bundled. Bundlers move it into a file with another name, and omit the addon's binary. */
const isBundled = !/\/file-lock\.[jt]s$/.test(import.meta.url ?? '');

const whyNoAddon = (): string => {
  const { bun, deno } = process.versions;
  if (bun !== undefined || deno !== undefined)
    return `${bun === undefined ? `Deno ${deno}` : `Bun ${bun}`} has no node:sqlite, and cannot load fs-native-extensions. Upgrade it, or run Node.js`;
  return isBundled
    ? 'fs-native-extensions cannot find its binary, because it was bundled. Exclude it from the bundle and install it alongside: with esbuild ' +
        '--external:fs-native-extensions, with other bundlers as "external" (docs/install.md)'
    : `fs-native-extensions has no binary for ${process.platform}-${process.arch} with this C library, and Node ${process.versions.node} has ` +
        "no SQLite. Run a build of Node.js with node:sqlite, or an image with glibc (Debian's, not Alpine's)";
};

/**
 * Locks the file, creating it if needed. Returns undefined if the lock is already held, by another process or by this one. `onLost` is called
 * if the lock is lost before it is released.
 *
 * Without the addon, a helper process holds the lock using the runtime's built-in SQLite. That lock also excludes processes that use the
 * addon, but it cannot lock additional files.
 */
export const lockFile = async (path: string, onLost: (error: StorageError) => void): Promise<FileLock | undefined> => {
  const locks = await loadNativeLocks();
  if (locks) return lockNatively(locks, path);
  const sqlite = process.getBuiltinModule('node:sqlite') as Sqlite | undefined;
  if (sqlite === undefined) throw new StorageError('NO_LOCK', `${path} cannot be locked: ${whyNoAddon()}`);
  await checkWritable(path);
  const helperLock = process.platform === 'win32' ? 'impossible' : await lockByKeeper(path, onLost);
  return helperLock === 'impossible' ? lockWithSqlite(sqlite, path) : helperLock;
};
