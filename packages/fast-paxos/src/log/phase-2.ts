import { type Ballot, type Entry, EntryType, emptyEntry, sizeOfEntry, tracesEntries } from '@synod/core/consensus';
import { Proposals, type Request } from '@synod/core/multi-paxos';
import type { FastQuorumSystem } from '../quorums.js';
import type { ContestedSlot } from './contested-slot.js';
import { ContestedSlots } from './contested-slots.js';
import type { FastEvent } from './events.js';
import type { FastAccepted, FastPropose } from './messages.js';
import { OpenBallot } from './open-ballot.js';
import { CHUNK_BYTES } from './sizes.js';
import { type Coordinator, type CoordinatorContext, resolveCollision } from './strategies.js';
import { hasWaitingProposer, requestOf } from './value.js';

/**
 * Max number of times that all acceptors are asked to vote in a stalled slot, with exponential backoff. After that the leader starts a new
 * ballot.
 */
const MAX_STALLED_SLOT_RETRIES = 3;

/**
 * Phase 2 of the Fast Paxos coordinator. It starts as in Multi-Paxos. Once its slots are open to proposers, it counts votes, recovers from
 * collisions at the classic step of its ballot, proposes the losing entries again, and fills slots without votes. (Lamport, Fast Paxos
 * §2.2, §3.2 and §3.3)
 */
export class FastPhase2 implements Coordinator {
  /** The quorum system of the acceptors in the ballot's era. */
  readonly #quorum: FastQuorumSystem;
  readonly #classic: Proposals;
  readonly #opening: OpenBallot;
  /** The slot after the last one with a known proposal or vote. */
  #heardBelow = 0;
  readonly #slots: ContestedSlots;
  /**
   * Slots above `commit` that a fast quorum has chosen. Learners know these decisions too, and the learner that an entry names replies to
   * its proposer.
   */
  readonly #chosenFast = new Set<number>();
  /** The leader's own entries that have no slot or have lost it. No proposer would resend them. */
  #own: readonly Entry[] = [];
  /** The latest log time in the log, or in an entry that this leader has proposed. */
  #time = 0;

  constructor(private readonly leader: CoordinatorContext) {
    // The cast is safe, because the protocol's `quorumsOf` created this quorum system.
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
  /** Number of slots in flight. Includes slots without a known proposal, since the window is counted from `commit`. */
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
    // Propose only the entries that fit the window, since acceptors would not vote for the rest. The ballot may have opened beyond the
    // window.
    const fitting = Math.max(0, Math.min(entries.length, this.#windowEnd - this.next));
    for (let at = 0; at < fitting; ) {
      const first = this.next;
      const part: Entry[] = [];
      for (let bytes = 0; at < fitting && bytes < CHUNK_BYTES; at++) {
        const entry = entries[at] as Entry;
        // Learners may know the decision before this coordinator does, so the entry must name the learner that replies.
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
    // While the ballot is open, the nodes must also intersect every fast quorum.
    return !this.#quorum.isFast(new Set(this.#quorum.members.filter((member) => !nodes.has(member))));
  }

  /**
   * Returns the index that a read must wait for. Other nodes may learn decisions before this coordinator does, so a read must wait for all
   * slots with votes.
   */
  readIndex(commit: number, end: number): number {
    if (this.#opening.from === undefined) return commit;
    // Track these slots, so that the coordinator decides them itself if it never learns of a decision.
    this.#heardBelow = Math.max(this.#heardBelow, Math.min(end, this.#windowEnd));
    return Math.max(commit, end);
  }

  end(): void {
    this.#opening.end();
  }

  /**
   * The undecided requests. The next phase 1 finds only entries with votes, so these are kept to save their proposers from resending them.
   */
  get undecided(): readonly Request[] {
    return this.#slots.undecided.map(requestOf);
  }

  // ── incoming traffic ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Records that a proposer has proposed these entries in consecutive slots. */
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

  /** Records a message from the proposer of `node`, which may be outside the topology. */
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
    // Entries that do not fit the window are put back into `#own`.
    this.propose(own);
  }

  /**
   * Proposes a tick if log time has not advanced recently. Acceptors may hold votes or receive proposals that this coordinator never sees.
   * Such an entry takes effect if it enters the log while log time is before its deadline, so log time must not stall. (`RULES.md`)
   */
  #keepTime(): void {
    const time = this.leader.stamp();
    if (time - this.#time < this.leader.options.election.most) return;
    this.#time = time;
    this.propose([this.leader.tick?.(time) ?? emptyEntry(EntryType.Tick, time)]);
  }

  /** Handles slots that were not decided in time: asks all acceptors to vote in them, and later decides them from these votes. */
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
      if (filler === undefined || bytes >= CHUNK_BYTES) send();
      if (filler === undefined) continue;
      if (fillers.length === 0) first = slot;
      fillers.push(filler);
      bytes += sizeOfEntry(filler);
    }
    send();
  }

  /**
   * Handles one slot that may have stalled. Returns the entry that all acceptors must be asked to vote for, if the slot needs more votes.
   */
  #seeTo(slot: number, now: number): Entry | undefined {
    if (this.#isDecided(slot)) return undefined;
    const contested = this.#contestedAt(slot);
    if (now - contested.since < this.leader.fast.patience * 2 ** contested.nudges) return undefined;
    contested.since = now;
    if (this.#recover(slot, contested)) return undefined;
    const filler = contested.values[0] ?? emptyEntry(EntryType.Noop, this.leader.stamp());
    this.#slots.heard(contested, filler);
    if (++contested.nudges <= MAX_STALLED_SLOT_RETRIES) return filler;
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

  #contestedAt(slot: number): ContestedSlot {
    this.#heardBelow = Math.max(this.#heardBelow, slot + 1);
    return this.#slots.at(slot, this.leader.context.now());
  }

  /** Records that a fast quorum has chosen the entry. */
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
   * Coordinated recovery: treats the votes of the last fast step as phase 1, and proposes at the classic step the value that may have been
   * chosen. Returns false if there are too few votes, or the recovery rule picks no value.
   */
  #recover(slot: number, contested: ContestedSlot): boolean {
    const { context, placement, ballot, recovery } = this.leader;
    const { picked, byValue: votes } = contested.votes.last;
    if (picked === undefined) return false;
    const { forced } = picked;
    const value = forced ? picked.value : resolveCollision(recovery, { slot, at: ballot, votes }, context);
    if (value === undefined) return false;
    this.#trace({ event: 'collided', ballot, slot, entry: value, forced });
    this.#classic.commander.propose(value, context.now(), slot);
    this.#classic.send(placement.acceptors, slot, [value]);
    this.#settle(slot, value);
    this.#opening.decided('after a collision');
    return true;
  }

  /** Records that the slot is decided for `value`. Other entries that were proposed in it are proposed again in other slots. */
  #settle(slot: number, value: Entry): void {
    for (const loser of this.#slots.settle(slot, value)) this.#lost(loser);
  }

  #lost(entry: Entry): void {
    if (!hasWaitingProposer(entry)) {
      if (entry.type !== EntryType.Noop) this.#own = [...this.#own, entry];
      return;
    }
    // One batch may have been proposed in several slots.
    if (this.#slots.wasDecided(entry)) return;
    this.#trace({ event: 'lost', entry });
    this.leader.request(requestOf(entry));
    this.#opening.announcer.tell(entry.origin);
  }

  #chosen(first: number, entries: readonly Entry[]): void {
    let answer = false;
    const now = this.leader.stamp();
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      if (!this.#chosenFast.delete(slot)) answer = true;
      // Replicas ignore the time of no-ops, and of superseded entries, which may be later than this leader's.
      this.#time = Math.max(this.#time, entry.type === EntryType.Noop ? 0 : Math.min(entry.time, now));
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
