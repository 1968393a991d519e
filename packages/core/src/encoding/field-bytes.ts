import { ByteReader, ByteWriter } from './byte-reader-writer.js';
import type { Field } from './field-codecs.js';

/** Encodes a value into a buffer of its own. */
export const encodeField = <T>(field: Field<T>, value: T): Uint8Array => {
  const writer = new ByteWriter(field.size(value), true);
  field.write(value, writer);
  return writer.bytes;
};

/** Decodes a `field` value, ignoring trailing bytes that a later version may have written. Throws `MalformedError`. */
export const decodeField = <T>(field: Field<T>, bytes: Uint8Array): T => field.read(new ByteReader(bytes));

/** Decodes `bytes` as exactly one `field` value. Throws `MalformedError` on invalid input. */
export const decodeExactly = <T>(field: Field<T>, bytes: Uint8Array): T => {
  const reader = new ByteReader(bytes);
  const value = field.read(reader);
  reader.end();
  return value;
};
