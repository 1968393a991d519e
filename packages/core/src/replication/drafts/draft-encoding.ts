import { deflateSync, inflateSync } from 'fflate/browser';
import { decodeDelta, encodeDelta } from '../../encoding/byte-delta.js';
import { ByteReader, ByteWriter, MalformedError } from '../../encoding/byte-reader-writer.js';
import { concatBytes, withFirstByte } from '../../encoding/concat-bytes.js';
import { decodeExactly, encodeField } from '../../encoding/field-bytes.js';
import { ascii, blob, f64, flag, list, structure } from '../../encoding/field-codecs.js';
import { Slab } from '../../encoding/slab.js';
import type { CommandRecord } from '../idempotency/keyed-commands.js';

/*
 * A draft is the outcome of a batch or of a migration, which one replica has computed before the entry was proposed. It is the field `draft`
 * of an entry, from log format 12 on. This encoding is persisted. (`RULES.md` §4.14)
 *
 * | first byte | entry | followed by |
 * |---|---|---|
 * | `Whole` | batch or barrier | `id`, `base`, `index`, `time`, and the body |
 * | `Split` | batch or barrier | `id`, `base`, `index`, `time`, and the number of parts that precede the entry. They form the body, compressed with raw DEFLATE |
 * | `Part` | part | `id`, the position of the part, and its bytes |
 * | `Replayed` | batch or barrier | nothing: every replica runs the commands or the migration |
 */
export const DraftKind = { Whole: 0, Split: 1, Part: 2, Replayed: 3 } as const;

/** The draft of a state machine that has state beside its value, whose changes no write records. */
export const REPLAYED_DRAFT = Uint8Array.of(DraftKind.Replayed);

export interface DraftHeader {
  /** The log position that the commands have seen. */
  readonly index: number;
  readonly time: number;
  /** The id of the state after the draft: a random positive integer. */
  readonly id: number;
  /** The id of the state from which the draft was computed. */
  readonly base: number;
}

/** The body of a batch's draft. That of a migration is a snapshot of the new state. */
export interface BatchEffects {
  /** The results, encoded as they are sent to the callers. */
  readonly results: Uint8Array;
  /** The encoded writes, to be applied in order. */
  readonly writes: readonly Uint8Array[];
  /** The new records of idempotency keys. */
  readonly records: readonly CommandRecord[];
}

const HEADER_BYTES = 33;
const PART_HEADER_BYTES = 13;
/** Max size in bytes of a part. It blocks a link no longer than other messages with entries do. */
const MAX_PART_BYTES = 120 * 1024;

/** The first byte of a body that is a delta from the entry's commands. Any other body starts with the length of its results. */
const DELTA = 0xff;
/** Min mean size in bytes of a batch's commands, from which it pays to look for their arguments in the writes. */
const MIN_SHARED_COMMAND_BYTES = 512;

/** Drafts stay in the recent log, so they share no buffer with frames. */
const DRAFT_SLAB = new Slab(16 * 1024);

const recordField = structure<CommandRecord>({ id: ascii, argsDigest: ascii, expiresAt: f64, outcome: blob, threw: flag });
const [blobsField, recordsField] = [list(blob, 4), list(recordField, 15)];

/** Encodes the effects of the `commandCount` commands in `payload`. A large argument that a command stores is not repeated. */
export const encodeEffects = ({ results, writes, records }: BatchEffects, payload: Uint8Array, commandCount: number): Uint8Array => {
  const writer = new ByteWriter(blob.size(results) + blobsField.size(writes) + recordsField.size(records));
  writer.blob(results);
  blobsField.write(writes, writer);
  recordsField.write(records, writer);
  const body = writer.bytes;
  if (body.length < MIN_SHARED_COMMAND_BYTES || payload.length < commandCount * MIN_SHARED_COMMAND_BYTES) return body;
  const delta = encodeDelta(body, payload);
  return delta.length < body.length ? withFirstByte(DELTA, delta) : body;
};

/** The writes may be views of `body`. The results and records outlive the entry, and so are copies. Throws `MalformedError`. */
export const decodeEffects = (body: Uint8Array, payload: Uint8Array): BatchEffects => {
  const reader = new ByteReader(body[0] === DELTA ? decodeDelta(body.subarray(1), payload) : body);
  const [results, writes, records] = [reader.blob().slice(), blobsField.read(reader), recordsField.read(reader)];
  reader.end();
  return { results, writes, records: records.map((record) => ({ ...record, outcome: record.outcome.slice() })) };
};

export const encodeState = (chunks: readonly Uint8Array[]): Uint8Array => encodeField(blobsField, chunks);

/** Returns copies, because a state machine may keep views of its snapshot and mutate them. Throws `MalformedError`. */
export const decodeState = (body: Uint8Array): readonly Uint8Array[] => decodeExactly(blobsField, body).map((chunk) => chunk.slice());

const headerWriter = (kind: number, { id, base, index, time }: DraftHeader, restBytes: number): ByteWriter => {
  const writer = new ByteWriter(HEADER_BYTES + restBytes, DRAFT_SLAB);
  writer.u8(kind);
  writer.f64(id);
  writer.f64(base);
  writer.f64(index);
  writer.f64(time);
  return writer;
};

/**
 * Encodes a draft for an entry that has `freeBytes` left. If it does not fit, returns its parts of at most `maxPartBytes`, followed by the
 * draft for the entry itself.
 */
export const encodeDraft = (header: DraftHeader, body: Uint8Array, freeBytes: number, maxPartBytes: number): readonly Uint8Array[] => {
  if (body.length <= freeBytes) {
    const writer = headerWriter(DraftKind.Whole, header, body.length);
    writer.raw(body);
    return [writer.bytes];
  }
  const partBytes = Math.min(maxPartBytes, MAX_PART_BYTES);
  const compressed = deflateSync(body, { level: 1 });
  const parts = Array.from({ length: Math.ceil(compressed.length / partBytes) }, (_, position) => {
    const bytes = compressed.subarray(position * partBytes, (position + 1) * partBytes);
    const writer = new ByteWriter(PART_HEADER_BYTES + bytes.length, true);
    writer.u8(DraftKind.Part);
    writer.f64(header.id);
    writer.u32(position);
    writer.raw(bytes);
    return writer.bytes;
  });
  const last = headerWriter(DraftKind.Split, header, 4);
  last.u32(parts.length);
  return [...parts, last.bytes];
};

/** Returns the body of a split draft from the bytes of its parts. Throws if they are damaged. */
export const joinParts = (parts: readonly Uint8Array[]): Uint8Array => inflateSync(concatBytes(parts));

export const isPart = (draft: Uint8Array): boolean => draft[0] === DraftKind.Part;

/** Returns undefined unless `draft` is whole or split, and its header is intact. */
export const headerOf = (draft: Uint8Array | undefined): DraftHeader | undefined => {
  if (draft === undefined || draft.length < HEADER_BYTES + 4 || (draft[0] as number) > DraftKind.Split) return undefined;
  const reader = new ByteReader(draft);
  reader.u8();
  const header = { id: reader.f64(), base: reader.f64(), index: reader.f64(), time: reader.f64() };
  const isIntact = Number.isSafeInteger(header.id) && header.id > 0 && Number.isSafeInteger(header.index) && Number.isFinite(header.time);
  return isIntact ? header : undefined;
};

/** Returns the body of a whole draft, or the number of parts of a split one. `draft` must have a header. */
export const bodyOf = (draft: Uint8Array): Uint8Array | number => {
  const rest = draft.subarray(HEADER_BYTES);
  return draft[0] === DraftKind.Whole ? rest : new ByteReader(rest).u32();
};

/** Returns undefined unless `draft` is an intact part. */
export const partOf = (draft: Uint8Array): { readonly id: number; readonly position: number; readonly bytes: Uint8Array } | undefined => {
  if (!isPart(draft) || draft.length < PART_HEADER_BYTES) return undefined;
  const reader = new ByteReader(draft);
  reader.u8();
  return { id: reader.f64(), position: reader.u32(), bytes: reader.peek() };
};

/** Returns true if two entries have the same draft, or none. Its kind, id and position identify a draft. */
export const sameDraft = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean => {
  if (a === b || a === undefined || b === undefined) return a === b;
  for (let i = 0; i < PART_HEADER_BYTES; i++) if (a[i] !== b[i]) return false;
  return a.length === b.length;
};

export const untrackedStateError = (): MalformedError => new MalformedError('the entry holds writes, but this state does not track any');
