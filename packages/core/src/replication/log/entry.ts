import { type ByteReader, type ByteWriter, MalformedError } from '../../encoding/byte-reader-writer.js';
import type { Field } from '../../encoding/field-codecs.js';
import { StorageError } from '../../errors.js';
import { sameDraft } from '../drafts/draft-encoding.js';
import { type Configuration, decodeMembership } from './membership.js';

/** The types of log entries. Each slot holds one entry. */
export const EntryType = {
  /** A no-op, which fills a gap or marks the start of a leader's entries. */
  Noop: 0,
  /**
   * An entry without commands that advances the replicated clock (log time), so that the state machine can run work whose deadline has
   * passed.
   */
  Tick: 1,
  /** Opens a client session, within which retried batches are deduplicated. The payload is the client's random nonce. */
  Open: 2,
  /** A batch of commands that belongs to a session. */
  Batch: 3,
  /**
   * The first entry of each leader, from format 2 on. From this slot on, the log has the format given by the first payload byte, and a
   * batch takes effect only if this leader was the first to propose it. From format 6 on, four more bytes may follow: the state machine
   * version that is active from this slot on. From format 10 on, a part of the initial state may follow them (`initial-state-assembler.ts`).
   */
  Barrier: 4,
  /** A membership change; the payload holds the new members. From format 3 on. */
  Members: 5,
  /**
   * Completes a reconfiguration: the acceptors of earlier configurations are no longer needed. The payload identifies the configuration
   * from which this holds. From format 3 on.
   */
  Settled: 6,
  /** A part of a draft that is too large for the entry of its batch or migration, which follows the last part. From format 12 on. */
  Part: 7,
} as const;
export type EntryType = (typeof EntryType)[keyof typeof EntryType];

/** The content of one log slot. */
export interface Entry {
  readonly type: EntryType;
  /**
   * Log time, in ms since the Unix epoch by the leader's clock. If other nodes also propose, it may be lower than in an earlier slot; log
   * time then does not advance.
   */
  readonly time: number;
  /** The session of a batch, identified by the slot that opened it. */
  readonly session: number;
  /** Sequence number of the batch within its session, starting at 1. */
  readonly seq: number;
  /**
   * The client's acknowledgment: it knows the outcome of every batch of its session with a lower sequence number, and will not request it
   * again.
   */
  readonly floor: number;
  /** The node whose proposer waits for the outcome. */
  readonly origin: string;
  /**
   * The node whose learner sends the batch's outcome to the proposer, in case the leader's node runs no learner. '' if every node that can
   * lead runs one.
   */
  readonly learner: string;
  /** The entry's content, which is opaque to leaders and acceptors. */
  readonly payload: Uint8Array;
  /**
   * The ballot in which the entry was first proposed, as a string. It is preserved when a later leader re-proposes the entry. Undefined
   * before format 2.
   */
  readonly firstBallot?: string | undefined;
  /** The deadline of a batch, in log time. The batch has no effect in a slot with a later time. Undefined if there is no deadline. */
  readonly until?: number | undefined;
  /**
   * From format 12 on, in a log of a replicated value: the writes and results of a batch, or the state after a barrier's migration, as one
   * replica has computed them. Only an entry with `firstBallot` has one. Its encoding is internal.
   */
  readonly draft?: Uint8Array | undefined;
}

const EMPTY_BYTES = new Uint8Array(0);

/** Creates an entry without commands. `time` is the log time in ms. */
export const emptyEntry = (type: typeof EntryType.Noop | typeof EntryType.Tick, time: number): Entry => ({
  type,
  time,
  session: 0,
  seq: 0,
  floor: 0,
  origin: '',
  learner: '',
  payload: EMPTY_BYTES,
  firstBallot: undefined,
  until: undefined,
  draft: undefined,
});

/**
 * Creates a barrier: the first entry of a new leader, after which earlier leaders' proposals have no effect. `version` is given only if the
 * entry also activates another state machine version.
 */
export const barrierEntry = (time: number, firstBallot: string, format: number, version?: number): Entry => {
  const payload = new Uint8Array(version === undefined ? 1 : 5);
  payload[0] = format;
  if (version !== undefined) new DataView(payload.buffer).setUint32(1, version);
  return { ...emptyEntry(EntryType.Noop, time), type: EntryType.Barrier, payload, firstBallot };
};

/** Returns the state machine version that the entry activates, if any. Only a barrier (a leader's first entry) can activate one. */
export const versionOf = ({ type, payload }: Entry): number | undefined =>
  type === EntryType.Barrier && payload.length >= 5 ? new DataView(payload.buffer, payload.byteOffset).getUint32(1) : undefined;

/** Creates an entry with which a leader starts or completes a membership change. */
export const memberEntry = (
  type: typeof EntryType.Members | typeof EntryType.Settled,
  time: number,
  firstBallot: string,
  payload: Uint8Array,
): Entry => ({ ...emptyEntry(EntryType.Noop, time), type, payload, firstBallot });

/** The first log format that supports membership changes. */
export const MEMBERS_FORMAT = 3;
/** The first log format in which a membership change can also set the group's quorum rule, such as majority or weighted voting. */
export const QUORUMS_FORMAT = 4;

/**
 * The first log format in which a deposed leader's entries of every type have no effect after a later leader's first entry (barrier). That
 * includes the deposed leader's own barrier, which could otherwise revive its entries.
 */
export const GIVEN_UP_FORMAT = 5;

/**
 * The first log format in which the state after each command is made equal to what a snapshot of it would restore, and values that
 * snapshots cannot preserve are refused.
 */
export const EXACT_FORMAT = 7;

/** The first format in which each slot is a transaction on the replicated value, with tracked writes and an undo log. */
export const TRACKED_FORMAT = 8;

/** The first format in which the checksum of SQLite's named writes covers every write. */
export const COMPLETE_CHECKSUM_FORMAT = 9;

/** The first format in which a command that throws is an ordinary result, and one digest covers a slot's results, throws and writes. */
export const THROWN_RESULT_FORMAT = 10;

/** The first format in which a majority confirms each write of a value, and commands see log time and seeded randomness through the globals. */
export const CONFIRMED_FORMAT = 11;

/** The first format in which one replica runs the commands of a value, and the log carries their writes. */
export const DRAFT_FORMAT = 12;

/** The first format with the corrected replies of Lua scripts. */
export const SCRIPT_REPLIES_FORMAT = 12;

/** Returns the oldest log format that can represent the configuration. */
export const formatOfMembers = ({ quorums }: Pick<Configuration, 'quorums'>): number =>
  quorums === undefined ? MEMBERS_FORMAT : QUORUMS_FORMAT;

/** Returns the min format that the log has from this entry on, or undefined if the entry does not imply one. */
export const formatOf = ({ type, firstBallot, payload }: Entry): number | undefined => {
  if (type === EntryType.Barrier) return payload[0];
  if (type === EntryType.Members) return formatOfMembers(decodeMembership(payload).newest);
  if (type === EntryType.Settled) return MEMBERS_FORMAT;
  return firstBallot === undefined ? undefined : 2;
};

/**
 * The newest log format that this version reads and writes. A format covers both entries and snapshots.
 *
 * | format | first written by | contents |
 * |---|---|---|
 * | 1 | 524464f | logs, checkpoints and snapshots of the first release |
 * | 2 | 765c4fc | entries carry their first ballot and a deadline; each leader starts with a barrier entry; snapshots record the last barrier |
 * | 3 | a4436a4 | membership-change entries; snapshots include the membership |
 * | 4 | 9a5b643 | membership entries and snapshots also include the quorum rule |
 * | 5 | 4678282 | same encoding; a deposed leader's entries of every type have no effect. Learners report which data they have |
 * | 6 | db7e722e | barriers can activate a state machine version; snapshots record their version |
 * | 7 | 209a3f0 | same encoding; after a command, the state equals what a snapshot would restore; values that snapshots cannot preserve are refused |
 * | 8 | 055e6179 | the same entries, executed as transactions with an undo log; snapshots of values are streamed and hold no commands; superseded entries do not advance log time |
 * | 9 | 00a118bd | same encoding; the checksum of SQLite's named writes also covers virtual tables, failed statements and migrations |
 * | 10 | 74a731bc | each command of a value is its own transaction, and its error is its result; replicas compare their writes; a new log records the initial state of a value |
 * | 11 | d12655255 | a majority confirms the writes of a value; its commands see log time and seeded randomness through the globals, and take idempotency keys; a value records the keys of `initial`; the lock table records the outcomes of jobs |
 * | 12 | 2774102fa | one replica runs the commands and migrations of a value, and entries carry the outcome as a draft; snapshots hold the id of the state; corrected replies of Lua scripts; the rules of `ValueRules.followsFormat12`; only the types of `values/data-types.ts`, which include `Temporal` and `Float16Array` |
 *
 * Every version can open the data of all earlier versions. The last barrier determines the log's format, so all replicas switch at the same
 * slot. A new log starts with the newest format that its nodes support (`InitialFormatNegotiation`). A log in `PREVIOUS_FORMAT` switches
 * by itself (`FormatSwitch`), and one below `OLDEST_LIVE_FORMAT` with the next leader's barrier. A switch is irreversible: older versions
 * then refuse to start on the data.
 *
 * To change the format, give entries and snapshots an encoding that is unique to the new format, increment this number, and add a row.
 */
export const NEWEST_FORMAT = SCRIPT_REPLIES_FORMAT;

/** The oldest format in which a log takes commands. Older logs are only replayed. (`RULES.md` §16) */
export const OLDEST_LIVE_FORMAT = CONFIRMED_FORMAT;

/** The format from which a log switches to `NEWEST_FORMAT` by itself. */
export const PREVIOUS_FORMAT = CONFIRMED_FORMAT;

/** Returns true if ballot `a` is lower than `b`, comparing rounds and then nodes. Both are strings, as in `Entry.firstBallot`. */
export const isLowerBallot = (a: string, b: string): boolean => {
  const rounds = Number.parseInt(a, 10) - Number.parseInt(b, 10);
  return rounds < 0 || (rounds === 0 && a < b);
};

/**
 * True if the entry comes from a deposed leader: it was first proposed in a ballot below `ballot`, that of the leader in effect at its
 * slot. Such an entry must not advance log time, because the newer leader began without it, possibly at an earlier time. Once any leader is
 * in effect, also true for gap-filling no-ops, which have no ballot.
 */
export const isSuperseded = ({ type, firstBallot }: Entry, ballot: string | undefined): boolean => {
  if (ballot === undefined || firstBallot === ballot) return false;
  return firstBallot === undefined ? type === EntryType.Noop : isLowerBallot(firstBallot, ballot);
};

/**
 * True if two log entries are the same proposal. Payload lengths are compared instead of payloads: only a batch of commands can be proposed
 * twice, and its session, sequence number and draft identify it.
 */
export const sameEntry = (a: Entry, b: Entry): boolean =>
  a === b ||
  (a.type === b.type &&
    a.time === b.time &&
    a.session === b.session &&
    a.seq === b.seq &&
    a.origin === b.origin &&
    a.firstBallot === b.firstBallot &&
    a.until === b.until &&
    a.payload.length === b.payload.length &&
    sameDraft(a.draft, b.draft));

/** Flag in an encoded entry's type byte: the entry includes the ballot in which it was first proposed, and its deadline. */
const HAS_BALLOT = 0x10;
/** Flag in an encoded entry's type byte, only together with `HAS_BALLOT`: a draft precedes the payload. */
const HAS_DRAFT = 0x20;
/** The value written in an encoded entry's deadline field (`until`) if the entry has no deadline. */
const NO_DEADLINE = Number.POSITIVE_INFINITY;

/** Returns the number of bytes that `writeEntry` writes. */
export const sizeOfEntry = ({
  origin,
  learner,
  payload,
  firstBallot,
  draft,
}: Pick<Entry, 'origin' | 'learner' | 'payload' | 'firstBallot' | 'draft'>): number =>
  MIN_ENTRY +
  origin.length +
  learner.length +
  payload.length +
  (firstBallot === undefined ? 0 : firstBallot.length + 9 + (draft === undefined ? 0 : draft.length + 4));

/** Returns the size in bytes of an entry's payload and draft. */
export const contentBytesOf = ({ payload, draft }: Entry): number => payload.length + (draft?.length ?? 0);

/** Min size of an entry in bytes, used to validate the entry count in a message. */
export const MIN_ENTRY = 39;

/** Writes one entry of the log. */
export const writeEntry = (entry: Entry, writer: ByteWriter): void => {
  const { firstBallot, until = NO_DEADLINE, draft } = entry;
  if (firstBallot === undefined) writer.u8(entry.type);
  else {
    writer.u8(entry.type + HAS_BALLOT + (draft === undefined ? 0 : HAS_DRAFT));
    writer.ascii(firstBallot);
    writer.f64(until);
  }
  writer.f64(entry.time);
  writer.f64(entry.session);
  writer.f64(entry.seq);
  writer.f64(entry.floor);
  writer.ascii(entry.origin);
  writer.ascii(entry.learner);
  if (draft !== undefined && firstBallot !== undefined) writer.blob(draft);
  writer.blob(entry.payload);
};

/**
 * Builds the error for an unknown entry type. A version that introduces a type first switches the log to a newer format, so only a node
 * that missed that upgrade encounters one.
 */
const unknownEntry = (type: number): StorageError =>
  new StorageError(
    'UNKNOWN_FORMAT',
    `a log entry has the unknown type ${type}: the log was written by a newer version of Synod, and this one reads formats 1 to ${NEWEST_FORMAT}. Install the version that the other nodes run. The data of this node is unchanged`,
  );

/** Reads one log entry. Throws `StorageError` (`UNKNOWN_FORMAT`) or `MalformedError`. */
export const readEntry = (reader: ByteReader): Entry => {
  const first = reader.u8();
  const type = first % HAS_BALLOT;
  const flags = first - type;
  const isKnown =
    flags === HAS_BALLOT + HAS_DRAFT
      ? type === EntryType.Batch || type === EntryType.Barrier || type === EntryType.Part
      : type <= (flags === HAS_BALLOT ? EntryType.Settled : EntryType.Batch) && flags <= HAS_BALLOT;
  if (!isKnown) throw unknownEntry(first);
  const firstBallot = first < HAS_BALLOT ? undefined : reader.ascii();
  const until = first < HAS_BALLOT ? NO_DEADLINE : reader.f64();
  const time = reader.f64();
  if (!Number.isFinite(time) || Number.isNaN(until)) throw new MalformedError(`log time ${time}, last moment ${until}`);
  const session = reader.index();
  const seq = reader.index();
  const floor = reader.index();
  const origin = reader.ascii();
  const learner = reader.ascii();
  const draft = flags > HAS_BALLOT ? reader.blob() : undefined;
  return {
    type: type as EntryType,
    time,
    session,
    seq,
    floor,
    origin,
    learner,
    payload: reader.blob(),
    firstBallot,
    until: until === NO_DEADLINE ? undefined : until,
    draft,
  };
};

export const sizeOfEntries = (entries: readonly Entry[]): number => {
  let size = 4;
  for (const entry of entries) size += sizeOfEntry(entry);
  return size;
};

/** Writes the number of entries, followed by the entries. `readEntries` is the inverse. */
export const writeEntries = (entries: readonly Entry[], writer: ByteWriter): void => {
  writer.u32(entries.length);
  for (const entry of entries) writeEntry(entry, writer);
};

export const readEntries = (reader: ByteReader): readonly Entry[] => {
  const entries = new Array<Entry>(reader.count(MIN_ENTRY));
  for (let i = 0; i < entries.length; i++) entries[i] = readEntry(reader);
  return entries;
};

/** Codec for a message field that holds entries. */
export const entriesField: Field<readonly Entry[]> = { size: sizeOfEntries, write: writeEntries, read: readEntries };
