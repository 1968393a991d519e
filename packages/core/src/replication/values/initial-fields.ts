import { sizeOfBlob } from '../../encoding/byte-reader-writer.js';
import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { blob, list } from '../../encoding/field-codecs.js';
import { classify, Shape } from './container-contents.js';
import { Entries } from './entries.js';
import { isObject } from './owned-object.js';
import { plainCopy } from './plain-copy.js';
import { SnapshotWriter, valueIn } from './snapshot.js';

/** The `initial` of a program, and the version whose definition has it. */
export interface ProgramInitial {
  readonly version: number;
  readonly value: unknown;
}

/** Top-level fields of a program's `initial`, as a log entry holds them. A field without its value is only recorded, and never added. */
export interface InitialFields {
  readonly version: number;
  readonly fields: readonly (readonly [name: string] | readonly [name: string, value: unknown])[];
}

export interface EncodedFields {
  readonly bytes: Uint8Array;
  /** The first field whose value did not fit, if any. */
  readonly omitted: string | undefined;
}

const chunksField = list(blob, sizeOfBlob(new Uint8Array(0)));

/** The allowance in bytes for the framing of all fields. */
const FRAMING_BYTES = 256;

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && (classify(value) === Shape.Record || classify(value) === Shape.Dictionary);

/** Returns the size in bytes of the encoding of `data`, or some size above `maxBytes`. */
const sizeOf = (data: unknown, maxBytes: number): number => {
  let bytes = 0;
  for (const { length } of new SnapshotWriter(data).chunks()) if ((bytes += length) > maxBytes) break;
  return bytes;
};

/** Returns the top-level keys of `initial` that `recorded` lacks. */
export const newFieldNames = ({ value }: ProgramInitial, recorded: ReadonlySet<string>): string[] => {
  const hasFields =
    isRecord(value) || (isObject(value) && classify(value) === 'instance' && !('toJSON' in value || value instanceof Entries));
  return hasFields ? Object.keys(value).filter((name) => !recorded.has(name)) : [];
};

/** Encodes the fields of `initial` that `recorded` lacks, in at most `maxBytes` bytes. Returns undefined if there are none. */
export const encodeNewFields = (initial: ProgramInitial, recorded: ReadonlySet<string>, maxBytes: number): EncodedFields | undefined => {
  const { version, value } = initial;
  const names = newFieldNames(initial, recorded);
  if (names.length === 0) return undefined;
  const fields: InitialFields['fields'][number][] = [];
  let left = maxBytes - FRAMING_BYTES;
  let omitted: string | undefined;
  const add = (field: (typeof fields)[number]): boolean => {
    const bytes = sizeOf(field, left);
    if (bytes > left) return false;
    left -= bytes;
    fields.push(field);
    return true;
  };
  for (const name of names) {
    if (add([name, plainCopy(Reflect.get(value as object, name), { unshares: true }).copy])) continue;
    omitted ??= name;
    if (!add([name])) break;
  }
  const chunks = Array.from(new SnapshotWriter({ version, fields } satisfies InitialFields).chunks(), (chunk) => new Uint8Array(chunk));
  return { bytes: encodeField(chunksField, chunks), omitted };
};

/** Returns undefined for empty or malformed bytes. A leader logs a learner's fields unread, so they must not stop the replicas. */
export const decodeFields = (bytes: Uint8Array): InitialFields | undefined => {
  try {
    const { version, fields } = valueIn(decodeField(chunksField, bytes)) as InitialFields;
    return Number.isInteger(version) && fields.every(([name]) => typeof name === 'string') ? { version, fields } : undefined;
  } catch {
    return undefined;
  }
};
