import type { Ballot } from '../ballot.js';
import type { CheckpointDurable } from '../eager-checkpointer.js';
import type { AdmissionMessage, DataDirectoryRecorded, RecordDataDirectoryRetryTimer } from '../enrolment/messages.js';
import type { GroupMigrationRequest, GroupMigrationResponse, MembershipUpdate } from '../membership/dependent-groups.js';
import type { Call } from './client/call.js';

/**
 * Messages between the roles of the single-decree Synod; see `RULES.md` §2. Messages marked local never leave a node. Values are opaque
 * bytes.
 */

// ── to the acceptor ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Phase 1a: asks an acceptor to promise `ballot` and return its last vote. `nonce` is random for each phase 1, because a node started from
 * a stale copy of its data may reuse a ballot, and must not count promises that answered the first use.
 */
export interface Prepare {
  readonly kind: 'prepare';
  readonly ballot: Ballot;
  readonly nonce: number;
}

/** Phase 2a: asks an acceptor to vote for `value` at `ballot`. */
export interface Accept {
  readonly kind: 'accept';
  readonly ballot: Ballot;
  readonly value: Uint8Array;
}

/** Asks an acceptor for its last vote. Sent by a learner that does not know the decision. */
export interface LastVoteRequest {
  readonly kind: 'ask';
}

/** Asks an acceptor for its current promise, without changing it. Sent by a proposer before the first ballot of each incarnation. */
export interface PromisedBallotRequest {
  readonly kind: 'probe';
  readonly nonce: number;
  /**
   * The number of the proposer's reconfiguration phase, or undefined for the initial one. Only acceptors that are eligible in that phase
   * reply.
   */
  readonly term?: number | undefined;
}

// ── to the proposer ──────────────────────────────────────────────────────────────────────────────────────────────────

/** Phase 1b: an acceptor's promise, with its last vote, if any. `voted` is the ballot of that vote, and `value` its value. */
export interface Promise1b {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  /** The nonce of the Prepare that this promise answers. */
  readonly nonce: number;
  readonly voted: Ballot;
  /** The value that the promising acceptor last voted for; empty if it has never voted. */
  readonly value: Uint8Array;
  /** The id of the sender's data directory (its generation), if it became a member after the cluster was formed. */
  readonly by?: string | undefined;
}

/** Phase 2b, to the proposer and to learners; also the answer to `LastVoteRequest`, with the acceptor's last vote. */
export interface Accepted {
  readonly kind: 'accepted';
  readonly ballot: Ballot;
  readonly value: Uint8Array;
}

/** Rejects `ballot`, because the acceptor has promised the higher ballot `promised`. */
export interface Nack {
  readonly kind: 'nack';
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** An acceptor's answer to `PromisedBallotRequest`, with the highest ballot that it has promised. */
export interface PromisedBallotResponse {
  readonly kind: 'probed';
  readonly nonce: number;
  readonly promised: Ballot;
  /** The acceptor's data directory id, which distinguishes it from an earlier node of the same name. Undefined for a founding member. */
  readonly by?: string | undefined;
}

/**
 * Asks a proposer to get a value decided, and to notify the learner of node `origin`. If phase 1 finds a vote, the proposer continues with
 * that vote's value. If not, it proposes `value` when `proposes` is true, and otherwise proposes nothing.
 */
export interface Request {
  readonly kind: 'request';
  readonly origin: string;
  readonly proposes: boolean;
  readonly value: Uint8Array;
}

/** A local timer: resend the current phase's request to the acceptors that have not answered. */
export interface RetryTimer {
  readonly kind: 'retryTimer';
}
/** A local timer: the preempted proposer's backoff has elapsed, so it may try again. */
export interface BackOffTimer {
  readonly kind: 'backOffTimer';
}
/** A local timer: a starting proposer asks the acceptors again for their promises (`PromisedBallotRequest`). */
export interface ProbeTimer {
  readonly kind: 'probeTimer';
}

// ── to the learner ───────────────────────────────────────────────────────────────────────────────────────────────────

/** The decided value, from a proposer that has counted the votes, or from a distinguished learner. */
export interface Chosen {
  readonly kind: 'chosen';
  readonly value: Uint8Array;
}

/** A redirect from a preempted proposer to the proposer of `node`, which has a higher ballot. */
export interface ProposerRedirect {
  readonly kind: 'leaderIs';
  readonly node: string;
}

/** Local, from the client: get a value decided. */
export interface Propose {
  readonly kind: 'propose';
  readonly call: Call;
}

/** Local, from the client: learn the decided value. */
export interface Learn {
  readonly kind: 'learn';
  readonly call: Call;
}

/** Local, from the client: subscribe to the decision, without a deadline. */
export interface WatchDecision {
  readonly kind: 'watch';
}

/** A local timer: query the acceptors for their votes again. */
export interface VoteQueryTimer {
  readonly kind: 'askTimer';
}
/** A local timer: check for expired calls, and whether another request to a proposer is due. */
export interface CallExpiryAndRetryTimer {
  readonly kind: 'lookTimer';
}

// ── to the client of the same node ───────────────────────────────────────────────────────────────────────────────────

/** Local: the decided value. */
export interface Decided {
  readonly kind: 'decided';
  readonly value: Uint8Array;
}

/** Local: the deadlines of these calls have passed, and no decision is known. */
export interface CallsExpired {
  readonly kind: 'expired';
  readonly calls: readonly Call[];
}

export type AcceptorMessage =
  Prepare | Accept | LastVoteRequest | PromisedBallotRequest | MembershipUpdate | CheckpointDurable | AdmissionMessage;
export type ProposerMessage =
  | Promise1b
  | Accepted
  | Nack
  | PromisedBallotResponse
  | Request
  | DataDirectoryRecorded
  | RecordDataDirectoryRetryTimer
  | RetryTimer
  | BackOffTimer
  | ProbeTimer
  | MembershipUpdate
  | GroupMigrationRequest
  | CheckpointDurable;
export type LearnerMessage =
  Accepted | Chosen | ProposerRedirect | Propose | Learn | WatchDecision | MembershipUpdate | VoteQueryTimer | CallExpiryAndRetryTimer;
/** Messages that a client receives from the roles of its node. */
export type ClientMessage = Decided | CallsExpired;

export type SynodMessage = AcceptorMessage | ProposerMessage | LearnerMessage | ClientMessage | GroupMigrationResponse;
