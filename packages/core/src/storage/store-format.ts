import { StorageError } from '../errors.js';
import { REPLACEMENT_ADVICE } from './replacement-advice.js';
import type { LogRecord } from './storage.js';
import type { StoredRecord } from './storage-driver.js';

/** A checkpoint that a driver has loaded. */
export interface LoadedCheckpoint {
  readonly role: string;
  readonly covers: number;
  readonly chunks: readonly Uint8Array[];
}

/** The encoding of the records and chunks that a driver stores. A store keeps the format of its first write. */
export interface StoreFormat {
  /** The bytes that `encodeRecord` adds. */
  readonly headerBytes: number;
  encodeRecord(position: number, record: LogRecord): Uint8Array;
  encodeChunks(role: string, covers: number, chunks: Iterable<Uint8Array>): Iterable<Uint8Array>;
  /** Returns the record as it was appended. Throws `StorageError`, whose message calls the store `label`. */
  decodeRecord(record: StoredRecord, label: string): StoredRecord;
  /** Returns the checkpoint as it was written. Throws `StorageError`, whose message calls the store `label`. */
  decodeCheckpoint(checkpoint: LoadedCheckpoint, label: string): LoadedCheckpoint;
}

/** The format of stores that 0.10 has written to: the bytes as they are. */
export const PLAIN_FORMAT: StoreFormat = {
  headerBytes: 0,
  encodeRecord: (_, { bytes }) => bytes,
  encodeChunks: (_, __, chunks) => chunks,
  decodeRecord: (record) => record,
  decodeCheckpoint: (checkpoint) => checkpoint,
};

/** The key of the member of a `StorageIdentity` through which the conformance suite detects a driver, even behind a wrapper. */
export const SKIPS_CHECKSUMS = Symbol.for('@synod/core/skips-checksums');

export interface FormatChoice {
  /** Called if a driver's store is empty. Returns true to give it `PLAIN_FORMAT`. */
  readonly [SKIPS_CHECKSUMS]?: () => boolean;
}

export const checkedBytes = (bytes: Uint8Array): Uint8Array => {
  if (!ArrayBuffer.isView(bytes)) throw badLoadResult(`bytes of type ${typeof bytes}. Return a Uint8Array or a Buffer`);
  return bytes;
};

export const badLoadResult = (problem: string): StorageError =>
  new StorageError('STORAGE_FAILED', `the storage driver's load returned ${problem}`);

export const damagedStore = (label: string, problem: string): StorageError =>
  new StorageError('DAMAGED_LOG', `${label} has ${problem}. Restore it to exactly its last state. ${REPLACEMENT_ADVICE}`);
