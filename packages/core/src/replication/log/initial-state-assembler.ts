import { ByteReader, sizeOfBlob } from '../../encoding/byte-reader-writer.js';
import { concatBytes } from '../../encoding/concat-bytes.js';
import { digestBytes } from '../../encoding/digest.js';
import { encodeField } from '../../encoding/field-bytes.js';
import { blob, list, structure, u32 } from '../../encoding/field-codecs.js';
import { type Entry, EntryType } from './entry.js';

/*
 * The initial state of a replicated value is data in the log, because each program may compute a different `initial`. The leader of a new
 * log splits a snapshot of its own into parts, and appends one part to each of its first barriers. A small state needs only one barrier.
 *
 * From log format 11 on, a barrier of a value ends with a `Declaration`. If it holds no part, four zero bytes precede the declaration.
 */

/** A snapshot of a replicated value that has executed no command. */
export interface InitialSnapshot {
  /** The state machine version that the snapshot has. */
  readonly version: number;
  readonly chunks: readonly Uint8Array[];
  /** The draft of the barriers that record it, if every replica must migrate it. */
  readonly draft?: Uint8Array;
}

/** A barrier's declarations about a replicated value. This encoding is persisted. */
export interface Declaration {
  /** Random bytes. Those of the first declaration become the group's secret. */
  readonly secret: Uint8Array;
  /** Fields of a program's `initial` (`../values/initial-fields.ts`), or no bytes. */
  readonly fields: Uint8Array;
}

/** One part of an encoded `InitialSnapshot`. This encoding is persisted. */
interface Part {
  readonly version: number;
  /** The digest of all parts, which distinguishes them from the parts of another leader's initial state. */
  readonly digest: number;
  readonly index: number;
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** Size in bytes of the format and the version, which precede the part in a barrier's payload. */
const BARRIER_HEADER_BYTES = 5;

const partField = structure<Part>({ version: u32, digest: u32, index: u32, count: u32, bytes: blob });
const declarationField = structure<Declaration>({ secret: blob, fields: blob });
/** Takes the place of a part, whose first field is a version above 0. */
const NO_PART = new Uint8Array(4);
const partsField = list(partField, 20);
const chunksField = list(blob, sizeOfBlob(new Uint8Array(0)));

/** Returns copies of `barrier`, which must name a version, that together record `initial`. Each holds at most `partBytes` bytes of it. */
export const initialStateEntries = (barrier: Entry, { version, chunks, draft }: InitialSnapshot, partBytes: number): readonly Entry[] => {
  const all = encodeField(chunksField, chunks);
  const [digest, count] = [digestBytes(all) >>> 0, Math.ceil(all.length / partBytes)];
  return Array.from({ length: count }, (_, index) => {
    const bytes = all.subarray(index * partBytes, (index + 1) * partBytes);
    return { ...barrier, draft, payload: concatBytes([barrier.payload, encodeField(partField, { version, digest, index, count, bytes })]) };
  });
};

/** Returns the part of an initial state that the entry holds, if any. Throws `MalformedError`. */
export const initialPartOf = (entry: Entry): Part | undefined => contentsOf(entry)?.part;

/** Appends a declaration to a barrier that names a version, and may hold a part. */
export const withDeclaration = (barrier: Entry, declaration: Declaration): Entry => {
  const { payload } = barrier;
  const start = payload.length > BARRIER_HEADER_BYTES ? [payload] : [payload, NO_PART];
  return { ...barrier, payload: concatBytes([...start, encodeField(declarationField, declaration)]) };
};

/** Returns the declaration that the entry holds, if any. Throws `MalformedError`. */
export const declarationOf = (entry: Entry): Declaration | undefined => {
  const rest = contentsOf(entry)?.rest;
  return rest === undefined || rest.remaining === 0 ? undefined : declarationField.read(rest);
};

const contentsOf = ({ type, payload }: Entry): { readonly part: Part | undefined; readonly rest: ByteReader } | undefined => {
  if (type !== EntryType.Barrier || payload.length <= BARRIER_HEADER_BYTES) return undefined;
  const contents = payload.subarray(BARRIER_HEADER_BYTES);
  const [afterMark, afterPart] = [new ByteReader(contents), new ByteReader(contents)];
  return afterMark.u32() === 0 ? { part: undefined, rest: afterMark } : { part: partField.read(afterPart), rest: afterPart };
};

/**
 * Collects the parts of the initial state while a replica executes the log. The first complete state wins. If a leader fails before all its
 * parts are chosen, a later leader proposes its own.
 */
export class InitialStateAssembler {
  /** The version of the initial state, if this replica has read it from the log since it started. */
  version: number | undefined;
  /** The parts received so far, by index. Fast Paxos may choose them in any order. */
  readonly #parts = new Map<number, Part>();

  /** True if the log has some parts of an initial state, but not all. No session may open meanwhile, and so no command executes. */
  get isIncomplete(): boolean {
    return this.#parts.size > 0;
  }

  /** Adds the part that `entry` holds, if any. Returns the snapshot's chunks if the part was the last one. Throws `MalformedError`. */
  add(entry: Entry): readonly Uint8Array[] | undefined {
    const part = initialPartOf(entry);
    if (part === undefined) return undefined;
    const [other = part] = this.#parts.values();
    if (other.digest !== part.digest || other.count !== part.count || other.version !== part.version) this.#parts.clear();
    this.#parts.set(part.index, part);
    if (this.#parts.size < part.count) return undefined;
    const parts = [...this.#parts.values()].sort((a, b) => a.index - b.index);
    this.#parts.clear();
    this.version = part.version;
    // Copy the chunks, because the state machine may keep views of them and mutate those.
    return chunksField.read(new ByteReader(concatBytes(parts.map(({ bytes }) => bytes)))).map((chunk) => new Uint8Array(chunk));
  }

  /** Encodes the parts of an incomplete state for a snapshot header. */
  encode(): Uint8Array | undefined {
    return this.isIncomplete ? encodeField(partsField, [...this.#parts.values()]) : undefined;
  }

  /** Throws `MalformedError`. */
  restore(saved: Uint8Array | undefined): void {
    this.#parts.clear();
    if (saved !== undefined) for (const part of partsField.read(new ByteReader(saved.slice()))) this.#parts.set(part.index, part);
  }
}
