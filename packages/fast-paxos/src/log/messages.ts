import type { Ballot, Entry, Step } from '@synod/core/consensus';
import type { MultiPaxosMessage } from '@synod/core/multi-paxos';

/** The messages that Fast Paxos adds to Multi-Paxos; see `RULES.md`. Messages marked local never leave a node. */

// ── to the acceptor ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * The coordinator's permission to vote, at the first step of `ballot`, for any proposer's entry in slots from `from` on. (Fast Paxos §2.2,
 * "any")
 */
export interface Any {
  readonly kind: 'any';
  readonly ballot: Ballot;
  readonly from: number;
}

/**
 * Phase 2a from a proposer, for consecutive slots that are open at `ballot`. It goes to the acceptors, and to the coordinator, which finds
 * another slot for an entry that loses its own.
 */
export interface FastPropose {
  readonly kind: 'fastPropose';
  readonly ballot: Ballot;
  readonly first: number;
  readonly entries: readonly Entry[];
}

// ── to the coordinator, the learners and, where they recover by themselves, the acceptors ─────────────────────────────

/** Phase 2b at a fast step: votes for consecutive slots, including their entries. */
export interface FastAccepted {
  readonly kind: 'fastAccepted';
  readonly at: Step;
  readonly first: number;
  readonly entries: readonly Entry[];
}

/** Local, from the coordinator to itself: fall back to classic Paxos, because no fast quorum responds or there are too many collisions. */
export interface FallBack {
  readonly kind: 'fallBack';
  readonly ballot: Ballot;
  readonly reason: string;
}

// ── to the proposer ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Sent by the coordinator to proposers with each heartbeat: `ballot` is open, slots from `next` on appear free, and all slots below
 * `commit` are chosen. `time` is the log time.
 */
export interface BallotOpened {
  readonly kind: 'opened';
  readonly ballot: Ballot;
  readonly next: number;
  readonly commit: number;
  readonly time: number;
}

/** Local, from the learner to the proposer: slots below `next` have votes at `ballot`. */
export interface SlotsTaken {
  readonly kind: 'taken';
  readonly ballot: Ballot;
  readonly next: number;
}

export type FastAcceptorMessage = Any | FastPropose | FastAccepted;
export type FastLeaderMessage = FastPropose | FastAccepted | FallBack;
export type FastLearnerMessage = FastAccepted;
export type FastProposerMessage = BallotOpened | SlotsTaken;
export type FastMessage = FastAcceptorMessage | FastLeaderMessage | FastLearnerMessage | FastProposerMessage;

/** Any message that a Fast Paxos role may send. */
export type FastPaxosMessage = MultiPaxosMessage | FastMessage;
