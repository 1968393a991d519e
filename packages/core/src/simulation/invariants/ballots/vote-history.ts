import { compareSteps, type Step, sameStep } from '../../../consensus/ballot.js';
import type { VoteEvent } from '../../../consensus/trace-events.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { Memory, Told } from './acceptor-evidence.js';
import type { AcceptorSets } from './acceptor-sets.js';
import { digestsOf } from './entries.js';

/** The entry that a ballot proposes in a slot, and its voters. */
export interface Proposal {
  readonly ballot: Step;
  readonly entry: Entry;
  readonly digest: number;
  /** The node that proposed the entry or, if the proposal was not observed, the first node that voted for it. */
  readonly node: string;
  /** Bitmask of the acceptors that voted for the entry, excluding votes that were lost in a crash before they were received. */
  votes: number;
  /** Bitmask of the acceptors whose vote has been received. */
  told: number;
}

type EachVote = (slot: number, proposal: Proposal) => void;

const NONE: readonly Proposal[] = [];

/**
 * Records, for checkers, all proposals and votes by slot. They determine which value is chosen, and which can still be chosen (Lamport,
 * Paxos Made Simple, §2.2). Slots that every acceptor has truncated are dropped.
 */
export class VoteHistory {
  readonly #slots = new Map<number, Proposal[]>();
  /** The truncation point of each acceptor. */
  readonly #truncated = new Map<string, number>();
  #below = 0;

  constructor(readonly acceptors: AcceptorSets) {}

  /** Slots below this one have been dropped. */
  get below(): number {
    return this.#below;
  }

  /** Returns the proposals in a slot, in the order in which they were first seen. */
  in(slot: number): readonly Proposal[] {
    return this.#slots.get(slot) ?? NONE;
  }

  /** Returns the matching proposal, if it was seen before. */
  find(ballot: Step, slot: number, entry: Entry, digest: number): Proposal | undefined {
    const proposals = this.#slots.get(slot);
    if (proposals === undefined) return undefined;
    for (let i = proposals.length - 1; i >= 0; i--) {
      const one = proposals[i] as Proposal;
      if (sameStep(one.ballot, ballot) && (one.entry === entry || one.digest === digest)) return one;
    }
    return undefined;
  }

  /** Records a new proposal. */
  add(node: string, ballot: Step, slot: number, entry: Entry, digest: number): Proposal {
    const proposal: Proposal = { ballot, entry, digest, node, votes: 0, told: 0 };
    if (slot < this.#below) return proposal;
    const proposals = this.#slots.get(slot);
    if (proposals === undefined) this.#slots.set(slot, [proposal]);
    else proposals.push(proposal);
    return proposal;
  }

  /** Records an acceptor's votes. */
  vote(node: string, { ballot, first, entries }: VoteEvent, each?: EachVote): void {
    const voter = this.acceptors.only(node);
    const digests = digestsOf(entries);
    for (const [i, entry] of entries.entries()) {
      const [slot, digest] = [first + i, digests[i] as number];
      const proposal = this.find(ballot, slot, entry, digest) ?? this.add(node, ballot, slot, entry, digest);
      proposal.votes |= voter;
      each?.(slot, proposal);
    }
  }

  /**
   * Like `vote`, for checkers that assume one vote per acceptor and step. Discards an earlier vote at that step that was never received,
   * because it was lost in a crash. At a fast step the acceptor may then vote for another value.
   */
  recast(node: string, event: VoteEvent): void {
    const voter = this.acceptors.only(node);
    this.vote(node, event, (slot, vote) => {
      for (const other of this.in(slot))
        if (other !== vote && (other.told & voter) === 0 && sameStep(other.ballot, vote.ballot)) other.votes &= ~voter;
    });
  }

  /** Marks the votes in an acceptor's message, if it has any, as received. Calls `each` for every such vote that was seen being cast. */
  hear(node: string, told: Told | undefined, each?: EachVote): void {
    if (told?.first === undefined || told.count === undefined) return;
    const { ballot, first, count } = told;
    for (let slot = first; slot < first + count; slot++) {
      const proposal = this.tell(node, ballot, slot);
      if (proposal !== undefined) each?.(slot, proposal);
    }
  }

  /**
   * Like `hear`, but calls `each` only for proposals whose votes have been received from a phase-2 quorum, so that their value is chosen.
   */
  hearChosen(node: string, told: Told | undefined, each: EachVote): void {
    this.hear(node, told, (slot, vote) => {
      if (this.acceptors.isPhase2(vote.told, vote.ballot)) each(slot, vote);
    });
  }

  /** Marks one vote as received. Returns its proposal, or undefined if the vote was never seen being cast. */
  tell(node: string, ballot: Step, slot: number): Proposal | undefined {
    const proposals = this.#slots.get(slot);
    if (proposals === undefined) return undefined;
    const voter = this.acceptors.only(node);
    for (let i = proposals.length - 1; i >= 0; i--) {
      const one = proposals[i] as Proposal;
      if ((one.votes & voter) === 0 || !sameStep(one.ballot, ballot)) continue;
      one.told |= voter;
      return one;
    }
    return undefined;
  }

  /** Handles an acceptor's start. Votes that it did not recover and that were never received count as never cast. */
  began(node: string, { votes, truncatedBelow }: Memory): void {
    const voter = this.acceptors.only(node);
    const found = new Map<number, Step>();
    for (const { slot, ballot } of votes) found.set(slot, ballot);
    for (const [slot, proposals] of this.#slots) {
      if (slot < truncatedBelow) continue;
      const last = found.get(slot);
      for (const one of proposals)
        if ((one.told & voter) === 0 && (last === undefined || compareSteps(last, one.ballot) < 0)) one.votes &= ~voter;
    }
  }

  /** Records that an acceptor has truncated the slots below `below`. */
  truncated(node: string, below: number): void {
    // Drop nothing if members change, because a removed acceptor may never truncate.
    if (!this.acceptors.areFixed || this.acceptors.only(node) === 0) return;
    this.#truncated.set(node, below);
    const { members } = this.acceptors.quorum;
    if (this.#truncated.size < members.length) return;
    const everywhere = Math.min(...this.#truncated.values());
    for (; this.#below < everywhere; this.#below++) this.#slots.delete(this.#below);
  }
}
