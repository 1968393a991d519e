/** The fields from which commands and packets are built in version 2 of the store. */
import { Buffer } from 'node:buffer';
import type { Codec } from '@synod/core';
import { ByteReader, ByteWriter, fields, MalformedError } from '@synod/core/consensus';
import { versionOf } from '../encoding/format.js';
import type { TaskFence, VersionToken } from './commands.js';

type Field<T> = fields.Field<T>;

/**
 * The first byte of a string is its length, if it is short and in Latin-1. Otherwise it is one of these forms, and a blob follows. UTF-8
 * cannot hold a lone surrogate, so a string that has one is escaped as JSON.
 */
const [LATIN1, UTF8, ESCAPED] = [0xfd, 0xfe, 0xff];
const BLOB_HEADER_BYTES = 4;
/** Max length of a string that a loop copies faster than a native call does. */
const MAX_SHORT_CHARACTERS = 48;

const BEYOND_LATIN1 = /[^\0-\xff]/;
const LONE_SURROGATE = /\p{Surrogate}/u;
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** For each length of a short string, an array for its character codes. */
const codesByLength = Array.from({ length: MAX_SHORT_CHARACTERS + 1 }, (_, length) => new Array<number>(length).fill(0));

const isShortLatin1 = (value: string): boolean => {
  if (value.length > MAX_SHORT_CHARACTERS) return false;
  for (let i = 0; i < value.length; i++) if (value.charCodeAt(i) > 0xff) return false;
  return true;
};

const formOf = (value: string): number => {
  if (!BEYOND_LATIN1.test(value)) return LATIN1;
  return LONE_SURROGATE.test(value) ? ESCAPED : UTF8;
};

const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

const decodeBlob = (form: number, bytes: Uint8Array): string => {
  if (form === LATIN1) return bufferOf(bytes).toString('latin1');
  try {
    const value: unknown = form === UTF8 ? strictUtf8.decode(bytes) : JSON.parse(strictUtf8.decode(bytes));
    if (form >= UTF8 && typeof value === 'string') return value;
  } catch {}
  throw new MalformedError(`${bytes.length} bytes are not a string of form ${form}`);
};

/** Preserves any string, unlike `fields.text`. Most strings are copied as V8 holds them, with one byte for each character. */
export const text: Field<string> = {
  size(value) {
    if (isShortLatin1(value)) return 1 + value.length;
    const form = formOf(value);
    return 1 + BLOB_HEADER_BYTES + (form === LATIN1 ? value.length : Buffer.byteLength(form === UTF8 ? value : JSON.stringify(value)));
  },
  write(value, writer) {
    if (isShortLatin1(value)) return writer.ascii(value);
    const form = formOf(value);
    writer.u8(form);
    // The string is encoded where its blob will be, because a temporary buffer makes V8 collect the heap sooner.
    const room = bufferOf(writer.bytes.subarray(writer.length + BLOB_HEADER_BYTES));
    writer.blob(room.subarray(0, room.write(form === ESCAPED ? JSON.stringify(value) : value, form === LATIN1 ? 'latin1' : 'utf8')));
  },
  read(reader) {
    const first = reader.u8();
    if (first > MAX_SHORT_CHARACTERS) return decodeBlob(first, reader.blob());
    const codes = codesByLength[first] as number[];
    reader.readInto(codes);
    return String.fromCharCode.apply(undefined, codes);
  },
};

export const number: Field<number> = { size: () => 8, write: (value, writer) => writer.f64(value), read: (reader) => reader.f64() };

export const optionalText = fields.orNone(text);
export const optionalNumber = fields.orNone(number);
export const listOf = <T>(item: Field<T>): Field<T[]> => fields.list(item, 1) as Field<T[]>;
export const token: Field<VersionToken> = {
  size: () => 16,
  write({ writer: id, revision }, writer) {
    writer.f64(id);
    writer.f64(revision);
  },
  read: (reader) => ({ writer: reader.index(), revision: reader.index() }),
};
export const fence = fields.structure<TaskFence>({ key: text, id: text, attempt: fields.index });

/**
 * Returns the field for a union. The kinds in `binary` are numbered from 1 in their order, so only append to them. Any other kind is rare
 * and holds no encoded value, so it is 0 followed by JSON.
 */
export const unionOf = <T extends { readonly kind: string }>(
  binary: { readonly [Kind in T['kind']]?: Field<Extract<T, { readonly kind: Kind }>> },
  needsJson?: (value: T) => boolean,
): Field<T> => {
  const json: Field<T> = {
    size: (value) => text.size(JSON.stringify(value)),
    write: (value, writer) => text.write(JSON.stringify(value), writer),
    read(reader) {
      const encoded = text.read(reader);
      try {
        const value = JSON.parse(encoded) as T;
        if (typeof value.kind === 'string') return value;
      } catch {}
      throw new MalformedError('a record is not a JSON object with a kind');
    },
  };
  const kinds = Object.keys(binary);
  const tagOf = (value: T): number => (needsJson?.(value) ? 0 : 1 + kinds.indexOf(value.kind));
  const members = [json, ...(Object.values(binary) as Field<T>[])];
  return {
    size: (value) => 1 + (members[tagOf(value)] as Field<T>).size(value),
    write(value, writer) {
      const tag = tagOf(value);
      writer.u8(tag);
      (members[tag] as Field<T>).write(value, writer);
    },
    read(reader) {
      const tag = reader.u8();
      const member = members[tag];
      if (member === undefined) throw new MalformedError(`a record has the unknown kind ${tag}`);
      return member.read(reader);
    },
  };
};

const VERSION_2_DIGIT = '2'.charCodeAt(0);

/** Returns a codec that writes the digit 2, followed by `field`. Decoding throws `MalformedError`, or `StorageError` (`NEWER_FORMAT`). */
export const version2Codec = <T>(field: Field<T>): Codec<T> => ({
  encode(value) {
    const writer = new ByteWriter(1 + field.size(value));
    writer.u8(VERSION_2_DIGIT);
    field.write(value, writer);
    return writer.bytes;
  },
  decode(bytes) {
    if (bytes.length > 0 && versionOf(bytes) === 1) throw new MalformedError('a record has version 1, where bytes are required');
    const reader = new ByteReader(bytes);
    reader.u8();
    const value = field.read(reader);
    reader.end();
    return value;
  },
});
