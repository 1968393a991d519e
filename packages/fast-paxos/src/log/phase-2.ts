import { type Ballot, type Entry, EntryType, emptyEntry, sizeOfEntry, tracesEntries } from '@synod/core/consensus';
import { Proposals, type Request } from '@synod/core/multi-paxos';
import type { FastQuorumSystem } from '../quorums.js';
import type { Contested } from './contested.js';
import { ContestedSlots } from './contested-slots.js';
import type { FastEvent } from './events.js';
import type { FastAccepted, FastPropose } from './messages.js';
import { OpenBallot } from './open-ballot.js';
import { PIECE_BYTES } from './sizes.js';
import { isWanted, requestOf } from './value.js';
import { type Coordinator, type CoordinatorContext, recovered } from './ways.js';

/**
 * How often all acceptors are asked to vote in a slot that stays undecided, with pauses that double. After that the leader needs another
 * ballot.
 */
const MAX_NUDGES = 3;

/**
 * Phase 2 of a coordinator. It begins as in Multi-Paxos. Once its slots are open to proposers, it counts votes, recovers from collisions
 * at the classic step of its ballot, proposes the losing entries again, and fills slots without votes. (Lamport, Fast Paxos §2.2, §3.2 and
 * §3.3)
 */
export class FastPhase2 implements Coordinator {
  /** Of the acceptors of the ballot's era. */
  readonly #quorum: FastQuorumSystem;
  readonly #classic: Proposals;
  readonly #opening: OpenBallot;
  /** The slot after the last one with a known proposal or vote. */
  #heardBelow = 0;
  readonly #slots: ContestedSlots;
  /** Slots above `commit` that a fast quorum has chosen. Learners know them too, and the one that the entry names answers its proposer. */
  readonly #chosenFast = new Set<number>();
  /** Entries of the leader's own that have no slot, or lost it: nobody else would propose them again. */
  #own: readonly Entry[] = [];
  /** The latest log time in the log, or in what this leader has proposed for it. */
  #time = 0;

  constructor(private readonly leader: CoordinatorContext) {
    // The cast is safe: the protocol's `quorumsOf` has made them.
    const quorum = leader.placement.quorum as FastQuorumSystem;
    this.#quorum = quorum;
    this.#classic = new Proposals({ ...leader, chosen: (first, entries) => this.#chosen(first, entries) });
    this.#slots = new ContestedSlots(quorum);
    this.#opening = new OpenBallot(leader, this, quorum);
  }

  get #learner(): string {
    const { learners } = this.leader.placement;
    const own = this.leader.context.self.node;
    return learners.includes(own) ? own : (learners[0] as string);
  }

  get ballot(): Ballot {
    return this.leader.ballot;
  }
  get commit(): number {
    return this.#classic.commit;
  }
  get next(): number {
    return Math.max(this.#classic.next, this.#heardBelow);
  }
  /** Includes slots without a known proposal, since the window is counted from `commit`. */
  get openSlots(): number {
    return this.next - this.commit;
  }
  get openBytes(): number {
    return this.#classic.openBytes + this.#slots.bytes;
  }
  get proposedAt(): number {
    return this.#classic.proposedAt;
  }
  get carried(): number {
    return this.#classic.carried;
  }

  isOpen(session: number, seq: number): boolean {
    return this.#slots.isOpen(session, seq) || this.#classic.isOpen(session, seq);
  }

  propose(entries: readonly Entry[]): void {
    if (this.#opening.from === undefined) return this.#classic.propose(entries);
    // Acceptors would not vote for the others. The ballot may have opened beyond the window.
    const fitting = Math.max(0, Math.min(entries.length, this.#windowEnd - this.next));
    for (let at = 0; at < fitting; ) {
      const first = this.next;
      const part: Entry[] = [];
      for (let bytes = 0; at < fitting && bytes < PIECE_BYTES; at++) {
        const entry = entries[at] as Entry;
        // Learners may know the decision before this coordinator does, so the entry must name the one that answers.
        part.push(entry.learner === '' ? { ...entry, learner: this.#learner } : entry);
        bytes += sizeOfEntry(entry);
      }
      for (const [i, entry] of part.entries()) this.#propose(first + i, entry);
      this.#send({ kind: 'fastPropose', ballot: this.ballot, first, entries: part });
    }
    for (const entry of entries.slice(fitting)) this.#lost(entry);
  }

  accepted(node: string, first: number, count: number): void {
    this.#classic.accepted(node, first, count);
  }

  isReadQuorum(nodes: ReadonlySet<string>): boolean {
    if (!this.#quorum.isPhase2(nodes)) return false;
    if (this.#opening.from === undefined) return true;
    // Every fast quorum has one of these nodes.
    return !this.#quorum.isFast(new Set(this.#quorum.members.filter((member) => !nodes.has(member))));
  }

  /** Others may know of decisions that this coordinator does not know yet, so a read must wait for all slots with votes. */
  readIndex(commit: number, end: number): number {
    if (this.#opening.from === undefined) return commit;
    // If it never learns of a decision there, it settles these slots itself.
    this.#heardBelow = Math.max(this.#heardBelow, Math.min(end, this.#windowEnd));
    return Math.max(commit, end);
  }

  end(): void {
    this.#opening.end();
  }

  /** The next phase 1 only finds entries with votes. The others are kept, so that their proposers need not send them again. */
  get undecided(): readonly Request[] {
    return this.#slots.undecided.map(requestOf);
  }

  // ── what it hears of ───────────────────────────────────────────────────────────────────────────────────────────────

  /** A proposer has proposed these entries in consecutive slots. */
  proposed(first: number, entries: readonly Entry[]): void {
    for (const [i, entry] of entries.entries()) if (!this.#slots.wasDecided(entry)) this.#propose(first + i, entry);
  }

  voted(node: string, { at, first, entries }: FastAccepted): void {
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      if (this.#isDecided(slot) || slot >= this.#windowEnd) continue;
      const contested = this.#contestedAt(slot);
      this.#slots.heard(contested, entry);
      const tally = contested.votes.at(at);
      tally.add(node, entry);
      if (tally.chosen !== undefined) this.#learn(slot, tally.chosen.value);
      else if (contested.votes.last.collided) this.#recover(slot, contested);
    }
  }

  /** Something came from the proposer of `node`, which may be outside the topology. */
  guest(node: string): void {
    this.#opening.announcer.heard(node);
  }

  // ── with each heartbeat ────────────────────────────────────────────────────────────────────────────────────────────

  beat(now: number, alive: ReadonlySet<string>, knowsAll: boolean): void {
    this.#classic.beat(now);
    if (!this.#opening.beat(now, alive, knowsAll)) return;
    this.#proposeOwn();
    this.#keepTime();
    this.#seeToStalled(now);
  }

  #proposeOwn(): void {
    const own = this.#own;
    this.#own = [];
    // What finds no room comes back.
    this.propose(own);
  }

  /**
   * Acceptors may have votes, or get proposals, of which this coordinator never hears. They have an effect if they come into the log while
   * that is at a time before their last moment, so its time must not stand still. (`RULES.md`)
   */
  #keepTime(): void {
    const time = this.leader.stamp();
    if (time - this.#time < this.leader.options.election.most) return;
    this.#time = time;
    this.propose([emptyEntry(EntryType.Tick, time)]);
  }

  /** Slots that are not decided in time: asks all acceptors to vote in them, and then settles them by their votes. */
  #seeToStalled(now: number): void {
    let first = 0;
    let fillers: Entry[] = [];
    let bytes = 0;
    const send = (): void => {
      if (fillers.length > 0) this.#send({ kind: 'fastPropose', ballot: this.ballot, first, entries: fillers });
      fillers = [];
      bytes = 0;
    };
    for (let slot = this.commit; slot < this.#heardBelow; slot++) {
      const filler = this.#seeTo(slot, now);
      if (filler === undefined || bytes >= PIECE_BYTES) send();
      if (filler === undefined) continue;
      if (fillers.length === 0) first = slot;
      fillers.push(filler);
      bytes += sizeOfEntry(filler);
    }
    send();
  }

  /** The entry for which all acceptors must be asked to vote in the slot, if that is what it needs. */
  #seeTo(slot: number, now: number): Entry | undefined {
    if (this.#isDecided(slot)) return undefined;
    const contested = this.#contestedAt(slot);
    if (now - contested.since < this.leader.fast.patience * 2 ** contested.nudges) return undefined;
    contested.since = now;
    if (this.#recover(slot, contested)) return undefined;
    const filler = contested.values[0] ?? emptyEntry(EntryType.Noop, this.leader.stamp());
    this.#slots.heard(contested, filler);
    if (++contested.nudges <= MAX_NUDGES) return filler;
    this.#opening.fallBack(`slot ${slot} does not settle`);
    return undefined;
  }

  // ── deciding ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** The end of the window: acceptors vote only for slots below it. */
  get #windowEnd(): number {
    return this.commit + this.leader.options.window.slots;
  }

  #isDecided(slot: number): boolean {
    return slot < (this.#opening.from ?? Number.POSITIVE_INFINITY) || this.#classic.commander.has(slot);
  }

  #propose(slot: number, entry: Entry): void {
    if (this.#isDecided(slot) || slot >= this.#windowEnd) return this.#lost(entry);
    this.#slots.proposed(this.#contestedAt(slot), entry);
  }

  #contestedAt(slot: number): Contested {
    this.#heardBelow = Math.max(this.#heardBelow, slot + 1);
    return this.#slots.at(slot, this.leader.context.now());
  }

  /** A fast quorum has chosen it. */
  #learn(slot: number, entry: Entry): void {
    const before = this.commit;
    const prefix = this.#classic.commander.learn(slot, entry);
    this.#settle(slot, entry);
    this.#chosenFast.add(slot);
    if (tracesEntries(this.leader.context, slot, [entry])) this.#trace({ event: 'fastChoose', ballot: this.ballot, slot, entry });
    this.#opening.decided('fast');
    if (prefix.length > 0) this.#chosen(before, prefix);
  }

  /**
   * Coordinated recovery: proposes at the classic step what may be chosen at the last fast one, whose votes serve as phase 1. False if these are
   * too few, or the rule leaves the slot.
   */
  #recover(slot: number, contested: Contested): boolean {
    const { context, placement, ballot, recovery } = this.leader;
    const { picked, byValue: votes } = contested.votes.last;
    if (picked === undefined) return false;
    const { forced } = picked;
    const value = forced ? picked.value : recovered(recovery, { slot, at: ballot, votes }, context);
    if (value === undefined) return false;
    this.#trace({ event: 'collided', ballot, slot, entry: value, forced });
    this.#classic.commander.propose(value, context.now(), slot);
    this.#classic.send(placement.acceptors, slot, [value]);
    this.#settle(slot, value);
    this.#opening.decided('after a collision');
    return true;
  }

  /** The slot is decided, for `value`. Other entries that were proposed there are proposed again elsewhere. */
  #settle(slot: number, value: Entry): void {
    for (const loser of this.#slots.settle(slot, value)) this.#lost(loser);
  }

  #lost(entry: Entry): void {
    if (!isWanted(entry)) {
      if (entry.type !== EntryType.Noop) this.#own = [...this.#own, entry];
      return;
    }
    // The same batch may be proposed in more slots than one.
    if (this.#slots.wasDecided(entry)) return;
    this.#trace({ event: 'lost', entry });
    this.leader.request(requestOf(entry));
    this.#opening.announcer.tell(entry.origin);
  }

  #chosen(first: number, entries: readonly Entry[]): void {
    let answer = false;
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      if (!this.#chosenFast.delete(slot)) answer = true;
      this.#time = Math.max(this.#time, entry.time);
      if (slot >= (this.#opening.from ?? Number.POSITIVE_INFINITY)) this.leader.truncation.proposed(slot, sizeOfEntry(entry));
    }
    this.leader.chosen(first, entries, answer);
  }

  #trace(event: FastEvent): void {
    if (this.leader.context.tracing) this.leader.effects.trace(event);
  }

  #send(proposal: FastPropose): void {
    const { context, effects, placement } = this.leader;
    for (const node of placement.acceptors) effects.send(context.address('acceptor', node), proposal);
  }
}
