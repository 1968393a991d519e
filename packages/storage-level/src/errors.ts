import { errorFrom, StorageError, SynodError } from '@synod/core';
import { DATA_LOSS_ADVICE, STAYS_OUT, storageFailed } from '@synod/storage-file/internal';

export const corruptLogError = (directory: string, what: string, cause?: Error): StorageError =>
  new StorageError(
    'DAMAGED_LOG',
    `the database in ${directory} is damaged: ${what}. Acknowledged records are lost, so ${DATA_LOSS_ADVICE}`,
    { cause },
  );

export const corruptCheckpointError = (directory: string, key: string): StorageError =>
  new StorageError(
    'DAMAGED_CHECKPOINT',
    `the database in ${directory} is damaged at ${key}: it was acknowledged, and the records that it replaced are deleted, so ${DATA_LOSS_ADVICE}`,
  );

export const corruptIdentityError = (directory: string, what: string): StorageError =>
  new StorageError(
    'DAMAGED_IDENTITY',
    `${what}, so the owner of the data in ${directory} is unknown. Restore the disk as it was last written; ${STAYS_OUT}`,
  );

export const lockedError = (directory: string): StorageError =>
  new StorageError(
    'STORAGE_LOCKED',
    `${directory} is in use by another storage, in this process or in another, running or suspended. Stop it, or give this node a ` +
      'directory of its own',
  );

/** Maps messages to OS error codes, because LevelDB reports OS errors only as text. */
const OS_ERROR_PATTERNS: readonly (readonly [code: string, words: RegExp])[] = [
  ['ENOSPC', /No space left on device|Disk quota exceeded/],
  ['EACCES', /Permission denied/],
  ['EROFS', /Read-only file system/],
  ['EMFILE', /Too many open files/],
  ['EIO', /Input\/output error/],
];

const codeOf = ({ code, message }: Error & { code?: unknown }): unknown =>
  OS_ERROR_PATTERNS.find(([, words]) => words.test(message))?.[0] ?? code;

/** Returns the innermost cause of an error, because abstract-level wraps LevelDB's error when an open fails. */
const root = (error: Error): Error & { code?: unknown } => {
  const cause = errorFrom(error.cause);
  return cause === error.cause ? root(cause) : error;
};

/** Converts a thrown value to an error that explains its consequence for the storage, and the remedy. */
export const toStorageError = (directory: string, thrown: unknown): Error => {
  if (thrown instanceof SynodError) return thrown;
  const cause = root(errorFrom(thrown));
  if (cause.code === 'LEVEL_LOCKED') return lockedError(directory);
  if (cause.code === 'LEVEL_CORRUPTION') return corruptLogError(directory, `LevelDB says "${cause.message}"`, cause);
  return storageFailed(directory, cause, codeOf(cause));
};
