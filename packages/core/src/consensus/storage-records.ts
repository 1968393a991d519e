import { ByteReader, ByteWriter } from '../encoding/byte-reader-writer.js';
import type { Field } from '../encoding/field-codecs.js';
import { StorageError } from '../errors.js';

/** Encodes a role's storage record: one byte for its kind, followed by its content. */
export const recordOf = <T>(kind: number, field: Field<T>, value: T): Uint8Array => {
  const writer = new ByteWriter(1 + field.size(value));
  writer.u8(kind);
  field.write(value, writer);
  return writer.bytes;
};

/** Decodes the records of one kind. It skips the others, or throws their `errorOf`. Throws `MalformedError`. */
export const recordsIn = <T>(
  records: Iterable<Uint8Array> | undefined,
  kind: number,
  field: Field<T>,
  errorOf?: (kind: number) => Error,
): T[] =>
  Array.from(records ?? []).flatMap((record) => {
    const reader = new ByteReader(record);
    const found = reader.u8();
    if (found !== kind && errorOf !== undefined) throw errorOf(found);
    return found === kind ? [field.read(reader)] : [];
  });

/**
 * Creates the `StorageError` (`UNKNOWN_FORMAT`) for an acceptor that finds a record of an unknown kind. `prereleaseKinds` lists the kinds
 * that only development versions before the first release wrote.
 */
export const unknownRecord = (kind: number, prereleaseKinds: readonly number[] = []): StorageError =>
  new StorageError(
    'UNKNOWN_FORMAT',
    prereleaseKinds.includes(kind)
      ? "this version cannot read the votes in this node's data: another protocol wrote them, or a development version of Synod from before its " +
          'first release. Only that protocol or version can read them'
      : `this node's data contains a record of unknown kind ${kind}: it was written by a newer version of Synod. Install that version or a later one on this node. The data is unchanged`,
  );
