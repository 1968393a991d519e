import { sizeOfBlob } from '../../encoding/byte-reader-writer.js';
import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { blob, list } from '../../encoding/field-codecs.js';
import type { FieldPath } from '../new-fields.js';
import { isRecord, outlineOf, pickFields } from './field-outline.js';
import { plainCopy } from './plain-copy.js';
import type { RecordedFields } from './recorded-fields.js';
import { SnapshotWriter, valueIn } from './snapshot.js';

/** The `initial` of a program, and the version whose definition has it. */
export interface ProgramInitial {
  readonly version: number;
  readonly value: unknown;
}

/**
 * Top-level fields of a program's `initial`, as a log entry holds them. A field without its value is only recorded, and never added. From
 * log format 12 on, a field that is recorded already may hold just the new fields within it, or just its outline.
 */
export interface InitialFields {
  readonly version: number;
  readonly fields: readonly (readonly [name: string] | readonly [name: string, value: unknown])[];
}

/** The parts of a program's `initial` that the log has yet to record. */
export interface PendingFields {
  readonly paths: readonly FieldPath[];
  /** The top-level fields of which only the outline is needed. */
  readonly outlined: readonly string[];
  /** True if the rules of log format 12 have found them. */
  readonly isNested: boolean;
}

export interface EncodedFields {
  readonly bytes: Uint8Array;
  /** The first field whose value did not fit, if any. */
  readonly omitted: string | undefined;
}

const chunksField = list(blob, sizeOfBlob(new Uint8Array(0)));

/** The allowance in bytes for the framing of all fields. */
const FRAMING_BYTES = 256;

/** Returns the size in bytes of the encoding of `data`, or some size above `maxBytes`. */
const sizeOf = (data: unknown, maxBytes: number): number => {
  let bytes = 0;
  for (const { length } of new SnapshotWriter(data).chunks()) if ((bytes += length) > maxBytes) break;
  return bytes;
};

const fieldsOf = ({ value }: ProgramInitial): Readonly<Record<string, unknown>> => (isRecord(value) ? value : {});

/** A field with an object of `Temporal` waits for log format 12. */
const needsFormat12 = (field: unknown): boolean => plainCopy(field, { legacy: 'state' }).instance !== undefined;

/** Returns the parts of `initial` that `recorded` lacks, if any. Without `recorded`, these are all its fields. */
export const pendingFieldsOf = (
  initial: ProgramInitial,
  recorded: RecordedFields | undefined,
  isNested: boolean,
): PendingFields | undefined => {
  const fields = fieldsOf(initial);
  const paths =
    recorded && isNested
      ? recorded.newPathsIn(fields)
      : Object.keys(fields).flatMap((name) => (recorded?.names.has(name) || needsFormat12(fields[name]) ? [] : [[name]]));
  const outlined = recorded && isNested ? recorded.namesWithoutOutlineIn(fields) : [];
  return paths.length + outlined.length === 0 ? undefined : { paths, outlined, isNested };
};

/** Encodes pending fields in at most `maxBytes` bytes. Returns undefined if only outlines are pending, and none fits. */
export const encodeNewFields = (initial: ProgramInitial, pending: PendingFields, maxBytes: number): EncodedFields | undefined => {
  const { version } = initial;
  const all = fieldsOf(initial);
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
  const copyOf = (field: unknown): unknown => plainCopy(field, { unshares: true }).copy;
  for (const [name, field] of Object.entries(pickFields(all, pending.paths, pending.isNested))) {
    if (add([name, copyOf(field)])) continue;
    omitted ??= name;
    if (!add([name])) break;
  }
  for (const name of pending.outlined) add([name, outlineOf(copyOf(all[name]))]);
  if (fields.length === 0 && omitted === undefined) return undefined;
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
