import type { RecoveredRole } from '../../../actor/actor.js';
import { ByteReader, ByteWriter } from '../../../encoding/byte-reader-writer.js';
import { blob, index, structure, text } from '../../../encoding/field-codecs.js';
import { type Membership, membershipField } from '../../../replication/log/membership.js';
import { type Ballot, ballotField, NO_BALLOT, sameBallot } from '../../ballot.js';
import { type AdmissionState, admissionField, noAdmission, replayAdmission } from '../../enrolment/admission-log.js';
import { baseRoundOfPhase, firstCountedPhase } from '../../membership/reconfiguration-phase-numbering.js';
import { recordOf, unknownRecord } from '../../storage-records.js';
import type { ProposerFencingCounter } from '../messages.js';
import { ages as agesField } from '../wire.js';

/** An acceptor's state for one key. Immutable: updates replace it. */
export interface Register {
  /** The highest promised ballot. The acceptor never votes for a lower one. */
  readonly promised: Ballot;
  /** The ballot of the last vote, which was for `state`. */
  readonly accepted: Ballot;
  readonly state: Uint8Array;
}

export const NO_REGISTER: Register = Object.freeze({ promised: NO_BALLOT, accepted: NO_BALLOT, state: new Uint8Array() });

export interface AcceptorState {
  readonly registers: Map<string, Register>;
  /**
   * For each proposer, the min fencing counter (age) that its messages must carry. The counter rises with each deleted key that the
   * proposer is made to forget, so messages sent before a deletion are rejected.
   */
  readonly ages: Map<string, number>;
  /** The highest round ever promised for any key, including deleted keys. */
  round: number;
  /**
   * Upper bound on the ballot rounds of all tombstones that were garbage-collected. A missing key is treated as having promised a higher
   * round.
   */
  erased: number;
  readonly admission: AdmissionState;
  /** The known membership; set once the membership has changed. */
  members?: KnownMembers;
}

export interface KnownMembers {
  readonly membership: Membership;
  /** The acceptor refuses, for all keys, the ballots of reconfiguration phases (terms) numbered below this one. */
  readonly least: number;
}

/**
 * Record kinds, stored in a record's first byte. The other values are used by the records of `VoterAdmission`, which tracks which nodes may
 * vote.
 */
const Kind = { Register: 1, Erase: 2, Head: 5, Members: 11 } as const;

const registerField = structure<Register>({ promised: ballotField, accepted: ballotField, state: blob });
const erasure = structure<{ key: string; ballot: Ballot; ages: readonly ProposerFencingCounter[] }>({
  key: text,
  ballot: ballotField,
  ages: agesField,
});
const head = structure<{ round: number; ages: readonly ProposerFencingCounter[]; admission: AdmissionState }>({
  round: index,
  ages: agesField,
  admission: admissionField,
});

const membersField = structure<KnownMembers>({ membership: membershipField, least: index });

/** Returns the approximate size in bytes of a key and its register, in memory and in a checkpoint. */
export const bytesOf = (key: string, register: Register): number => text.size(key) + registerField.size(register);

const writeRegister = (key: string, register: Register, writer: ByteWriter): void => {
  writer.u8(Kind.Register);
  text.write(key, writer);
  registerField.write(register, writer);
};

/** Encodes a key's whole state as one record, so that a vote and its accompanying promises become durable atomically. */
export const registerRecord = (key: string, register: Register): Uint8Array => {
  const writer = new ByteWriter(1 + bytesOf(key, register));
  writeRegister(key, register, writer);
  return writer.bytes;
};

/**
 * Encodes a storage record for garbage-collecting a deleted key. Replaying it removes the key if it still holds the tombstone of `ballot`,
 * and raises the counters (`ages`) by which proposers' messages from before the deletion are rejected.
 */
export const eraseRecord = (key: string, ballot: Ballot, ages: readonly ProposerFencingCounter[]): Uint8Array =>
  recordOf(Kind.Erase, erasure, { key, ballot, ages });

/**
 * Returns the acceptor's state for a key. A missing key may be a garbage-collected tombstone, so it gets a promise above the rounds of all
 * such tombstones. The proposers' fencing counters (`ProposerFencingCounter`) are not enough to reject older ballots: a proposer whose data
 * was lost or replaced by an old copy may reach the same counter again.
 */
export const registerOf = ({ registers, erased }: AcceptorState, key: string): Register =>
  registers.get(key) ?? { ...NO_REGISTER, promised: { round: erased + 1, node: '' } };

/** Stores a key's promise and vote in memory, and updates the highest round that the acceptor has promised for any key. */
export const storeRegister = (state: AcceptorState, key: string, register: Register): void => {
  state.registers.set(key, register);
  state.round = Math.max(state.round, register.promised.round);
};

/**
 * Erases a deleted key if it has had no promise or vote since the tombstone of `ballot`, and raises the counters (`ages`) that reject
 * proposers' messages from before the deletion. A higher promise is kept, or the acceptor could break it by voting at a lower ballot.
 * Returns true if nothing is left of the key.
 */
export const erase = (state: AcceptorState, key: string, ballot: Ballot, ages: readonly ProposerFencingCounter[]): boolean => {
  for (const { node, age } of ages) state.ages.set(node, Math.max(age, state.ages.get(node) ?? 0));
  const { promised, accepted } = state.registers.get(key) ?? NO_REGISTER;
  if (sameBallot(accepted, ballot) && sameBallot(promised, ballot)) {
    state.registers.delete(key);
    state.erased = Math.max(state.erased, ballot.round);
  }
  return !state.registers.has(key);
};

/** Encodes the membership as a storage record. It must be durable before the acceptor responds in a new term (reconfiguration phase). */
export const membersRecord = (members: KnownMembers): Uint8Array => recordOf(Kind.Members, membersField, members);

/**
 * Stores a new membership, and removes and returns the keys untouched since before an earlier reconfiguration. Their votes no longer count,
 * because that reconfiguration rewrote every chosen value that was not deleted.
 */
export const storeMembers = (state: AcceptorState, members: KnownMembers): readonly [string, Register][] => {
  state.members = members;
  const first = baseRoundOfPhase(firstCountedPhase(members.least));
  const old = [...state.registers].filter(([, { promised }]) => promised.round < first);
  for (const [key] of old) state.registers.delete(key);
  return old;
};

/** Encodes a checkpoint's header record: the highest promised round, the proposers' fencing counters, and which nodes may vote. */
export const headRecord = ({ round, ages, admission }: AcceptorState): Uint8Array =>
  recordOf(Kind.Head, head, { round, ages: Array.from(ages, ([node, age]) => ({ node, age })), admission });

/** Approximate size in bytes of a checkpoint chunk. Chunks are small so that producing one does not stall the node. */
const CHECKPOINT_CHUNK_BYTES = 64 * 1024;

/** Returns the whole state in chunks, from a point-in-time view that later votes do not affect. */
export const acceptorCheckpoint = (state: AcceptorState): Iterable<Uint8Array> => {
  const { members } = state;
  const first = headRecord(state);
  const registers = [...state.registers];
  return {
    *[Symbol.iterator]() {
      yield first;
      if (members !== undefined) yield membersRecord(members);
      for (let at = 0; at < registers.length;) {
        const from = at;
        for (let bytes = 0; at < registers.length && bytes < CHECKPOINT_CHUNK_BYTES; at++) {
          const [key, register] = registers[at] as [string, Register];
          bytes += bytesOf(key, register);
        }
        const chunk = registers.slice(from, at);
        const writer = new ByteWriter(chunk.reduce((size, [key, register]) => size + 1 + bytesOf(key, register), 0));
        for (const [key, register] of chunk) writeRegister(key, register, writer);
        yield writer.bytes;
      }
    },
  };
};

/**
 * Rebuilds the acceptor state from its checkpoint and records. Throws `MalformedError` if an acceptor did not write them, and
 * `StorageError` (`UNKNOWN_FORMAT`) if an acceptor of another version did.
 */
export const recoverAcceptor = ({ checkpoint = [], records }: RecoveredRole): AcceptorState => {
  const state: AcceptorState = { registers: new Map(), ages: new Map(), round: 0, erased: 0, admission: noAdmission() };
  for (const chunks of [checkpoint, records])
    for (const chunk of chunks) for (const reader = new ByteReader(chunk); reader.remaining > 0;) replay(state, reader);
  return state;
};

const replay = (state: AcceptorState, reader: ByteReader): void => {
  const kind = reader.u8();
  switch (kind) {
    case Kind.Register: {
      const key = text.read(reader);
      const register = registerField.read(reader);
      // Copy the state, so that it does not keep the larger chunk in memory.
      storeRegister(state, key, { ...register, state: register.state.slice() });
      break;
    }
    case Kind.Erase: {
      const { key, ballot, ages } = erasure.read(reader);
      erase(state, key, ballot, ages);
      break;
    }
    case Kind.Head: {
      const { round, ages, admission } = head.read(reader);
      // The checkpoint does not store the highest round of any erased tombstone, so use the highest promised round as its upper bound.
      Object.assign(state, { round, erased: round, admission });
      for (const { node, age } of ages) state.ages.set(node, age);
      break;
    }
    case Kind.Members:
      storeMembers(state, membersField.read(reader));
      break;
    default:
      if (!replayAdmission(state.admission, kind, reader)) throw unknownRecord(kind);
  }
};
