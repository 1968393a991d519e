import { flag, index, list, message, oneOf, orNone, since, structure, text, u32 } from '../../../encoding/field-codecs.js';
import { type ChecksumAt, checksumAt } from '../../../replication/divergence/checksum-chain.js';
import type { KindOnly } from './any-role.js';
import { Kind } from './kinds.js';

// The messages by which replicas confirm their writes. (`RULES.md` §4.13) They are sent only in log format 11 and later.

/**
 * - `agreeing`: it knows of no replica with other unconfirmed writes.
 * - `contested`: it knows of one.
 * - `outnumbered`: its writes cannot get a majority, so it waits for a tie to be broken.
 * - `stateless`: it needs a copy of another replica's state.
 * - `copied`: it has copied disputed writes, and does not vote for them, or it lags and its vote forbids the copy.
 * - `passive`: it runs with `confirm: false`, and only answers requests.
 * - `witness`: it has no replica, and holds the checksum of one.
 */
export type ConfirmationStanding = 'agreeing' | 'contested' | 'outnumbered' | 'stateless' | 'copied' | 'passive' | 'witness';

/** The facts from which an operator learns why replicas differ. */
export interface DisputeEvidence {
  readonly nodeVersion: string;
  readonly timeZone: string;
  /** The wall clock at the start of the replica. It only selects the preferred winner of a tie. */
  readonly startedAt: number;
  /** The digest after each command of the sender's first unconfirmed slot, if that has several. */
  readonly commands: readonly number[];
}

/** From another learner, or from the acceptor of a witness. Everything in it is in the sender's `ConfirmationRecord`. */
export interface ConfirmationReport {
  readonly kind: 'synod:confirmationReport';
  readonly standing: ConfirmationStanding;
  /** The highest tie-break round that the sender knows of. It confirms nothing in a lower one. */
  readonly promised: number;
  /** The round to which `votes` and `confirmed` belong. */
  readonly round: number;
  /** The checksums that the sender vouches for, oldest first. All but the last only serve to locate a difference. */
  readonly votes: readonly ChecksumAt[];
  /** A checksum that a majority has voted for. */
  readonly confirmed: ChecksumAt;
  /** A `subscription` asks for a report now, and after each slot for a while. */
  readonly wants: 'nothing' | 'report' | 'subscription';
  readonly evidence: DisputeEvidence | undefined;
}

/** From a learner to the acceptor of a witness, which responds with a `ConfirmationReport`. */
export interface WitnessRequest {
  readonly kind: 'synod:witnessRequest';
  readonly round: number;
  /** The checksum that the witness should hold. Undefined if the sender only asks which one it holds. */
  readonly vote: ChecksumAt | undefined;
  /** The sender's confirmed position. */
  readonly confirmedEnd: number;
  /** The sender's checksum at the position that the witness last reported. It shows that `vote` continues the checksum held there. */
  readonly base: ChecksumAt;
  /** True if the sender and the witness are a majority. */
  readonly isDecisive: boolean;
}

/** From a learner to a proposer: new commands must be refused, unsent, for the next `ms`. */
export interface WriteRefusal {
  readonly kind: 'synod:writeRefusal';
  /** The name of the only command to refuse. Undefined if it applies to all. */
  readonly command: string | undefined;
  readonly reason: string;
  readonly ms: number;
}

/** Timer: repeat the requests for reports, while writes are unconfirmed. */
export type ConfirmationTimer = KindOnly<'synod:confirmationTimer'>;

export const confirmationReportCodec = since(
  17,
  message<ConfirmationReport>(Kind.confirmationReport, {
    standing: oneOf('agreeing', 'contested', 'outnumbered', 'stateless', 'passive', 'witness', 'copied'),
    promised: index,
    round: index,
    votes: list(checksumAt, 12),
    confirmed: checksumAt,
    wants: oneOf('nothing', 'report', 'subscription'),
    evidence: orNone(structure<DisputeEvidence>({ nodeVersion: text, timeZone: text, startedAt: index, commands: list(u32, 4) })),
  }),
);

export const witnessRequestCodec = since(
  17,
  message<WitnessRequest>(Kind.witnessRequest, {
    round: index,
    vote: orNone(checksumAt),
    confirmedEnd: index,
    base: checksumAt,
    isDecisive: flag,
  }),
);

export const writeRefusalCodec = since(17, message<WriteRefusal>(Kind.writeRefusal, { command: orNone(text), reason: text, ms: u32 }));
