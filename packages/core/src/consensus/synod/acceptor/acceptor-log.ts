import type { RecoveredRole } from '../../../actor/actor.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { blob, structure } from '../../../encoding/field-codecs.js';
import { type Membership, membershipField } from '../../../replication/log/membership.js';
import { type Ballot, ballotField, ballotOf, higherBallot, NO_BALLOT, type Step, stepField } from '../../ballot.js';
import { type AdmissionState, admissionField, noAdmission, replayAdmission } from '../../enrolment/admission-log.js';
import { recordOf, unknownRecord } from '../../storage-records.js';

/**
 * A single-decree acceptor's durable state: its promise, the ballot and value of its last vote, and the records of which nodes may vote.
 */
export interface AcceptorState {
  /** The highest ballot promised. The acceptor does not vote at lower ballots. */
  promised: Ballot;
  /** The ballot of the last vote, with its step (the voting round within that ballot). */
  voted: Step;
  /** The value of the last vote; empty before the first vote. */
  value: Uint8Array;
  readonly admission: AdmissionState;
  /** The group's membership; set only after a reconfiguration. */
  members?: Membership;
}

/**
 * Record kinds. 2 and 5 are retired: they stored votes without a step (the voting round within a ballot). The other missing numbers belong
 * to `VoterAdmission`, which records which nodes may vote.
 */
const Kind = { Promise: 1, Vote: 9, Head: 10, Members: 11, HeadAndMembers: 12 } as const;
const RETIRED_RECORD_KINDS = [2, 5];

const NO_BYTES = new Uint8Array(0);

const vote = structure<{ readonly at: Step; readonly value: Uint8Array }>({ at: stepField, value: blob });
const state = { promised: ballotField, voted: stepField, value: blob, admission: admissionField };
const head = structure<Omit<AcceptorState, 'members'>>(state);
const headAndMembers = structure<Required<AcceptorState>>({ ...state, members: membershipField });

export const promiseRecord = (ballot: Ballot): Uint8Array => recordOf(Kind.Promise, ballotField, ballot);

/** Encodes a vote and its implied promise as one record, so that both become durable atomically. */
export const voteRecord = (at: Step, value: Uint8Array): Uint8Array => recordOf(Kind.Vote, vote, { at, value });

/** Encodes the acceptor's whole current state as a single chunk. */
export const acceptorCheckpoint = ({ members, ...others }: AcceptorState): Uint8Array =>
  members === undefined ? recordOf(Kind.Head, head, others) : recordOf(Kind.HeadAndMembers, headAndMembers, { ...others, members });

/**
 * Encodes the membership as a storage record. The acceptor persists it before it answers a ballot of a new term (reconfiguration phase).
 */
export const membersRecord = (membership: Membership): Uint8Array => recordOf(Kind.Members, membershipField, membership);

/**
 * Rebuilds the acceptor's state from its checkpoint and records. Throws `MalformedError` if they were not written by an acceptor, and
 * `StorageError` (`UNKNOWN_FORMAT`) if they were written by the acceptor of another version.
 */
export const recoverAcceptor = ({ checkpoint = [], records }: RecoveredRole): AcceptorState => {
  const state: AcceptorState = { promised: NO_BALLOT, voted: NO_BALLOT, value: NO_BYTES, admission: noAdmission() };
  for (const chunk of checkpoint) replay(state, new ByteReader(chunk));
  for (const record of records) replay(state, new ByteReader(record));
  return state;
};

const replay = (state: AcceptorState, reader: ByteReader): void => {
  const kind = reader.u8();
  switch (kind) {
    case Kind.Promise:
      state.promised = higherBallot(state.promised, ballotField.read(reader));
      break;
    case Kind.Vote: {
      const { at, value } = vote.read(reader);
      state.promised = higherBallot(state.promised, ballotOf(at));
      state.voted = at;
      state.value = value;
      break;
    }
    case Kind.Head:
      Object.assign(state, head.read(reader));
      break;
    case Kind.HeadAndMembers:
      Object.assign(state, headAndMembers.read(reader));
      break;
    case Kind.Members:
      state.members = membershipField.read(reader);
      break;
    default:
      if (!replayAdmission(state.admission, kind, reader)) throw unknownRecord(kind, RETIRED_RECORD_KINDS);
  }
};
