import { type Entry, sizeOfEntry } from '../../../../replication/log/entry.js';
import type { QuorumSystem } from '../../../quorum.js';
import { BURST_BYTES, MESSAGE_CHUNK_BYTES } from '../../sizes.js';

interface Proposal {
  readonly entry: Entry;
  readonly votes: Set<string>;
  chosen: boolean;
  sentAt: number;
}

/** Consecutive slots to propose again. */
export interface Range {
  readonly first: number;
  readonly entries: readonly Entry[];
}

/** Tracks the pipelined phase 2 of one ballot: one proposal per slot, and its votes. (Paxos Made Moderately Complex §2.2, "commander") */
export class Commander {
  readonly #open = new Map<number, Proposal>();
  readonly #requests = new Set<string>();
  #commit: number;
  #next: number;
  #bytes = 0;

  /** All slots below `first` are chosen. */
  constructor(
    first: number,
    private readonly quorum: QuorumSystem,
  ) {
    this.#commit = first;
    this.#next = first;
  }

  /** The commit index: all slots below it are chosen. */
  get commit(): number {
    return this.#commit;
  }

  /** The slot of the next proposal. */
  get next(): number {
    return this.#next;
  }

  /** The number of proposals from `commit` on. `openBytes` is their size. */
  get openSlots(): number {
    return this.#open.size;
  }
  get openBytes(): number {
    return this.#bytes;
  }

  /** Returns true if this batch is already proposed, so that the request is a duplicate. */
  isOpen(session: number, seq: number): boolean {
    return this.#requests.has(`${session}:${seq}`);
  }

  /** Proposes `entry` in `slot`, by default the next one. This ballot never proposes another entry there. */
  propose(entry: Entry, now: number, slot = this.#next): void {
    // propose: what phase 1 has found, and one value for a slot
    this.#put(slot, { entry, votes: new Set(), chosen: false, sentAt: now });
  }

  /**
   * Records that `entry` was chosen in the slot without a proposal of this ballot. Returns the entries by which the commit index advances.
   */
  learn(slot: number, entry: Entry): readonly Entry[] {
    if (slot < this.#commit || this.#open.get(slot)?.chosen) return [];
    this.#forget(slot);
    this.#put(slot, { entry, votes: new Set(), chosen: true, sentAt: 0 });
    return this.#advance();
  }

  /** Returns true if the slot has a value, either chosen or proposed. */
  has(slot: number): boolean {
    return slot < this.#commit || this.#open.has(slot);
  }

  /**
   * Returns the acceptors that have voted in the slot, or undefined if it is chosen. The set is live, and grows until the slot is chosen.
   */
  votesIn(slot: number): ReadonlySet<string> | undefined {
    const proposal = this.#open.get(slot);
    return proposal?.chosen ? undefined : proposal?.votes;
  }

  /** Counts votes at this ballot. Returns the entries by which the commit index advances. */
  accepted(node: string, first: number, count: number): readonly Entry[] {
    const end = Math.min(first + count, this.#next);
    for (let slot = first; slot < end; slot++) {
      const proposal = this.#open.get(slot);
      if (proposal === undefined || proposal.chosen) continue;
      proposal.votes.add(node);
      // choose: a phase-2 quorum has voted for it, or an acceptor that follows this leader has let go of it
      // Only the first case, a phase-2 quorum, occurs here.
      proposal.chosen = this.quorum.isPhase2(proposal.votes);
    }
    return this.#advance();
  }

  /**
   * Returns the proposals sent before `before` that lack this node's vote, as consecutive ranges, limited to the burst that a link can
   * carry.
   */
  unanswered(node: string, before: number): readonly Range[] {
    const ranges: { first: number; entries: Entry[]; bytes: number }[] = [];
    let bytes = 0;
    for (const [slot, { entry, votes, chosen, sentAt }] of this.#open) {
      if (chosen || sentAt > before || votes.has(node)) continue;
      if (bytes >= BURST_BYTES) break;
      const size = sizeOfEntry(entry);
      bytes += size;
      const last = ranges.at(-1);
      if (last !== undefined && last.first + last.entries.length === slot && last.bytes < MESSAGE_CHUNK_BYTES) {
        last.entries.push(entry);
        last.bytes += size;
      } else ranges.push({ first: slot, entries: [entry], bytes: size });
    }
    return ranges;
  }

  /** Records that these open slots were resent at `now`. */
  sent(first: number, count: number, now: number): void {
    for (let slot = first; slot < first + count; slot++) (this.#open.get(slot) as Proposal).sentAt = now;
  }

  #put(slot: number, proposal: Proposal): void {
    const { entry } = proposal;
    this.#open.set(slot, proposal);
    this.#next = Math.max(this.#next, slot + 1);
    this.#bytes += sizeOfEntry(entry);
    this.#requests.add(`${entry.session}:${entry.seq}`);
  }

  #advance(): readonly Entry[] {
    const chosen: Entry[] = [];
    for (let proposal = this.#open.get(this.#commit); proposal?.chosen; proposal = this.#open.get(this.#commit)) {
      chosen.push(proposal.entry);
      this.#forget(this.#commit++);
    }
    return chosen;
  }

  #forget(slot: number): void {
    const entry = this.#open.get(slot)?.entry;
    if (entry === undefined) return;
    this.#open.delete(slot);
    this.#bytes -= sizeOfEntry(entry);
    this.#requests.delete(`${entry.session}:${entry.seq}`);
  }
}
