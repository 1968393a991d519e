import type { Ballot, Entry, Step } from '@synod/core/consensus';

/** The events that coordinators, acceptors and learners trace in addition to the Multi-Paxos events. */
export type FastEvent =
  /** The coordinator opens its ballot to proposers, in all slots from `from` on. (Fast Paxos §2.2, "any") */
  | { readonly event: 'open'; readonly ballot: Ballot; readonly from: number }
  /** The coordinator has received a fast quorum of votes for the entry. */
  | { readonly event: 'fastChoose'; readonly ballot: Ballot; readonly slot: number; readonly entry: Entry }
  /**
   * A fast quorum is impossible in the slot or did not form in time, so the coordinator proposes the entry in a classic round. `forced` is
   * true if no other entry was safe to propose.
   */
  | { readonly event: 'collided'; readonly ballot: Ballot; readonly slot: number; readonly entry: Entry; readonly forced: boolean }
  /** An entry lost its slot to another entry, and is proposed again. */
  | { readonly event: 'lost'; readonly entry: Entry }
  /**
   * The coordinator falls back to classic Paxos. It abandons its ballot, and starts a new one in which proposers may not send directly to
   * the acceptors. (Fast Paxos §3.3)
   */
  | { readonly event: 'fallBack'; readonly ballot: Ballot; readonly reason: string }
  /**
   * An acceptor moves to this step without the coordinator, because the votes at the previous step collided. (Fast Paxos §3.2, uncoordinated
   * recovery)
   */
  | { readonly event: 'recover'; readonly ballot: Step; readonly slot: number }
  /** A learner's tally for this slot and step already has another value of the acceptor `by`. This never happens in a correct cluster. */
  | { readonly event: 'conflictingVote'; readonly ballot: Step; readonly slot: number; readonly by: string };

export type CollidedEvent = Extract<FastEvent, { readonly event: 'collided' }>;
export type ConflictingVoteEvent = Extract<FastEvent, { readonly event: 'conflictingVote' }>;
