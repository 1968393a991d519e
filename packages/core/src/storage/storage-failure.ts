import { messageOf, StorageError, SynodError } from '../errors.js';

/** Converts the error of a disk or database to `StorageError` (`STORAGE_FAILED`), unless it already has a code of Synod. */
export const storageFailure = (cause: unknown): Error =>
  cause instanceof SynodError ? cause : new StorageError('STORAGE_FAILED', `the storage failed: ${messageOf(cause)}`, { cause });
