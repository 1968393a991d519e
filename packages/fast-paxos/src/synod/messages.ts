import type { AdmissionMessage, Ballot, CheckpointDurable, Step } from '@synod/core/consensus';
import type { BackOffTimer, ClientMessage, Learn, Propose, RetryTimer, WatchDecision } from '@synod/core/internal';
import type {
  Accept,
  BallotMessage,
  CallExpiryAndRetryTimer,
  Chosen,
  LastVoteRequest,
  Nack,
  Prepare,
  PromisedBallotRequest,
  ProposerRedirect,
  Request,
  VoteQueryTimer,
} from '@synod/core/synod';

/**
 * The messages that single-decree Fast Paxos adds to classic single-decree Paxos (the Synod); see `RULES.md`. The Synod's proposer role is
 * called the coordinator here. Messages whose comment says "local" stay within one node.
 */

// ── to the acceptor ──────────────────────────────────────────────────────────────────────────────────────────────────

/** Phase 2a of the first fast step of `ballot`: the acceptor may vote for any proposer's value. (Lamport, Fast Paxos §2.2, "any") */
export interface Any {
  readonly kind: 'any';
  readonly ballot: Ballot;
}

/** A proposer's value, which the acceptor votes for if a fast step is open. */
export interface Proposal {
  readonly kind: 'proposal';
  readonly value: Uint8Array;
}

/** Local timer for uncoordinated recovery: after a collision, the acceptor stops waiting for more votes and picks a value. */
export interface CollisionTimer {
  readonly kind: 'gatherTimer';
}

// ── to the coordinator ───────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Phase 1b, with the acceptor's last vote, if any: `voted` is the ballot and step (round within the ballot) of that vote, and `value` is
 * its value.
 */
export interface Promise1b {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  /** The nonce of the Prepare that this promise answers. */
  readonly nonce: number;
  readonly voted: Step;
  /** The value of the last vote, or empty if the acceptor has not voted. */
  readonly value: Uint8Array;
}

/**
 * Phase 2b, sent to the learners, the ballot's coordinator and, with uncoordinated recovery, the other acceptors. Also the reply to
 * `LastVoteRequest`, with the acceptor's last vote.
 */
export interface Accepted {
  readonly kind: 'accepted';
  readonly ballot: Step;
  readonly value: Uint8Array;
}

/** The coordinator's local timer: the votes of a fast round have not decided a value in time, so it starts recovery. */
export interface RecoverTimer {
  readonly kind: 'recoverTimer';
}

// ── to the learner ───────────────────────────────────────────────────────────────────────────────────────────────────

/** Local, from the proposer: a caller wants to know the decision. */
export interface SeekDecision {
  readonly kind: 'seek';
  /** True for a new caller, for which the learner should query the acceptors immediately. */
  readonly soon: boolean;
  /** True if a caller is waiting for the decision without a timeout. */
  readonly watches: boolean;
}

export type AcceptorMessage =
  | Prepare
  | Accept
  | Any
  | Proposal
  | Accepted
  | LastVoteRequest
  | PromisedBallotRequest
  | CollisionTimer
  | CheckpointDurable
  | AdmissionMessage;
export type CoordinatorMessage = Promise1b | Accepted | Nack | Request | RetryTimer | RecoverTimer | BackOffTimer | BallotMessage;
export type LearnerMessage = Accepted | Chosen | SeekDecision | VoteQueryTimer;
/**
 * The messages that the proposer accepts. They include `decided` from `ClientMessage`, which the learner reuses to report the decision to
 * the proposer.
 */
export type ProposerMessage =
  Propose | Learn | WatchDecision | ProposerRedirect | CallExpiryAndRetryTimer | Extract<ClientMessage, { kind: 'decided' }>;

export type FastSynodMessage = AcceptorMessage | CoordinatorMessage | LearnerMessage | ProposerMessage | ClientMessage;
