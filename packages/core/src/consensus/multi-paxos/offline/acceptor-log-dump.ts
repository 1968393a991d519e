import type { RecoveredRole } from '../../../actor/actor.js';
import type { TraceEvent } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { index } from '../../../encoding/field-codecs.js';
import { readEntries } from '../../../replication/log/entry.js';
import { membershipField } from '../../../replication/log/membership.js';
import { ballotField, formatBallot, readStep } from '../../ballot.js';
import { noAdmission, replayAdmission } from '../../enrolment/admission-log.js';
import { lastEpochOf } from '../../enrolment/data-epochs.js';
import { head, Kind, readLearned, recoverAcceptor, TIME_OFFSET_BIAS_MS } from '../acceptor/acceptor-log.js';

/** Human-readable summary of the data that a log's acceptor has persisted. */
export interface AcceptorLogDump {
  readonly promised: string;
  /** The commit index: all slots below it are chosen. */
  readonly chosen: number;
  /** All slots below this one are truncated, because snapshots cover them. */
  readonly truncatedBelow: number;
  /** The slots with votes: their count, the first, and the one after the last. */
  readonly votes: { readonly count: number; readonly first: number; readonly end: number };
  /** True if the acceptor had gained the right to vote. */
  readonly formed: boolean;
  /** The fingerprint of the quorum system under which the acceptor votes. */
  readonly quorums: string;
  readonly epoch: number;
  /** The members' names. Undefined if the membership never changed. */
  readonly members?: readonly string[];
  /** Yields each record as the event that the acceptor traces for it, oldest first. */
  events(): Iterable<TraceEvent>;
}

/**
 * Decodes, for inspection, the data persisted by an acceptor of Multi-Paxos or of another log built with `replicatedLog`. Does not need the
 * state machine. Throws `MalformedError` or `StorageError` (`UNKNOWN_FORMAT`) if something else wrote the data.
 */
export const readAcceptorLog = (recovered: RecoveredRole): AcceptorLogDump => {
  const records = [...recovered.records];
  const { promised, log, admission, membership } = recoverAcceptor({ ...recovered, records });
  // Decode each record to its end: other protocols' records start with the same bytes, but rarely have the same length.
  for (const record of records) decodeEvent(record);
  const slots = [...log.votes].map(({ slot }) => slot);
  return {
    promised: formatBallot(promised),
    chosen: log.commit,
    truncatedBelow: log.truncatedBelow,
    votes: {
      count: log.size,
      first: slots.reduce((min, slot) => Math.min(min, slot), Number.POSITIVE_INFINITY),
      end: slots.reduce((max, slot) => Math.max(max, slot + 1), 0),
    },
    formed: admission.formed,
    quorums: admission.quorums,
    epoch: lastEpochOf(admission.epochs).epoch,
    ...(membership && { members: membership.newest.members.map(({ node }) => node) }),
    events: function* () {
      for (const record of records) yield decodeEvent(record);
    },
  };
};

const decodeEvent = (record: Uint8Array): TraceEvent => {
  const reader = new ByteReader(record);
  const event = readEvent(reader.u8(), reader);
  reader.end();
  return event;
};

const readEvent = (kind: number, reader: ByteReader): TraceEvent => {
  switch (kind) {
    case Kind.Promise:
      return { event: 'promise', ballot: ballotField.read(reader) };
    case Kind.Votes: {
      const [ballot, first, commit] = [readStep(reader), reader.index(), reader.index()];
      const entries = readEntries(reader);
      if (entries.length > 0) return { event: 'vote', ballot, first, entries, commit };
      const learned = readLearned(reader);
      if (learned === undefined) return { event: 'commit', below: commit };
      return { event: 'learned entries', first: learned.first, count: learned.voted + learned.entries.length, commit };
    }
    case Kind.Members:
      return { event: 'members', members: membershipField.read(reader).newest.members.map(({ node }) => node) };
    case Kind.Lease:
      return { event: 'lease', longest: index.read(reader) };
    case Kind.Ahead:
      return { event: 'log time offset', ms: index.read(reader) - TIME_OFFSET_BIAS_MS };
    case Kind.Head:
      return { event: 'truncate', below: head.read(reader).truncatedBelow };
    default:
      return admissionEvent(kind, reader);
  }
};

/** Converts a persisted enrolment record, by which acceptors detect that a node has lost data, to a trace event for display. */
const admissionEvent = (kind: number, reader: ByteReader): TraceEvent => {
  const state = noAdmission();
  replayAdmission(state, kind, reader);
  const [other] = state.enrolled;
  if (other !== undefined) return { event: 'enrol', other: other[0], epoch: other[1].epoch.epoch };
  if (state.formed) return { event: 'formed', quorums: state.quorums };
  return { event: state.epochs.nonces.length > 0 ? 'epoch' : 'on record' };
};
