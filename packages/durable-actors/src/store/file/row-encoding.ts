import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { crc32 } from '@synod/core/internal';

/** A row of a table as the file stores it: its one large string, and its other fields. */
export type Row = readonly [text: string, ...fields: unknown[]];

/** Sorts before every character of a key part. */
export const SEPARATOR = ' ';
/** Sorts after every character of a key. */
export const KEY_END = '\x7f';

/** The rows that enclose those of the tables, whose keys start with a letter. */
export const [FIRST_KEY, LAST_KEY] = ['#version', '~end'];

/** LMDB allows keys of 1,978 bytes, and a key has up to two parts. */
const MAX_PART_CHARACTERS = 800;
const ESCAPED = /[^"-}]/g;
const MAX_DESCRIBED_CHARACTERS = 200;
const CHECKSUM_BYTES = 4;
const NEWLINE = 0x0a;
/** Replaces the newline before a text that is stored as JSON, because it has a lone surrogate. */
const TAB = 0x09;

const escapeCharacter = (character: string): string =>
  (character < '"' ? '!' : '~') + character.charCodeAt(0).toString(16).padStart(4, '0');

/** Converts a text to a part of a key. That preserves the order of texts, unless they have hundreds of characters in common. */
export const textKey = (text: string): string => {
  const key = text.replace(ESCAPED, escapeCharacter);
  if (key.length <= MAX_PART_CHARACTERS) return key;
  return key.slice(0, MAX_PART_CHARACTERS) + createHash('sha256').update(key).digest('base64url');
};

/** Matches the actor's id in the keys of its state, its histories and its timers. */
const ACTOR_IN_KEY = /^(?:[ah]\d{4}|t)([!-~]+)/;

export const describeKey = (key: string): string => {
  const unescapeCharacter = (_: string, code: string): string => String.fromCharCode(Number.parseInt(code, 16));
  const actor = ACTOR_IN_KEY.exec(key)?.[1]?.replace(/[!~]([\da-f]{4})/g, unescapeCharacter);
  if (actor !== undefined) return `a record of the actor ${JSON.stringify(actor.slice(0, MAX_DESCRIBED_CHARACTERS))}`;
  const kind = { e: 'an entry of a history', d: 'an entry of the index of timers' }[key.charAt(0)] ?? 'a record';
  return `${kind} (key ${JSON.stringify(key.slice(0, MAX_DESCRIBED_CHARACTERS))})`;
};

const numberBytes = Buffer.alloc(8);

/** Converts a number that is not negative to a part of a key, preserving the order. */
export const numberKey = (number: number): string => {
  numberBytes.writeDoubleBE(number);
  return numberBytes.toString('hex');
};

/** Covers the key too, so that a damaged key is detected. */
const checksumOf = (key: string, bytes: Uint8Array): number => crc32(bytes, crc32(Buffer.from(key, 'latin1')), CHECKSUM_BYTES);

/** Returns a checksum, the fields as JSON, and the text, which is not escaped. */
export const encodeRow = (key: string, [text, ...fields]: Row): Uint8Array => {
  const isWellFormed = (text as string & { isWellFormed(): boolean }).isWellFormed();
  const [head, body] = [JSON.stringify(fields), isWellFormed ? text : JSON.stringify(text)];
  const bytes = Buffer.allocUnsafe(CHECKSUM_BYTES + Buffer.byteLength(head) + 1 + Buffer.byteLength(body));
  const end = CHECKSUM_BYTES + bytes.write(head, CHECKSUM_BYTES);
  bytes[end] = isWellFormed ? NEWLINE : TAB;
  bytes.write(body, end + 1);
  bytes.writeUInt32LE(checksumOf(key, bytes));
  return bytes;
};

const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** LMDB can decode a damaged key as another type. */
export const isIntact = (key: string, bytes: Uint8Array): boolean =>
  typeof key === 'string' && bytes.length > CHECKSUM_BYTES && bufferOf(bytes).readUInt32LE() === checksumOf(key, bytes);

export const decodeRow = (value: Uint8Array): Row => {
  const bytes = bufferOf(value);
  let end = CHECKSUM_BYTES;
  while (bytes[end] !== NEWLINE && bytes[end] !== TAB) end++;
  const body = bytes.toString('utf8', end + 1);
  return [bytes[end] === TAB ? JSON.parse(body) : body, ...JSON.parse(bytes.toString('utf8', CHECKSUM_BYTES, end))];
};
