import { errorFrom, StorageError, SynodError } from '@synod/core';
import { adviceOn, STAYS_OUT } from '@synod/storage-file/internal';

// The advice in errors about lost data. It rules out an older copy, which would lack Paxos promises: that is worse than a node that is
// down.
const DATA_LOSS_ADVICE = `this node must not run on the remaining data. Restore the disk as it was last written (an older copy will not do); ${STAYS_OUT}`;

export const corruptLogError = (directory: string, what: string, cause?: Error): StorageError =>
  new StorageError(
    'DAMAGED_LOG',
    `the database in ${directory} is damaged: ${what}. Acknowledged records are lost, so ${DATA_LOSS_ADVICE}`,
    {
      cause,
    },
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

/** Creates the error for a directory that holds the files of `@synod/storage-file`. */
export const otherStorageError = (directory: string, name: string): StorageError =>
  new StorageError(
    'FOREIGN_STORAGE',
    `${directory} holds ${name}, which @synod/storage-file wrote: a different storage would ignore that data. Keep using ` +
      'that storage. To switch, start this node with an empty directory and replace it, one node at a time: members.change({ replace: [its name] }) (docs/change-a-deployment.md). Do that only if the other nodes are a working majority; otherwise back up and restore',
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
export const storageFailed = (directory: string, thrown: unknown): Error => {
  if (thrown instanceof SynodError) return thrown;
  const cause = root(errorFrom(thrown));
  if (cause.code === 'LEVEL_LOCKED') return lockedError(directory);
  if (cause.code === 'LEVEL_CORRUPTION') return corruptLogError(directory, `LevelDB says "${cause.message}"`, cause);
  const failed = `the storage in ${directory} failed: ${cause.message}; it acknowledges no further writes.`;
  const code = codeOf(cause);
  return code === 'ENOSPC'
    ? new StorageError('NO_SPACE', `${failed} Free up space, then start the node again: all acknowledged writes are kept`, { cause })
    : new StorageError('STORAGE_FAILED', `${failed} ${adviceOn(code)}`, { cause });
};

/** Max time in ms that `close` waits for an unresponsive disk. */
export const CLOSE_TIMEOUT_MS = 4_000;

/** Creates the error for a `close` that timed out. The lock is kept, because pending operations may still write. */
export const closeTimeoutError = (directory: string): StorageError =>
  new StorageError(
    'DISK_HANGS',
    `the database in ${directory} cannot be closed: the disk has not responded for ${CLOSE_TIMEOUT_MS / 1000} s. All acknowledged writes are ` +
      'kept. The directory stays locked until this process exits, and process.exit() would block until the disk responds. End the process with SIGKILL',
  );
