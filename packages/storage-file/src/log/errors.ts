import { StorageError } from '@synod/core';
import type { StorageIdentity } from '@synod/core/storage';
import { asyncScheduler, from, type Observable, type ObservableInput, type SchedulerLike, throwError, timeout } from 'rxjs';
import { adviceOn, STAYS_OUT } from './error-advice.js';
import { isDiskFull } from './resource-errors.js';

/** Formats a file's path for messages. `label` names its directory. */
export const pathOf = (label: string, name: string): string => `${label}/${name}`;

// The advice in errors about lost data. It rules out an older copy, which would lack Paxos promises: that is worse than a node that is
// down.
export const DATA_LOSS_ADVICE = `this node must not run on the remaining data. Restore the disk as it was last written (an older copy will not do); ${STAYS_OUT}`;

export const corruptLogError = (label: string, name: string, offset: number, what: string): StorageError =>
  new StorageError(
    'DAMAGED_LOG',
    `${pathOf(label, name)} is damaged at byte ${offset}: ${what}. Acknowledged records are lost, so ${DATA_LOSS_ADVICE}`,
  );

/** Creates the error for a missing file. `code` identifies the kind of data that was lost with it. */
export const missingFileError = (label: string, name: string, code: 'DAMAGED_LOG' | 'DAMAGED_CHECKPOINT'): StorageError =>
  new StorageError(
    code,
    `${pathOf(label, name)} is missing, and it held acknowledged records. If this directory was copied while the node was running, copy it again: ` +
      `with the node stopped, or from a snapshot of the whole volume. Otherwise ${DATA_LOSS_ADVICE}`,
  );

export const corruptCheckpointError = (label: string, name: string, offset: number): StorageError =>
  new StorageError(
    'DAMAGED_CHECKPOINT',
    `${pathOf(label, name)} is damaged at byte ${offset}: it was acknowledged, and the records that it replaced are deleted, so ${DATA_LOSS_ADVICE}`,
  );

// Creates the error for a corrupt identity file. That file is written once, so a copy of any age can restore it.
export const corruptIdentityError = (label: string, what: string): StorageError =>
  new StorageError(
    'DAMAGED_IDENTITY',
    `${what}, so the owner of the data in ${label} is unknown. Restore that file from a copy of any age; ${STAYS_OUT}`,
  );

/** Creates the error for a directory that holds the files of another storage implementation. */
export const otherStorageError = (label: string, name: string, writer: string): StorageError =>
  new StorageError(
    'FOREIGN_STORAGE',
    `${label} holds ${name}, which ${writer} wrote: a different storage would ignore that data. Keep using that ` +
      'storage. To switch, start this node with an empty directory and replace it, one node at a time: members.change({ replace: [its name] }) (docs/change-a-deployment.md). Do that only if the other nodes are a working majority; otherwise back up and restore',
  );

export const unknownFormatError = (label: string, format: number | string | undefined, newest: number): StorageError =>
  new StorageError(
    'UNKNOWN_FORMAT',
    `${label} is in storage format ${format}, and this version of Synod reads formats up to ${newest}; run the version that wrote it, or a later one`,
  );

type Owner = Pick<StorageIdentity, 'cluster' | 'node'>;

/** Throws `FOREIGN_STORAGE` unless the data belongs to the node that opens it. */
export const checkOwner = (label: string, found: Owner, { cluster, node }: Owner): void => {
  if (found.cluster === cluster && found.node === node) return;
  throw new StorageError(
    'FOREIGN_STORAGE',
    `${label} holds the data of node "${found.node}" of cluster "${found.cluster}", but was opened by node "${node}" of cluster "${cluster}". ` +
      `If the configuration is wrong, use that of "${found.node}" of "${found.cluster}". If the directory is wrong, use that of "${node}" of "${cluster}", or an empty one if that node is new`,
  );
};

export const notOpenError = (): StorageError =>
  new StorageError('STORAGE_NOT_OPEN', 'the storage is not open; wait for open to complete first');

export const batchTooLargeError = (bytes: number, maxBytes: number): StorageError =>
  new StorageError('BATCH_TOO_LARGE', `a batch of ${bytes} bytes exceeds the limit of ${maxBytes} per write. Persist less in one turn`);

export const invalidCheckpointError = (role: string, covers: number, position: number): StorageError =>
  new StorageError(
    'INVALID_CHECKPOINT',
    `the checkpoint of ${role} covers all records below ${covers}, but the log ends at ${position}. A checkpoint may cover only durable records`,
  );

/** Wraps a disk error in a `StorageError` that explains its consequence and the remedy. `code` is that of the operating system. */
export const storageFailed = (label: string, cause: Error, code = (cause as { code?: unknown }).code): StorageError => {
  const failed = `the storage in ${label} failed: ${cause.message}; it acknowledges no further writes.`;
  return isDiskFull({ code })
    ? new StorageError('NO_SPACE', `${failed} Free up space, then start the node again: all acknowledged writes are kept`, { cause })
    : new StorageError('STORAGE_FAILED', `${failed} ${adviceOn(code)}`, { cause });
};

/** Max time in ms that `close` waits for an unresponsive disk. */
const CLOSE_TIMEOUT_MS = 4_000;

/** Fails a `close` that takes too long. The lock is then kept, because pending operations may still write. */
export const withCloseTimeout = (
  closed: ObservableInput<void>,
  subject: string,
  scheduler: SchedulerLike = asyncScheduler,
): Observable<void> => {
  const message =
    `${subject} cannot be closed: the disk has not responded for ${CLOSE_TIMEOUT_MS / 1000} s. All acknowledged writes are kept. The ` +
    'directory stays locked until this process exits, and process.exit() would block until the disk responds. End the process with SIGKILL';
  return from(closed).pipe(
    timeout({ first: CLOSE_TIMEOUT_MS, scheduler, with: () => throwError(() => new StorageError('DISK_HANGS', message)) }),
  );
};
