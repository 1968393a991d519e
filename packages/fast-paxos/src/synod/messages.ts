import type { AdmissionMessage, Ballot, Checkpointed, Step } from '@synod/core/consensus';
import type {
  Accept,
  Ask,
  AskTimer,
  BackOffTimer,
  BallotMessage,
  Chosen,
  ClientMessage,
  LeaderIs,
  Learn,
  LookTimer,
  Nack,
  Prepare,
  Probe,
  Propose,
  Request,
  RetryTimer,
  Watch,
} from '@synod/core/synod';

/**
 * The messages that are specific to single-decree Fast Paxos; see `RULES.md`. All others come from the Synod protocol, whose ballot-owning
 * proposer is called the coordinator here. Messages marked local never leave a node.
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

/** Local timer: stop waiting for more votes at a step with a collision. */
export interface GatherTimer {
  readonly kind: 'gatherTimer';
}

// ── to the coordinator ───────────────────────────────────────────────────────────────────────────────────────────────

/** Phase 1b, with the acceptor's last vote, if any: `voted` is its step and `value` its value. */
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
 * Phase 2b, sent to the learners, the ballot's coordinator and, with uncoordinated recovery, the other acceptors. Also the reply to `Ask`,
 * with the acceptor's last vote.
 */
export interface Accepted {
  readonly kind: 'accepted';
  readonly ballot: Step;
  readonly value: Uint8Array;
}

/** Local timer: the votes at a fast step have not led to a decision in time. */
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

export type AcceptorMessage = Prepare | Accept | Any | Proposal | Accepted | Ask | Probe | GatherTimer | Checkpointed | AdmissionMessage;
export type CoordinatorMessage = Promise1b | Accepted | Nack | Request | RetryTimer | RecoverTimer | BackOffTimer | BallotMessage;
export type LearnerMessage = Accepted | Chosen | SeekDecision | AskTimer;
/** The messages that the proposer accepts. The learner reuses the `decided` kind of `ClientMessage` to notify the proposer. */
export type ProposerMessage = Propose | Learn | Watch | LeaderIs | LookTimer | Extract<ClientMessage, { kind: 'decided' }>;

export type FastSynodMessage = AcceptorMessage | CoordinatorMessage | LearnerMessage | ProposerMessage | ClientMessage;
