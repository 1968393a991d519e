import { type Entry, sameEntry, sizeOfEntry } from '../../../replication/log/entry.js';
import { type Ballot, ballotOf, compareBallots, compareSteps, NO_BALLOT, type Step, sameBallot, sameStep } from '../../ballot.js';
import { assertSameChosen } from '../chosen-entry.js';
import type { Vote } from '../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../sizes.js';

/**
 * How proposals for consecutive slots compare with the existing votes. A `repetition` means that all of them already have votes at the same
 * ballot.
 */
export type VoteComparison = 'new' | 'repetition' | 'contradiction';

/** Max number of earlier leaders whose commit indexes are kept. */
const MAX_EARLIER_LEADERS = 64;

/** The leader of `ballot` reported that all slots below `commit` are chosen. */
export interface ReportedCommit {
  readonly ballot: Ballot;
  readonly commit: number;
}

/**
 * An acceptor's log: the last vote of each slot, the commit index and the truncation point. (Paxos Made Moderately Complex §2.2,
 * "accepted"; as in §4.1, only the highest ballot of each slot is kept)
 */
export class VotedLog {
  readonly #votes = new Map<number, Vote>();
  #bytes = 0;
  /** The highest ballot of any vote, and the slot after the last one voted for at that ballot. */
  #end = { ballot: NO_BALLOT, slot: 0 };
  /** The slot after the last one voted for at any ballot. */
  #next = 0;
  #commit = 0;
  #commitBallot = NO_BALLOT;
  /**
   * The last commit index of each earlier leader, oldest first. They prove that votes older than the latest leader are for the chosen
   * entries.
   */
  #earlier: ReportedCommit[] = [];
  #truncatedBelow = 0;

  /** The commit index reported by the leader of `commitBallot`: all slots below it are chosen. */
  get commit(): number {
    return this.#commit;
  }
  get commitBallot(): Ballot {
    return this.#commitBallot;
  }

  get earlier(): readonly ReportedCommit[] {
    return this.#earlier;
  }

  /** All slots below this one are chosen, held in durable snapshots, and truncated here. */
  get truncatedBelow(): number {
    return this.#truncatedBelow;
  }

  /** The end of the log: the acceptor has never voted in this slot or later ones, unless the votes were truncated. */
  get end(): number {
    return this.#next;
  }

  /** The number of stored votes. `bytes` is their size, and `votes` yields them in the order of each slot's first vote. */
  get size(): number {
    return this.#votes.size;
  }
  get bytes(): number {
    return this.#bytes;
  }
  get votes(): Iterable<Vote> {
    return this.#votes.values();
  }

  /** Returns the slot after the last one voted for at `ballot`, or 0 if there was no vote at it, or a later one at a higher ballot. */
  endAt(ballot: Ballot): number {
    return sameBallot(this.#end.ballot, ballot) ? this.#end.slot : 0;
  }

  /** Returns the last vote of a slot, if it is stored. */
  get(slot: number): Vote | undefined {
    return this.#votes.get(slot);
  }

  noveltyOf(ballot: Step, first: number, entries: readonly Entry[]): VoteComparison {
    let voteComparison: VoteComparison = 'repetition';
    for (let i = 0; i < entries.length; i++) {
      const held = this.#votes.get(first + i);
      if (held === undefined || !sameStep(held.ballot, ballot)) voteComparison = 'new';
      else if (!sameEntry(held.entry, entries[i] as Entry)) return 'contradiction';
    }
    return voteComparison;
  }

  /** Asserts that votes for `entries`, from slot `first` on, would replace no entry that is known to be chosen. */
  assertKeepsChosen(first: number, entries: readonly Entry[]): void {
    const end = Math.min(first + entries.length, this.#commit);
    for (let slot = first; slot < end; slot++) assertSameChosen(slot, this.#proven(slot)?.entry, entries[slot - first] as Entry);
  }

  /**
   * Records a vote. A vote in a truncated slot is not stored: the slot's value is fixed, and no leader that knows of the truncation
   * proposes there.
   */
  vote(ballot: Step, slot: number, entry: Entry): void {
    if (slot >= this.#truncatedBelow) {
      const held = this.#votes.get(slot);
      if (held !== undefined) this.#bytes -= sizeOfEntry(held.entry);
      this.#bytes += sizeOfEntry(entry);
      this.#votes.set(slot, { slot, ballot, entry });
    }
    this.#next = Math.max(this.#next, slot + 1);
    const order = compareBallots(ballot, this.#end.ballot);
    if (order > 0) this.#end = { ballot: ballotOf(ballot), slot: slot + 1 };
    else if (order === 0) this.#end.slot = Math.max(this.#end.slot, slot + 1);
  }

  /** Records that the leader of `ballot` reports all slots below `commit` as chosen. */
  learnCommit(ballot: Ballot, commit: number): void {
    if (commit <= this.#commit) return;
    if (!sameBallot(ballot, this.#commitBallot) && this.#commit > this.#truncatedBelow)
      this.#earlier = [...this.#earlier.slice(1 - MAX_EARLIER_LEADERS), { ballot: this.#commitBallot, commit: this.#commit }];
    this.#commit = commit;
    this.#commitBallot = ballot;
  }

  /** Truncates all slots below `below`, if all of them are known to be chosen. Returns true if the truncation point moved. */
  truncate(below: number): boolean {
    if (below <= this.#truncatedBelow || below > this.#commit) return false;
    // An acceptor that was down has few votes across many slots, so iterate over the smaller of the two.
    if (this.#votes.size < below - this.#truncatedBelow) {
      for (const slot of this.#votes.keys()) if (slot < below) this.#forget(slot);
    } else {
      for (let slot = this.#truncatedBelow; slot < below; slot++) this.#forget(slot);
    }
    this.#truncatedBelow = below;
    if (this.#earlier.length > 0) this.#earlier = this.#earlier.filter(({ commit }) => commit > below);
    return true;
  }

  /** Returns the votes from slot `from` on, chosen or not, in at least one chunk. */
  piecesFrom(from: number): readonly (readonly Vote[])[] {
    let piece: Vote[] = [];
    const pieces = [piece];
    let bytes = 0;
    for (const vote of this.#votes.values()) {
      if (vote.slot < from) continue;
      if (bytes > MESSAGE_CHUNK_BYTES) {
        pieces.push((piece = []));
        bytes = 0;
      }
      piece.push(vote);
      bytes += sizeOfEntry(vote.entry);
    }
    return pieces;
  }

  /** Returns true if the vote in a slot is certainly for the chosen entry. See `decidedFrom`. */
  isProven(slot: number): boolean {
    return slot < this.#commit && this.#proven(slot) !== undefined;
  }

  /**
   * Returns the decided entries from `first` on, up to a gap or the chunk size; `more` is true if the size limit was reached. Even in a
   * slot that is known to be chosen, the local vote may be for another entry. It is certainly for the chosen one only if its ballot is not
   * below that of a leader that reported the slot as chosen (`RULES.md` S4.2).
   */
  decidedFrom(first: number): { readonly entries: readonly Entry[]; readonly more: boolean } {
    const entries: Entry[] = [];
    let bytes = 0;
    for (let slot = first; slot < this.#commit; slot++) {
      if (bytes >= MESSAGE_CHUNK_BYTES) return { entries, more: true };
      const vote = this.#proven(slot);
      if (vote === undefined) break;
      entries.push(vote.entry);
      bytes += sizeOfEntry(vote.entry);
    }
    return { entries, more: false };
  }

  /** Returns the vote of a chosen slot, if it is certainly for the chosen entry. */
  #proven(slot: number): Vote | undefined {
    const vote = this.#votes.get(slot);
    // Use the first leader that reported the slot as chosen.
    const { ballot } = this.#earlier.find(({ commit }) => slot < commit) ?? { ballot: this.#commitBallot };
    if (vote === undefined || compareSteps(vote.ballot, ballot) < 0) return undefined;
    return vote;
  }

  #forget(slot: number): void {
    const held = this.#votes.get(slot);
    if (held === undefined) return;
    this.#bytes -= sizeOfEntry(held.entry);
    this.#votes.delete(slot);
  }
}
