import { chmod, stat } from 'node:fs/promises';
import { errorFrom, StorageError } from '@synod/core';

const GROUP_AND_OTHERS = 0o077;
const OTHERS_MAY_ENTER = 0o001;
/** Marks a directory that users share, such as `/tmp`. */
const STICKY = 0o1000;

/**
 * Denies other users access to `directory`, and so to all files below it, including those that LevelDB or SQLite create with their own
 * modes. Rejects with `StorageError` if it cannot, and every user may enter. Windows has no such modes.
 */
export const makePrivate = async (directory: string): Promise<void> => {
  const { mode } = await stat(directory);
  if (process.platform === 'win32' || (mode & GROUP_AND_OTHERS) === 0) return;
  try {
    if (mode & STICKY) throw new Error('it is a shared directory');
    await chmod(directory, mode & ~GROUP_AND_OTHERS);
  } catch (cause) {
    // The owner of a volume may have opened it to this user's group on purpose.
    if ((mode & OTHERS_MAY_ENTER) === 0) return;
    throw new StorageError(
      'STORAGE_FAILED',
      `every user of this machine can read ${directory}, and the node cannot change that: ${errorFrom(cause).message}. Use a subdirectory of it, or as its owner run: chmod o-rwx ${directory}`,
      { cause },
    );
  }
};
