import { Buffer } from 'node:buffer';
import { type Codec, StorageError } from '@synod/core';
import { ByteReader, ByteWriter, type fields } from '@synod/core/consensus';

/**
 * Bytes, held as a string with one character per byte. Unlike a `Uint8Array`, such a string is immutable, compares with `===`, and has 16
 * bytes of overhead instead of 200.
 */
export type Binary = string;

/** The version of the encoding of commands, snapshots and packets. It is the first byte of each. */
const FORMAT = 1;

export const bytesOf = (binary: Binary): Uint8Array => Buffer.from(binary, 'latin1');

export const stringOf = (bytes: Uint8Array, encoding: 'latin1' | 'utf8' = 'latin1'): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding);

const stringField = (encoding: 'latin1' | 'utf8'): fields.Field<string> => ({
  size: (value) => 4 + Buffer.byteLength(value, encoding),
  write: (value, writer) => writer.blob(Buffer.from(value, encoding)),
  read: (reader) => stringOf(reader.blob(), encoding),
});

export const binary = stringField('latin1');
/** Field codec for a well-formed string. It is several times faster than `fields.text`, which must also run in browsers. */
export const text = stringField('utf8');

/** Returns a field codec for a union that is discriminated by `kind`. The order of `variants` is the format, so only append to it. */
export const union = <T extends { readonly kind: string }>(
  variants: { readonly [Kind in T['kind']]: fields.Field<Extract<T, { kind: Kind }>> },
): fields.Field<T> => {
  const kinds = Object.keys(variants);
  const codecs = Object.values(variants) as fields.Field<T>[];
  const codecAt = (index: number): fields.Field<T> => {
    const codec = codecs[index];
    if (codec === undefined) throw new TypeError(`expected one of ${kinds.join(', ')}`);
    return codec;
  };
  return {
    size: (value) => 1 + codecAt(kinds.indexOf(value.kind)).size(value),
    write(value, writer) {
      const index = kinds.indexOf(value.kind);
      writer.u8(index);
      codecAt(index).write(value, writer);
    },
    read: (reader) => codecAt(reader.u8()).read(reader),
  };
};

/** Returns a codec that writes the format version, followed by `field`. */
export const versioned = <T>(field: fields.Field<T>): Codec<T> => ({
  encode(value) {
    const writer = new ByteWriter(1 + field.size(value));
    writer.u8(FORMAT);
    field.write(value, writer);
    return writer.bytes;
  },
  decode(bytes) {
    const reader = new ByteReader(bytes);
    const format = reader.u8();
    if (format === FORMAT) return field.read(reader);
    throw new StorageError(
      'NEWER_FORMAT',
      `the data of the durable actors has format ${format}; this version reads ${FORMAT}. Upgrade Synod`,
    );
  },
});
