import type { Message } from '../actor/envelope.js';
import { type ByteReader, type ByteWriter, MalformedError, sizeOfAscii, sizeOfBlob } from './byte-reader-writer.js';
import { checkedFields, checkedIfPresent, checkedItems, expecting } from './field-check.js';
import type { MessageCodec } from './message-codec.js';

/** Binary codec for one field of a message. */
export interface Field<T> {
  size(value: T): number;
  write(value: T, writer: ByteWriter): void;
  /** Decodes the field. Throws `MalformedError` on invalid input. */
  read(reader: ByteReader): T;
  /** @internal Describes the encoding, so that `PluginCodec` can detect a changed message. It is part of the wire format. */
  readonly layout?: string;
}

const layoutOf = ({ layout = 'custom' }: { readonly layout?: string }): string => layout;

const layoutOfFields = (names: readonly string[], codecs: readonly Field<unknown>[]): string =>
  codecs.map((codec, i) => `${names[i]}:${layoutOf(codec)};`).join('');

const isIntegerUpTo = (value: unknown, max: number): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max;

/** Field codec for an integer from 0 to 2^53 - 1, such as a slot, a round or a count. */
export const index: Field<number> = {
  size: () => 8,
  write: (value, writer) => writer.f64(value),
  read: (reader) => reader.index(),
  layout: 'index',
  ...expecting('an integer from 0 to 2^53 - 1', (value) => isIntegerUpTo(value, Number.MAX_SAFE_INTEGER)),
};

/** Field codec for an integer from 0 to 2^32 - 1. */
export const u32: Field<number> = {
  size: () => 4,
  write: (value, writer) => writer.u32(value),
  read: (reader) => reader.u32(),
  layout: 'u32',
  ...expecting('an integer from 0 to 2^32 - 1', (value) => isIntegerUpTo(value, 0xffff_ffff)),
};

/** Field codec for any finite number, such as a time or a fraction. */
export const f64: Field<number> = {
  size: () => 8,
  write: (value, writer) => writer.f64(value),
  read(reader) {
    const value = reader.f64();
    if (!Number.isFinite(value)) throw new MalformedError(`expected a finite number, found ${value}`);
    return value;
  },
  layout: 'f64',
  ...expecting('a finite number', Number.isFinite),
};

/** Field codec for a boolean, in one byte. */
export const flag: Field<boolean> = {
  size: () => 1,
  write: (value, writer) => writer.u8(value ? 1 : 0),
  read: (reader) => reader.u8() !== 0,
  layout: 'flag',
  ...expecting('a boolean', (value) => typeof value === 'boolean'),
};

/** Field codec for a string of up to 255 ASCII characters, such as a node name or a data directory's id. */
export const ascii: Field<string> = {
  size: sizeOfAscii,
  write: (value, writer) => writer.ascii(value),
  read: (reader) => reader.ascii(),
  layout: 'ascii',
  // The other characters of Latin-1 arrive intact too.
  ...expecting('up to 255 ASCII characters', (value) => typeof value === 'string' && value.length < 256 && !/[\u0100-\uffff]/.test(value)),
};

/** Field codec for a length-prefixed byte array. */
export const blob: Field<Uint8Array> = {
  size: sizeOfBlob,
  write: (value, writer) => writer.blob(value),
  read: (reader) => reader.blob(),
  layout: 'blob',
  // Unlike `instanceof`, the tag also matches an array from another realm, as under Jest.
  ...expecting('a Uint8Array', (value) => (value as Uint8Array | undefined)?.[Symbol.toStringTag] === 'Uint8Array'),
};

const utf8 = new TextEncoder();
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Field codec for any string, as a UTF-8 blob. */
export const text: Field<string> = {
  size: (value) => sizeOfBlob(utf8.encode(value)),
  write: (value, writer) => writer.blob(utf8.encode(value)),
  read(reader) {
    const bytes = reader.blob();
    try {
      return strictUtf8.decode(bytes);
    } catch {
      throw new MalformedError('a string is not valid UTF-8');
    }
  },
  layout: 'text',
  ...expecting('a well-formed string', (value) => typeof value === 'string' && !/\p{Surrogate}/u.test(value)),
};

/** Returns a one-byte codec for an enum of strings. Their order is the wire format, so only append to the list. */
export const oneOf = <T extends string>(...members: readonly T[]): Field<T> => ({
  size: () => 1,
  write: (value, writer) => writer.u8(members.indexOf(value)),
  read(reader) {
    const member = members[reader.u8()];
    if (member === undefined) throw new MalformedError(`expected one of ${members.join(', ')}`);
    return member;
  },
  layout: `oneOf(${members})`,
  ...expecting(`one of ${members.join(', ')}`, (value) => members.includes(value as T)),
});

/** Returns a codec for a list of `field` values. `minItemBytes` is the min encoded size of one item, in bytes. */
export const list = <T>(field: Field<T>, minItemBytes: number): Field<readonly T[]> => ({
  size(values) {
    let size = 4;
    for (let i = 0; i < values.length; i++) size += field.size(values[i] as T);
    return size;
  },
  write(values, writer) {
    writer.u32(values.length);
    for (let i = 0; i < values.length; i++) field.write(values[i] as T, writer);
  },
  read(reader) {
    const values = new Array<T>(reader.count(minItemBytes));
    for (let i = 0; i < values.length; i++) values[i] = field.read(reader);
    return values;
  },
  layout: `list(${layoutOf(field)})`,
  ...checkedItems(field),
});

/** Returns a codec for an optional value. */
export const orNone = <T>(field: Field<T>): Field<T | undefined> => ({
  size: (value) => 1 + (value === undefined ? 0 : field.size(value)),
  write(value, writer) {
    writer.u8(value === undefined ? 0 : 1);
    if (value !== undefined) field.write(value, writer);
  },
  read: (reader) => (reader.u8() === 0 ? undefined : field.read(reader)),
  layout: `orNone(${layoutOf(field)})`,
  ...checkedIfPresent(field),
});

type Values = Record<string, unknown>;

type FieldsOf<T> = { readonly [Key in Exclude<keyof T, 'kind'>]-?: Field<T[Key]> };

/**
 * Returns a codec for an object, encoded field by field. The order of `fields` is the wire format. `create` creates the object that decoding
 * fills in.
 */
export const structure = <T extends object>(fields: FieldsOf<T>, create: () => object = () => ({})): Field<T> => {
  const names = Object.keys(fields);
  const codecs = Object.values(fields) as Field<unknown>[];
  // Index loops, because iterators allocate for each field until V8 has optimized the code.
  return {
    size(value) {
      let size = 0;
      for (let i = 0; i < names.length; i++) size += codecs[i]!.size((value as Values)[names[i]!]);
      return size;
    },
    write(value, writer) {
      for (let i = 0; i < names.length; i++) codecs[i]!.write((value as Values)[names[i]!], writer);
    },
    read(reader) {
      const value = create() as Values;
      for (let i = 0; i < names.length; i++) value[names[i]!] = codecs[i]!.read(reader);
      return value as T;
    },
    layout: `{${layoutOfFields(names, codecs)}}`,
    ...checkedFields(names, codecs),
  };
};

/**
 * Returns the codec for one message kind, encoded field by field. The order of `fields` is the wire format. Add new fields after all of
 * these (`withLater`), never inside a nested structure, because decoders skip only the trailing bytes of a message.
 */
export const message = <M extends Message>(kind: M['kind'], fields: FieldsOf<M>): MessageCodec<M> => ({
  ...structure<M>(fields, () => ({ kind })),
  kind,
});

/**
 * Extends a message codec with optional trailing fields; only ever append to them. Absent fields after the last present one are omitted, so
 * a message without any keeps its original encoding. The message must be correct without these fields, since older nodes neither send nor
 * read them. If it would not be, define a new message kind.
 */
export const withLater = <M extends Message, Later extends object>(
  codec: MessageCodec<M>,
  fields: FieldsOf<Later>,
): MessageCodec<M & Partial<Later>> => {
  const names = Object.keys(fields);
  const codecs = (Object.values(fields) as Field<unknown>[]).map(orNone);
  /** Returns how many of the optional trailing fields to encode for `message`: all up to the last one that is set. */
  const trailingFieldCount = (message: Values): number => {
    let count = names.length;
    while (count > 0 && message[names[count - 1]!] === undefined) count--;
    return count;
  };
  return {
    size(message) {
      const values = message as Values;
      let size = codec.size(message);
      for (let i = 0, count = trailingFieldCount(values); i < count; i++) size += codecs[i]!.size(values[names[i]!]);
      return size;
    },
    write(message, writer) {
      const values = message as Values;
      codec.write(message, writer);
      for (let i = 0, count = trailingFieldCount(values); i < count; i++) codecs[i]!.write(values[names[i]!], writer);
    },
    read(reader) {
      const message = codec.read(reader) as M & Partial<Later>;
      for (let i = 0; i < names.length; i++) (message as Values)[names[i]!] = reader.remaining > 0 ? codecs[i]!.read(reader) : undefined;
      return message;
    },
    layout: layoutOf(codec) + layoutOfFields(names, codecs),
    kind: codec.kind,
    ...checkedFields(names, codecs, codec),
  };
};

/**
 * Marks a codec with the wire version that introduced its message. Nodes that do not know that version drop the message, but keep the rest
 * of its frame; see `MessageCodec.since`.
 */
export const since = <M extends Message>(version: number, codec: MessageCodec<M>): MessageCodec<M> => ({ ...codec, since: version });

const refuseRetired = (): never => {
  throw new MalformedError('the message is of a kind that this release no longer supports');
};

/** Takes the place of a kind that no supported release sends. A kind is encoded as its position, so that position must never be reused. */
export const RETIRED: MessageCodec<never> = { size: refuseRetired, write: refuseRetired, read: refuseRetired };

/**
 * Marks a codec as a message's newer encoding, used only if one of `fields` is set in the message. Otherwise the message is sent in its
 * original encoding, which nodes of every release can decode.
 */
export const newForm = <M extends Message>(codec: MessageCodec<M>, ...fields: readonly (keyof M)[]): MessageCodec<M> => ({
  ...codec,
  needed: (message) => fields.some((field) => message[field] !== undefined),
});

/** An optional last field of a message. Releases that do not know it ignore its bytes. */
export const trailing = <T>(field: Field<T>): Field<T | undefined> => ({
  size: (value) => (value === undefined ? 0 : field.size(value)),
  write: (value, writer) => (value === undefined ? undefined : field.write(value, writer)),
  read: (reader) => (reader.remaining === 0 ? undefined : field.read(reader)),
  ...checkedIfPresent(field),
});
