import { Buffer } from 'node:buffer';
import type { ActorId } from '../encoding/actor-id.js';
import type { StoredState } from '../encoding/state-format.js';
import type { VersionToken } from './commands.js';

/** An actor as stored. It is immutable, so that snapshots can share it. */
export interface ActorRecord extends VersionToken {
  readonly actor: ActorId;
  /** Undefined for a tombstone. */
  readonly state: StoredState | undefined;
  /** Distinguishes the actor from a deleted one with the same id. Undefined if version 1 of the store has created it. */
  readonly incarnation?: number | undefined;
}

/**
 * A record in memory. A small one is a single string, because a garbage collection takes time for each heap object, and a record has three.
 * The string consists of the bytes of `numbers`, the id and the state. It is never stored or sent.
 */
export type PackedRecord = string | ActorRecord;

const MAX_PACKED_STATE_CHARACTERS = 1024;
/** The string repeats the table's key. From about 48 characters, that costs more memory than packing saves, and 16 bytes more at 64. */
const MAX_PACKED_ID_CHARACTERS = 64;
/** One such character would double the size of the whole string. */
const BEYOND_LATIN_1 = /[\u0100-\uffff]/;
const NO_INCARNATION = -1;

/** The writer, the revision, the incarnation, and the offset of the state. */
const numbers = new Float64Array(4);
const header = Buffer.from(numbers.buffer);

const isPackable = (text: string, maxCharacters: number): boolean => text.length <= maxCharacters && !BEYOND_LATIN_1.test(text);

export const pack = (record: ActorRecord): PackedRecord => {
  const { actor, writer, revision, state, incarnation = NO_INCARNATION } = record;
  if (state === undefined || !isPackable(actor, MAX_PACKED_ID_CHARACTERS) || !isPackable(state, MAX_PACKED_STATE_CHARACTERS)) return record;
  numbers[0] = writer;
  numbers[1] = revision;
  numbers[2] = incarnation;
  numbers[3] = header.length + actor.length;
  // Unlike `+`, `join` copies the parts into one object.
  return [header.toString('latin1'), actor, state].join('');
};

export const unpack = (packed: PackedRecord): ActorRecord => {
  if (typeof packed !== 'string') return packed;
  for (let i = 0; i < header.length; i++) header[i] = packed.charCodeAt(i);
  return {
    actor: packed.slice(header.length, numbers[3]),
    writer: numbers[0]!,
    revision: numbers[1]!,
    state: packed.slice(numbers[3]),
    incarnation: numbers[2] === NO_INCARNATION ? undefined : numbers[2],
  };
};

export function* unpackAll(records: Iterable<PackedRecord>): Iterable<ActorRecord> {
  for (const record of records) yield unpack(record);
}

/** Returns the total length of the id and the state. */
export const charactersOf = (packed: PackedRecord): number =>
  typeof packed === 'string' ? packed.length - header.length : packed.actor.length + (packed.state?.length ?? 0);
