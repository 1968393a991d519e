/** The fields from which commands and packets are built in version 2 of the store. */
import { Buffer } from 'node:buffer';
import type { Codec } from '@synod/core';
import { ByteReader, ByteWriter, fields, MalformedError } from '@synod/core/consensus';
import { versionOf } from './format.js';
import type { TaskFence, VersionToken } from './store/commands.js';

type Field<T> = fields.Field<T>;

/** The forms of a string. UTF-8 cannot hold a lone surrogate, so a string that has one is escaped as JSON. */
const [LATIN1, UTF8, ESCAPED] = [0, 1, 2];
const TEXT_HEADER_BYTES = 5;
/** Max length of a string that a loop copies faster than a native call does. */
const MAX_LOOP_CHARACTERS = 48;

const BEYOND_LATIN1 = /[^\0-\xff]/;
const LONE_SURROGATE = /\p{Surrogate}/u;
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const formOf = (value: string): number => {
  if (!BEYOND_LATIN1.test(value)) return LATIN1;
  return LONE_SURROGATE.test(value) ? ESCAPED : UTF8;
};

const decodeUnicode = (form: number, bytes: Uint8Array): string => {
  try {
    const value: unknown = form === UTF8 ? strictUtf8.decode(bytes) : JSON.parse(strictUtf8.decode(bytes));
    if (form <= ESCAPED && typeof value === 'string') return value;
  } catch {}
  throw new MalformedError(`${bytes.length} bytes are not a string of form ${form}`);
};

/** Preserves any string, unlike `fields.text`. Most strings are copied as V8 holds them, with one byte for each character. */
export const text: Field<string> = {
  size(value) {
    const form = formOf(value);
    return TEXT_HEADER_BYTES + (form === LATIN1 ? value.length : Buffer.byteLength(form === UTF8 ? value : JSON.stringify(value)));
  },
  write(value, writer) {
    const form = formOf(value);
    writer.u8(form);
    if (form !== LATIN1) return writer.blob(Buffer.from(form === UTF8 ? value : JSON.stringify(value)));
    if (value.length > MAX_LOOP_CHARACTERS) return writer.blob(Buffer.from(value, 'latin1'));
    writer.u32(value.length);
    for (let i = 0; i < value.length; i++) writer.u8(value.charCodeAt(i));
  },
  read(reader) {
    const form = reader.u8();
    const bytes = reader.blob();
    return form === LATIN1 ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1') : decodeUnicode(form, bytes);
  },
};

export const number: Field<number> = { size: () => 8, write: (value, writer) => writer.f64(value), read: (reader) => reader.f64() };

/** A field that is either true or absent. */
export const mark: Field<true | undefined> = {
  size: () => 1,
  write: (value, writer) => writer.u8(value ? 1 : 0),
  read: (reader) => (reader.u8() === 0 ? undefined : true),
};

export const optionalText = fields.orNone(text);
export const optionalNumber = fields.orNone(number);
export const listOf = <T>(item: Field<T>): Field<T[]> => fields.list(item, 1) as Field<T[]>;
export const token = fields.structure<VersionToken>({ writer: fields.index, revision: fields.index });
export const fence = fields.structure<TaskFence>({ key: text, id: text, attempt: fields.index });

/**
 * Returns the field for a union. The kinds in `binary` are numbered from 1 in their order, so only append to them. Any other kind is rare
 * and holds no encoded value, so it is 0 followed by JSON.
 */
export const unionOf = <T extends { readonly kind: string }>(
  binary: { readonly [Kind in T['kind']]?: Field<Extract<T, { readonly kind: Kind }>> },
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
  const members = [json, ...(Object.values(binary) as Field<T>[])];
  return {
    size: (value) => 1 + (members[1 + kinds.indexOf(value.kind)] as Field<T>).size(value),
    write(value, writer) {
      const tag = 1 + kinds.indexOf(value.kind);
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

/**
 * Returns a codec that writes the digit 2, followed by `field`. It also reads version 1, through `version1`. Decoding throws
 * `MalformedError`, or `StorageError` (`NEWER_FORMAT`).
 */
export const version2Codec = <T>(field: Field<T>, version1: Codec<T>): Codec<T> => ({
  encode(value) {
    const writer = new ByteWriter(1 + field.size(value));
    writer.u8(VERSION_2_DIGIT);
    field.write(value, writer);
    return writer.bytes;
  },
  decode(bytes) {
    if (bytes.length > 0 && versionOf(bytes) === 1) return version1.decode(bytes);
    const reader = new ByteReader(bytes);
    reader.u8();
    const value = field.read(reader);
    reader.end();
    return value;
  },
});
