import { type ByteReader, type ByteWriter, MalformedError, sizeOfAscii, sizeOfBlob } from '../encoding/bytes.js';
import type { Field } from '../encoding/fields.js';
import { StorageError } from '../errors.js';
import { type Configuration, decodeMembership } from './membership.js';

/** The kinds of entries: what the log holds in one slot. */
export const EntryType = {
  /** Nothing: fills a gap, or marks where a leader begins. */
  Noop: 0,
  /** Nothing but its time: a deadline of the state machine has come. */
  Tick: 1,
  /** Opens a session; the payload is its nonce. */
  Open: 2,
  /** A batch of commands under a session. */
  Batch: 3,
  /**
   * Each leader begins with one, from format 2 on. From here on the log has the format that the payload gives, in a byte, and batches
   * have an effect only if this leader was the first to propose them. From format 6 on, the payload may go on with a version of the state
   * machine, in four bytes: it is in force from here on.
   */
  Barrier: 4,
  /** Other members; the payload tells which. From format 3 on. */
  Members: 5,
  /** Nobody needs the acceptors of earlier configurations any more; the payload tells since when. From format 3 on. */
  Settled: 6,
} as const;
export type EntryType = (typeof EntryType)[keyof typeof EntryType];

/** What a slot of the log holds. */
export interface Entry {
  readonly type: EntryType;
  /**
   * Log time: ms since 1970 by the leader's clock. Where others propose too, it may be lower than in an earlier slot; then log time
   * stands still.
   */
  readonly time: number;
  /** The session of a batch: the slot that opened it. */
  readonly session: number;
  /** Counts the batches of a session from 1. */
  readonly seq: number;
  /** The client knows the outcome of every batch below it, and will not ask for it again. */
  readonly floor: number;
  /** The node whose proposer waits for the outcome. */
  readonly origin: string;
  /** The node whose learner sends the outcome, if the leader's node has no learner; '' if every leader's node has one. */
  readonly learner: string;
  /** Opaque to leaders and acceptors. */
  readonly payload: Uint8Array;
  /**
   * The ballot at which it was first proposed, as text. It stays the same if a later leader proposes the entry again. Undefined before
   * format 2.
   */
  readonly firstBallot?: string | undefined;
  /** The deadline of a batch, in log time: in a later slot it has no effect. Undefined if it has none. */
  readonly until?: number | undefined;
}

const NOTHING = new Uint8Array(0);

/** An entry without a command, of a log time in ms. */
export const emptyEntry = (type: typeof EntryType.Noop | typeof EntryType.Tick, time: number): Entry => ({
  type,
  time,
  session: 0,
  seq: 0,
  floor: 0,
  origin: '',
  learner: '',
  payload: NOTHING,
  firstBallot: undefined,
  until: undefined,
});

/** `version`: that of the state machine which is in force from here on, if this changes it. */
export const barrierEntry = (time: number, firstBallot: string, format: number, version?: number): Entry => {
  const payload = new Uint8Array(version === undefined ? 1 : 5);
  payload[0] = format;
  if (version !== undefined) new DataView(payload.buffer).setUint32(1, version);
  return { ...emptyEntry(EntryType.Noop, time), type: EntryType.Barrier, payload, firstBallot };
};

/** The version that a barrier puts in force, if it does. */
export const versionOf = ({ type, payload }: Entry): number | undefined =>
  type === EntryType.Barrier && payload.length >= 5 ? new DataView(payload.buffer, payload.byteOffset).getUint32(1) : undefined;

/** What a leader has to say of the members of the cluster. */
export const memberEntry = (
  type: typeof EntryType.Members | typeof EntryType.Settled,
  time: number,
  firstBallot: string,
  payload: Uint8Array,
): Entry => ({ ...emptyEntry(EntryType.Noop, time), type, payload, firstBallot });

/** The first format in which members can change. */
export const MEMBERS_FORMAT = 3;
/** The first in which a change of members can name the quorums. */
export const QUORUMS_FORMAT = 4;

/** The first in which what was given up stays so: a barrier has no say above that of a later leader. */
export const GIVEN_UP_FORMAT = 5;

/** The first in which the log says which version of the state machine is in force. */
export const VERSIONS_FORMAT = 6;

/** The first in which the state becomes after each command what a snapshot would make of it, and what none keeps is refused. */
export const EXACT_FORMAT = 7;

/** The first format in which each slot is a transaction on the replicated value, with tracked writes and an undo log. */
export const TRACKED_FORMAT = 8;

/** The oldest format that has all that it says. */
export const formatOfMembers = ({ quorums }: Pick<Configuration, 'quorums'>): number =>
  quorums === undefined ? MEMBERS_FORMAT : QUORUMS_FORMAT;

/** The format that the log has from this entry on, at least, if the entry says so. */
export const formatOf = ({ type, firstBallot, payload }: Entry): number | undefined => {
  if (type === EntryType.Barrier) return payload[0];
  if (type === EntryType.Members) return formatOfMembers(decodeMembership(payload).newest);
  if (type === EntryType.Settled) return MEMBERS_FORMAT;
  return firstBallot === undefined ? undefined : 2;
};

/**
 * The newest format of the log that this version writes and reads: it covers entries and snapshots.
 *
 * | format | first written by | what is in it |
 * |---|---|---|
 * | 1 | 524464f | logs, checkpoints and snapshots of the first release |
 * | 2 | 765c4fc | the ballot at which an entry was first proposed, and until when it may have an effect; barriers, the last of which snapshots name |
 * | 3 | a4436a4 | entries that change the members, and snapshots with the members |
 * | 4 | 9a5b643 | both also with the rule of the quorums |
 * | 5 | 4678282 | the same, executed otherwise: an entry that was given up has no effect, whatever its kind. Learners say which data they have |
 * | 6 | db7e722e | barriers that put a version of the state machine in force, and states that say which version they have |
 * | 7 | 209a3f0 | the same, executed otherwise: after a command the state is what a snapshot makes of it, and what none keeps is refused |
 * | 8 | 055e6179 | the same entries, executed as transactions with an undo log; snapshots of values are streamed and hold no commands; superseded entries do not advance log time |
 *
 * Every version opens the data of all earlier ones. The last barrier says which format the log has, so all replicas switch at one slot. A new log
 * begins with the newest format that its nodes know (`FirstFormat`). An old one keeps its own until somebody calls `upgrade()`, which asks every listed node
 * first and cannot be undone: older versions do not start on the data from then on.
 *
 * To change the format, give entries and snapshots a form that only the new one has, raise this number, and add a row.
 */
export const NEWEST_FORMAT = TRACKED_FORMAT;

/** Whether a ballot is below another, both as text (`Entry.firstBallot`): by their rounds, then by their nodes. */
export const isLowerBallot = (a: string, b: string): boolean => {
  const rounds = Number.parseInt(a, 10) - Number.parseInt(b, 10);
  return rounds < 0 || (rounds === 0 && a < b);
};

/**
 * True if a deposed leader proposed the entry, which follows a barrier of `ballot` in the log. The successor began without that entry, possibly at an
 * earlier log time, so the entry must not advance log time. No-ops that fill gaps name no ballot, and never advance it after a barrier.
 */
export const isSuperseded = ({ type, firstBallot }: Entry, ballot: string | undefined): boolean => {
  if (ballot === undefined || firstBallot === ballot) return false;
  return firstBallot === undefined ? type === EntryType.Noop : isLowerBallot(firstBallot, ballot);
};

/** Whether two entries are the same proposal. Only a batch, which has a number in its session, can be proposed twice. */
export const sameEntry = (a: Entry, b: Entry): boolean =>
  a === b ||
  (a.type === b.type &&
    a.time === b.time &&
    a.session === b.session &&
    a.seq === b.seq &&
    a.origin === b.origin &&
    a.firstBallot === b.firstBallot &&
    a.until === b.until &&
    a.payload.length === b.payload.length);

/** Added to the type byte of an entry that has a first ballot. The ballot and the deadline then follow. */
const HAS_BALLOT = 0x10;
/** Stands for "no deadline". */
const NEVER = Number.POSITIVE_INFINITY;

/** The bytes that `writeEntry` writes. */
export const sizeOfEntry = ({
  origin,
  learner,
  payload,
  firstBallot,
}: Pick<Entry, 'origin' | 'learner' | 'payload' | 'firstBallot'>): number =>
  33 + sizeOfAscii(origin) + sizeOfAscii(learner) + sizeOfBlob(payload) + (firstBallot === undefined ? 0 : sizeOfAscii(firstBallot) + 8);

/** The smallest size of an entry in bytes, to check how many a message claims to hold. */
export const MIN_ENTRY = 39;

/** Writes one entry of the log. */
export const writeEntry = (entry: Entry, writer: ByteWriter): void => {
  const { firstBallot, until = NEVER } = entry;
  if (firstBallot === undefined) writer.u8(entry.type);
  else {
    writer.u8(entry.type + HAS_BALLOT);
    writer.ascii(firstBallot);
    writer.f64(until);
  }
  writer.f64(entry.time);
  writer.f64(entry.session);
  writer.f64(entry.seq);
  writer.f64(entry.floor);
  writer.ascii(entry.origin);
  writer.ascii(entry.learner);
  writer.blob(entry.payload);
};

/** A version that brings a new type switches the log to a newer format first, so only a node that was left out of that meets one. */
const unknownEntry = (type: number): StorageError =>
  new StorageError(
    'UNKNOWN_FORMAT',
    `an entry of the log has type ${type}, which this version of Synod does not know: the log was written by a newer version, and this one reads formats 1 to ${NEWEST_FORMAT}. Install on this node the version that the others run; its data are as they were`,
  );

/** Throws `StorageError` (`UNKNOWN_FORMAT`), and `MalformedError`. */
export const readEntry = (reader: ByteReader): Entry => {
  const first = reader.u8();
  const type = first % HAS_BALLOT;
  if (first >= 2 * HAS_BALLOT || type > EntryType.Settled || (first < HAS_BALLOT && type > EntryType.Batch)) throw unknownEntry(first);
  const firstBallot = first < HAS_BALLOT ? undefined : reader.ascii();
  const until = first < HAS_BALLOT ? NEVER : reader.f64();
  const time = reader.f64();
  if (!Number.isFinite(time) || Number.isNaN(until)) throw new MalformedError(`log time ${time}, last moment ${until}`);
  return {
    type: type as EntryType,
    time,
    session: reader.index(),
    seq: reader.index(),
    floor: reader.index(),
    origin: reader.ascii(),
    learner: reader.ascii(),
    payload: reader.blob(),
    firstBallot,
    until: until === NEVER ? undefined : until,
  };
};

/** The bytes that `writeEntries` writes. */
export const sizeOfEntries = (entries: readonly Entry[]): number => {
  let size = 4;
  for (const entry of entries) size += sizeOfEntry(entry);
  return size;
};

/** Writes entries after their number: `readEntries` reads them. */
export const writeEntries = (entries: readonly Entry[], writer: ByteWriter): void => {
  writer.u32(entries.length);
  for (const entry of entries) writeEntry(entry, writer);
};

/** Reads what `writeEntries` wrote. */
export const readEntries = (reader: ByteReader): readonly Entry[] => {
  const entries = new Array<Entry>(reader.count(MIN_ENTRY));
  for (let i = 0; i < entries.length; i++) entries[i] = readEntry(reader);
  return entries;
};

/** Entries in messages. */
export const entriesField: Field<readonly Entry[]> = { size: sizeOfEntries, write: writeEntries, read: readEntries };
