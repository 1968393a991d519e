import { requireFrom } from '@synod/core/transport';

/** The subset of `fs-native-extensions` that is used here. On Linux, its locks belong to the open file description. */
interface NativeLocks {
  tryLock(fd: number, offset: number, length: number, options: { readonly shared: boolean }): boolean;
  unlock(fd: number, offset: number, length: number): void;
}

/**
 * The byte ranges that an open connection locks: SHARED in the database file, and DMS in the WAL index.
 * (https://www.sqlite.org/walformat.html)
 */
const DATABASE_RANGE = [0x4000_0002, 510] as const;
const INDEX_RANGE = [128, 1] as const;

const loadNativeLocks = (): NativeLocks | undefined => {
  // On other platforms the addon locks whole files, which would block SQLite itself. Bun and Deno crash in the addon.
  if (process.platform !== 'linux' || 'bun' in process.versions || 'deno' in process.versions) return undefined;
  try {
    return requireFrom(import.meta.url)('fs-native-extensions') as NativeLocks;
  } catch {
    return undefined;
  }
};

/**
 * Duplicates the file locks by which SQLite marks a database as open, and returns a function that releases them.
 *
 * POSIX drops SQLite's own locks when any code in the process closes a descriptor of the file. Another connection then assumes that it is
 * the only one, and deletes the WAL or truncates its index. The duplicate locks survive such a close. Where they are not available,
 * `DatabaseFileHandles.checkLinked` detects the deleted WAL.
 */
export const holdOpenLocks = (database: number, index: number): (() => void) => {
  const locks = loadNativeLocks();
  const held = (
    [
      [database, ...DATABASE_RANGE],
      [index, ...INDEX_RANGE],
    ] as const
  ).filter(([fd, offset, length]) => {
    try {
      return locks?.tryLock(fd, offset, length, { shared: true }) === true;
    } catch {
      // The file system does not support these locks.
      return false;
    }
  });
  return () => {
    for (const [fd, offset, length] of held.splice(0)) locks?.unlock(fd, offset, length);
  };
};
