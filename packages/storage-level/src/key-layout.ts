import { crc32 } from 'node:zlib';
import type { ClassicLevel } from 'classic-level';

/**
 * The LevelDB database. Keys are strings, so that LevelDB's key order is the replay order and its tools show readable contents:
 *
 * | key                    | value                                                                                   |
 * | ---------------------- | --------------------------------------------------------------------------------------- |
 * | `identity`             | JSON: format, cluster, node, generation                                                 |
 * | `position`             | JSON: the position after the last record; written with every batch                      |
 * | `record/ROLE/POSITION` | the number of records that the role appended before this one (6 bytes), then the record |
 * | `checkpoint/ROLE`      | JSON: the active checkpoint's number, chunk count and coverage; writing it activates it |
 * | `piece/NUMBER/INDEX`   | one chunk of a checkpoint                                                               |
 *
 * Roles are percent-encoded, so that they contain no slash. Numbers have 16 digits. Each value is preceded by a CRC-32 of key and value.
 */
export type Database = ClassicLevel<string, Uint8Array>;

/**
 * Options for every write that must be durable. A later synced write does not make an earlier unsynced one durable, because LevelDB may
 * have switched logs in between, and syncs only the new log.
 */
export const DURABLE = { sync: true } as const;

export interface Put {
  readonly type: 'put';
  readonly key: string;
  readonly value: Uint8Array;
}

export const put = (key: string, value: Uint8Array): Put => ({ type: 'put', key, value });

/** The current version of the on-disk format. Version 1 lacks the separate file that records how far the log was acknowledged. */
export const FORMAT = 2;
export const IDENTITY = 'identity';
export const POSITION = 'position';

/** The metadata of the newest checkpoint of a role (such as an acceptor). Writing it makes that checkpoint the one that recovery uses. */
export interface CheckpointHead {
  /** The checkpoint's unique number, which is part of its chunks' keys (`piece/NUMBER/INDEX`). */
  readonly number: number;
  readonly pieces: number;
  /** A log position. The checkpoint replaces all earlier records of its role (such as an acceptor). */
  readonly covers: number;
  /** Number of records that the checkpoint replaces, counted from the role's very first record. */
  readonly records: number;
}

const digits = (number: number): string => String(number).padStart(16, '0');

export const recordKey = (role: string, position: number): string => `record/${encodeURIComponent(role)}/${digits(position)}`;
export const headKey = (role: string): string => `checkpoint/${encodeURIComponent(role)}`;
export const chunkKey = (number: number, index: number): string => `piece/${digits(number)}/${digits(index)}`;

export interface Range {
  readonly gte: string;
  readonly lt: string;
}

/** Returns the range of all keys that start with `prefix` and a slash. The character after a slash in ASCII is `0`. */
export const prefixRange = (prefix: string): Range => ({ gte: `${prefix}/`, lt: `${prefix}0` });

export const allChunks = (number: number): Range => prefixRange(`piece/${digits(number)}`);
export const recordsBelow = (role: string, covers: number): Range => ({ gte: recordKey(role, 0), lt: recordKey(role, covers) });
export const recordsFrom = (role: string, covers: number): Range => ({
  ...prefixRange(`record/${encodeURIComponent(role)}`),
  gte: recordKey(role, covers),
});

export const roleOf = (key: string): string => decodeURIComponent(key.split('/')[1] as string);
/** Parses the number in a key's slash-separated component `part`, by default the last one. */
export const numberOf = (key: string, part = 2): number => Number(key.split('/')[part]);

const CHECKSUM_BYTES = 4;
const COUNT_BYTES = 6;

const checksum = (key: string, value: Uint8Array): number => crc32(value, crc32(key));

/** Fills in the checksum of a LevelDB value. `bytes` holds four bytes for the checksum, then the value; `key` is checksummed too. */
const sealed = (key: string, bytes: Buffer): Uint8Array => {
  bytes.writeUInt32BE(checksum(key, bytes.subarray(CHECKSUM_BYTES)));
  return bytes;
};

/** Prefixes a value with a checksum of its key and contents. */
export const seal = (key: string, value: Uint8Array): Uint8Array => {
  const bytes = Buffer.allocUnsafe(CHECKSUM_BYTES + value.length);
  bytes.set(value, CHECKSUM_BYTES);
  return sealed(key, bytes);
};

/** Verifies the checksum and returns the value, or undefined if it is not the value that was written under `key`. */
export const unseal = (key: string, bytes: Uint8Array | undefined): Uint8Array | undefined => {
  if (bytes === undefined || bytes.length < CHECKSUM_BYTES) return undefined;
  const value = bytes.subarray(CHECKSUM_BYTES);
  return Buffer.from(bytes.buffer, bytes.byteOffset).readUInt32BE() === checksum(key, value) ? value : undefined;
};

export const sealJson = (key: string, value: unknown): Uint8Array => seal(key, Buffer.from(JSON.stringify(value)));

export const unsealJson = <T>(key: string, bytes: Uint8Array | undefined): T | undefined => {
  const value = unseal(key, bytes);
  return value && (JSON.parse(Buffer.from(value).toString()) as T);
};

/** Encodes a record with its checksum. `count` is the number of records that the role appended before it. */
export const sealRecord = (key: string, count: number, record: Uint8Array): Uint8Array => {
  const bytes = Buffer.allocUnsafe(CHECKSUM_BYTES + COUNT_BYTES + record.length);
  bytes.writeUIntBE(count, CHECKSUM_BYTES, COUNT_BYTES);
  bytes.set(record, CHECKSUM_BYTES + COUNT_BYTES);
  return sealed(key, bytes);
};

export const unsealRecord = (key: string, bytes: Uint8Array): { count: number; record: Uint8Array } | undefined => {
  const value = unseal(key, bytes);
  if (value === undefined || value.length < COUNT_BYTES) return undefined;
  const count = Buffer.from(value.buffer, value.byteOffset).readUIntBE(0, COUNT_BYTES);
  return { count, record: value.subarray(COUNT_BYTES) };
};
