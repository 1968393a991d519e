import { compareSteps, type Step, sameStep } from '../../../consensus/ballot.js';
import type { VoteEvent } from '../../../consensus/trace-events.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { AcceptorReply, Memory } from './acceptor-evidence.js';
import type { AcceptorSets } from './acceptor-sets.js';
import { digestsOf } from './entry-digests.js';

/** The entry that a ballot proposes in a slot, and its voters. */
export interface Proposal {
  readonly ballot: Step;
  readonly entry: Entry;
  readonly digest: number;
  /** The node that proposed the entry or, if the proposal was not observed, the first node that voted for it. */
  readonly node: string;
  /** Bitmask of the acceptors that voted for the entry, excluding votes that were lost in a crash before another role received them. */
  votes: number;
  /** Bitmask of the acceptors whose vote for the entry another role has received. */
  reported: number;
}

type VoteVisitor = (slot: number, proposal: Proposal) => void;

const NONE: readonly Proposal[] = [];

/**
 * Records, for checkers, all proposals and votes by slot. They determine which value is chosen, and which can still be chosen (Lamport,
 * Paxos Made Simple, §2.2). Slots that every acceptor has truncated are dropped.
 */
export class VoteHistory {
  readonly #slots = new Map<number, Proposal[]>();
  /** For each acceptor, the slot below which it has truncated its log. */
  readonly #truncated = new Map<string, number>();
  #below = 0;

  constructor(readonly acceptors: AcceptorSets) {}

  /** The first slot whose proposals and votes are still tracked. Earlier slots were dropped, because every acceptor has truncated them. */
  get below(): number {
    return this.#below;
  }

  /** Returns the proposals in a slot, in the order in which they were first seen. */
  proposalsIn(slot: number): readonly Proposal[] {
    return this.#slots.get(slot) ?? NONE;
  }

  /** Returns the recorded proposal of `entry` for `slot` at `ballot`, or undefined if there is none. `digest` is the entry's digest. */
  find(ballot: Step, slot: number, entry: Entry, digest: number): Proposal | undefined {
    return this.proposalsIn(slot).findLast((one) => sameStep(one.ballot, ballot) && (one.entry === entry || one.digest === digest));
  }

  /** Records that `node` proposed `entry` for `slot` at `ballot`, and returns the new proposal, which has no votes yet. */
  add(node: string, ballot: Step, slot: number, entry: Entry, digest: number): Proposal {
    const proposal: Proposal = { ballot, entry, digest, node, votes: 0, reported: 0 };
    if (slot >= this.#below) this.#slots.getOrInsert(slot, []).push(proposal);
    return proposal;
  }

  vote(node: string, { ballot, first, entries }: VoteEvent, each?: VoteVisitor): void {
    const voter = this.acceptors.bitOf(node);
    const digests = digestsOf(entries);
    for (const [i, entry] of entries.entries()) {
      const [slot, digest] = [first + i, digests[i] as number];
      const proposal = this.find(ballot, slot, entry, digest) ?? this.add(node, ballot, slot, entry, digest);
      proposal.votes |= voter;
      each?.(slot, proposal);
    }
  }

  /**
   * Records an acceptor's votes, and discards its earlier vote in the same slot and round if no other role received that vote: a crash lost
   * it, so in a Fast Paxos round the acceptor may vote for another value. For checkers that assume one vote per acceptor and round.
   */
  replaceVotes(node: string, event: VoteEvent): void {
    const voter = this.acceptors.bitOf(node);
    this.vote(node, event, (slot, vote) => {
      for (const other of this.proposalsIn(slot))
        if (other !== vote && (other.reported & voter) === 0 && sameStep(other.ballot, vote.ballot)) other.votes &= ~voter;
    });
  }

  /**
   * Marks the votes in the reply of acceptor `node` as received by another role. Calls `each` for every such vote that this history has
   * recorded.
   */
  receive(node: string, reply: AcceptorReply | undefined, each?: VoteVisitor): void {
    if (reply?.first === undefined || reply.count === undefined) return;
    const { ballot, first, count } = reply;
    for (let slot = first; slot < first + count; slot++) {
      const proposal = this.markReceived(node, ballot, slot);
      if (proposal !== undefined) each?.(slot, proposal);
    }
  }

  /**
   * Like `receive`, but calls `each` only for proposals whose votes have been received from a phase-2 quorum, so that their value is chosen.
   */
  receiveChosen(node: string, reply: AcceptorReply | undefined, each: VoteVisitor): void {
    this.receive(node, reply, (slot, vote) => {
      if (this.acceptors.isPhase2(vote.reported, vote.ballot)) each(slot, vote);
    });
  }

  /**
   * Records that another role has received the vote of acceptor `node` in `slot` at `ballot`. Returns the proposal voted for, or undefined
   * if this history has no such vote.
   */
  markReceived(node: string, ballot: Step, slot: number): Proposal | undefined {
    const proposals = this.#slots.get(slot);
    if (proposals === undefined) return undefined;
    const voter = this.acceptors.bitOf(node);
    const proposal = proposals.findLast((one) => (one.votes & voter) !== 0 && sameStep(one.ballot, ballot));
    if (proposal !== undefined) proposal.reported |= voter;
    return proposal;
  }

  /** Handles an acceptor's start. Votes that it did not recover and that were never received count as never cast. */
  onRecovered(node: string, { votes, truncatedBelow }: Memory): void {
    const voter = this.acceptors.bitOf(node);
    const found = new Map<number, Step>();
    for (const { slot, ballot } of votes) found.set(slot, ballot);
    for (const [slot, proposals] of this.#slots) {
      if (slot < truncatedBelow) continue;
      const last = found.get(slot);
      for (const one of proposals)
        if ((one.reported & voter) === 0 && (last === undefined || compareSteps(last, one.ballot) < 0)) one.votes &= ~voter;
    }
  }

  truncated(node: string, below: number): void {
    // Drop no slots from the vote history if the membership can change. Slots are dropped once all acceptors have truncated them, which a
    // removed acceptor may never do.
    if (!this.acceptors.areFixed || this.acceptors.bitOf(node) === 0) return;
    this.#truncated.set(node, below);
    const { members } = this.acceptors.quorum;
    if (this.#truncated.size < members.length) return;
    const everywhere = Math.min(...this.#truncated.values());
    for (; this.#below < everywhere; this.#below++) this.#slots.delete(this.#below);
  }
}
