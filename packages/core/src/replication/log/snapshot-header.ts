import { ByteReader, ByteWriter, sizeOfAscii, sizeOfBlob } from '../../encoding/byte-reader-writer.js';
import { StorageError } from '../../errors.js';
import { CONFIRMED_FORMAT, DRAFT_FORMAT, MEMBERS_FORMAT, NEWEST_FORMAT } from './entry.js';
import { decodeMembership, encodeMembership, type Membership } from './membership.js';

/** The snapshot header, which precedes the state machine's state. */
export interface SnapshotHeader {
  /** The log's format version when the snapshot was taken, which also determines how the snapshot is encoded. */
  readonly format: number;
  /** The snapshot covers all slots below this one. */
  readonly next: number;
  readonly time: number;
  /** The ballot of the leader whose proposals take effect at this point of the log, as set by that leader's first entry (barrier). */
  readonly ballot: string | undefined;
  readonly membership: Membership | undefined;
  readonly sessions: Uint8Array;
  /** The encoded `ChecksumChain`, from format 11 on. */
  readonly chain?: Uint8Array | undefined;
  /** The encoded `DraftChain`, from format 12 on. */
  readonly drafts?: Uint8Array | undefined;
  /** The encoded change log of recently executed batches, if it is retained. */
  readonly changes: Uint8Array | undefined;
  /**
   * The encoded `SkipHistory`: the slots of batches in which commands threw and were skipped. Absent if an older release wrote the
   * snapshot.
   */
  readonly passed?: Uint8Array | undefined;
  /** Encoded state machine calls to replay after restoring the state that follows this header. Present if that state is an earlier copy. */
  readonly since?: Uint8Array | undefined;
  /** The encoded parts of an initial state that is still incomplete (`InitialStateAssembler`). */
  readonly initial?: Uint8Array | undefined;
}

const EMPTY_BYTES = new Uint8Array(0);

/** Encodes an empty change feed buffer that starts at slot `next`, for snapshots that retain no executed batches. */
const noChanges = (next: number): Uint8Array => {
  const writer = new ByteWriter(12);
  writer.f64(next);
  writer.u32(0);
  return writer.bytes;
};

export const encodeSnapshotHeader = (header: SnapshotHeader): Uint8Array => {
  const { format, next, time, ballot = '', membership, sessions, passed, initial } = header;
  const chain = format < CONFIRMED_FORMAT ? undefined : (header.chain ?? EMPTY_BYTES);
  const drafts = format < DRAFT_FORMAT ? undefined : (header.drafts ?? EMPTY_BYTES);
  const { since = initial && EMPTY_BYTES, changes = passed && noChanges(next) } = header;
  const members = membership === undefined ? EMPTY_BYTES : encodeMembership(membership);
  const formatFieldBytes = (format > 1 ? sizeOfAscii(ballot) : 0) + (format >= MEMBERS_FORMAT ? sizeOfBlob(members) : 0);
  const writer = new ByteWriter(
    21 +
      sessions.length +
      formatFieldBytes +
      [chain, drafts, changes, passed, since, initial].reduce((size, blob) => size + (blob === undefined ? 0 : sizeOfBlob(blob)), 0),
  );
  writer.u8(format);
  writer.f64(next);
  writer.f64(time);
  if (format > 1) writer.ascii(ballot);
  if (format >= MEMBERS_FORMAT) writer.blob(members);
  writer.blob(sessions);
  if (chain !== undefined) writer.blob(chain);
  if (drafts !== undefined) writer.blob(drafts);
  // The optional fields come last, because older releases stop reading before them.
  if (changes !== undefined) writer.blob(changes);
  if (passed !== undefined) writer.blob(passed);
  if (since !== undefined) writer.blob(since);
  if (initial !== undefined) writer.blob(initial);
  return writer.bytes;
};

/** Decodes a snapshot header. Throws `MalformedError` or `StorageError` (`SNAPSHOT_VERSION`). */
export const decodeSnapshotHeader = (chunk: Uint8Array): SnapshotHeader => {
  const reader = new ByteReader(chunk);
  const format = reader.u8();
  if (format < 1 || format > NEWEST_FORMAT) throw new StorageError('SNAPSHOT_VERSION', newerFormatMessage('a snapshot', format));
  const next = reader.index();
  const time = reader.f64();
  const ballot = format === 1 ? '' : reader.ascii();
  const members = format < MEMBERS_FORMAT ? EMPTY_BYTES : reader.blob();
  const sessions = reader.blob();
  const chain = format < CONFIRMED_FORMAT ? undefined : reader.blob();
  const drafts = format < DRAFT_FORMAT ? undefined : reader.blob();
  const changes = reader.remaining > 0 ? reader.blob() : undefined;
  const passed = reader.remaining > 0 ? reader.blob() : undefined;
  const calls = reader.remaining > 0 ? reader.blob() : undefined;
  const initial = reader.remaining > 0 ? reader.blob() : undefined;
  const since = initial === undefined ? calls : undefined;
  const membership = members.length === 0 ? undefined : decodeMembership(members);
  return { format, next, time, ballot: ballot || undefined, membership, sessions, chain, drafts, changes, passed, since, initial };
};

/**
 * Reads from the start of a snapshot's header the first slot that the snapshot does not cover (`next`), and the log's time at that point.
 */
export const snapshotPositionOf = (snapshot: Uint8Array): { readonly next: number; readonly time: number } => {
  const reader = new ByteReader(snapshot);
  reader.u8();
  return { next: reader.index(), time: reader.f64() };
};

/** Builds the error message for data in a format that this version does not support. */
export const newerFormatMessage = (what: string, format: number): string =>
  `${what} has format ${format}, but this version of Synod reads formats 1 to ${NEWEST_FORMAT}. Install the version that wrote it, or a later one`;
