import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { FOUNDER_GENERATION, type Member } from '../../../replication/log/membership.js';
import type { Roster } from '../members/roster.js';
import type { LearnerState, MultiPaxosMessage, Progress } from '../messages.js';
import type { LastReport } from './election/pending-transfer.js';
import type { Peer, Peers } from './peers.js';

/** Interval in ms between a learner's progress reports. */
export const PROGRESS_REPORT_INTERVAL_MS = 2000;
/** Time in ms without a report after which a learner may be gone. */
const LEARNER_SILENCE_TIMEOUT_MS = 2.5 * PROGRESS_REPORT_INTERVAL_MS;
/** Time in ms after which the learners count as stuck, if none has made progress although there is more to execute. */
const LEARNER_STALL_TIMEOUT_MS = 4 * PROGRESS_REPORT_INTERVAL_MS;

/** Timeout for the next snapshot fragment, as a multiple of the election timeout. */
const FRAGMENT_TIMEOUT_FACTOR = 2;

/**
 * A leader's progress tracker for learners: the latest state of the local learner, and the periodic reports of all learners. A leader
 * without a local learner depends on these reports. A restarted learner goes back to its last snapshot, so the reported numbers can
 * decrease.
 */
export class LearnerTracker {
  #own: LearnerState = { kind: 'learnerState', next: 0, behind: 0, fetched: 0, time: 0, format: 1, deadline: undefined };
  /** The log's format: the highest that any learner has reported. */
  #format = 1;
  /** The furthest learner's position, and since when it has stayed there although more is chosen. */
  #behind: { readonly applied: number; readonly since: number } | undefined;
  /** The local learner's progress when an election was last postponed for it, and when its last snapshot fragment arrived. */
  #awaited = { next: 0, fetched: 0, since: Number.NEGATIVE_INFINITY };

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly peers: Peers,
  ) {}

  /** True if this node runs a learner, even while the node is not a member. */
  get #hasOwn(): boolean {
    return this.roster.runs(this.context.self.node, 'learner');
  }

  /** Asks the local learner for its state. Returns false if there is none. */
  locate(): boolean {
    if (this.#hasOwn) this.effects.send(this.context.address('learner'), { kind: 'locate' });
    return this.#hasOwn;
  }

  /**
   * Sends the leader's commit index to the local learner as soon as there is a leader. Otherwise the learner would get it through the
   * acceptor, which must first be admitted, and a node that has just started would appear to be up to date.
   */
  tellChosen(commit: number): void {
    if (this.#hasOwn && commit > this.#own.next) this.effects.send(this.context.address('learner'), { kind: 'leaderChose', commit });
  }

  /** Records the state reported by the local learner. */
  located(state: LearnerState): void {
    this.#own = state;
    this.#format = Math.max(this.#format, state.format);
  }

  /** Records a learner's progress report. `commit` is the current commit index. */
  reported(node: string, progress: Progress, commit: number, isBelowTail: boolean): void {
    const { applied, snapshot, by, format = 1 } = progress;
    this.#format = Math.max(this.#format, format);
    this.peers.of(node).learner = {
      applied,
      snapshot,
      by,
      behind: commit - applied,
      isBelowTail,
      at: this.context.now(),
    };
  }

  /** By node, the slot below which its learner has executed everything, as last reported. */
  get progress(): ReadonlyMap<string, Pick<Progress, 'applied'>> {
    return new Map([...this.peers.all].flatMap(([node, { learner }]) => (learner === undefined ? [] : [[node, learner]])));
  }

  /** Returns the slot below which the node's learner has executed everything, as last reported. */
  executedBy(node: string): number {
    return this.reportOf(node)?.applied ?? 0;
  }

  /** Returns the last report of the node's learner, with its time. */
  reportOf(node: string): Peer['learner'] {
    return this.peers.of(node).learner;
  }

  /** Returns the member's lag in slots at its last report, or Infinity if it has never reported. */
  behind({ node, data }: Pick<Member, 'node' | 'data'>): number {
    const told = this.reportOf(node);
    return told !== undefined && (data === FOUNDER_GENERATION || data === (told.by ?? data)) ? told.behind : Number.POSITIVE_INFINITY;
  }

  /** Handles a change of the node's generation. Discards its last report, unless that named the generation it applies to. */
  isAnother(node: string): void {
    const peer = this.peers.of(node);
    if (peer.learner?.by === undefined) peer.learner = undefined;
  }

  /** Returns the slot below which the node has everything in a durable snapshot, as last reported. */
  heldBelow(node: string): number {
    return this.reportOf(node)?.snapshot ?? 0;
  }

  get format(): number {
    return this.#format;
  }

  /** The local learner's state, with the log's format. */
  get own(): LearnerState {
    return { ...this.#own, format: this.#format };
  }

  /** All slots below this one are executed by the local learner or, if there is none, by all learners. */
  get executed(): number {
    // The entries that only a learner under repair has executed must be proposed again, or no other learner could become its donor.
    if (this.#own.isRepairing) return Math.min(this.#own.next, Math.max(0, ...this.#sources.map((node) => this.executedBy(node))));
    return this.#hasOwn ? this.#own.next : Math.min(...this.roster.learners.map((node) => this.executedBy(node)));
  }

  /**
   * Returns true if the local learner is catching up, so that an election should wait. A new leader proposes again everything that its
   * learner has not executed, which just after a start may be the whole log. A learner that makes no progress may need a leader, so the
   * election does not wait for it.
   */
  catchesUp(patience: number): boolean {
    const { next, behind, fetched } = this.#own;
    const now = this.context.now();
    const comesOn = next > this.#awaited.next;
    const since = fetched > this.#awaited.fetched ? now : this.#awaited.since;
    this.#awaited = { next, fetched, since };
    return behind > 0 && (comesOn || now - since < FRAGMENT_TIMEOUT_FACTOR * patience);
  }

  /**
   * Returns why the learners cannot progress under a leader that took office at `since` with slot `first`, or undefined if they can. Only a
   * new phase 1 resolves this.
   */
  trouble({ first, since, commit }: { readonly first: number; readonly since: number; readonly commit: number }): string | undefined {
    // A local learner has all entries, unless it is under repair.
    if (this.#hasOwn && !this.#own.isRepairing) return undefined;
    const now = this.context.now();
    // Every running learner has restarted since. A new phase 1 finds the missing entries in the votes, and proposes them again.
    if (this.#isLost(first, since + PROGRESS_REPORT_INTERVAL_MS, now)) return 'no learner has what was chosen before this ballot';
    // A single vote at a fast step proves nothing, and the learners that counted the votes may have restarted. A new phase 1 counts them
    // again.
    if (this.#areStuck(commit, since, now)) return 'no learner has what is chosen, nor can acceptors tell';
    return undefined;
  }

  /**
   * Returns true if all recent reports arrived after `since`, and none of these learners has executed everything below `slot`. No learner
   * can then send the missing entries, although all once had them.
   */
  #isLost(slot: number, since: number, now: number): boolean {
    const lately = this.#lately(now);
    return lately.length > 0 && lately.every(({ applied, at }) => applied < slot && at > since);
  }

  /**
   * Returns true if no learner has made progress for a long time after `since`, although everything below `commit` is chosen. Then none has
   * the next entry, and no acceptor is certain which one was chosen. Must be called regularly.
   */
  #areStuck(commit: number, since: number, now: number): boolean {
    const applied = Math.max(...this.#lately(now).map(({ applied }) => applied));
    if (applied < 0 || applied >= commit) this.#behind = undefined;
    else if (this.#behind?.applied !== applied) this.#behind = { applied, since: now };
    return this.#behind !== undefined && now - Math.max(since, this.#behind.since) > LEARNER_STALL_TIMEOUT_MS;
  }

  /** Returns the reports of the learners that have reported recently. */
  #lately(now: number): readonly LastReport[] {
    return this.#sources.flatMap((node) => this.reportOf(node) ?? []).filter(({ at }) => now - at < LEARNER_SILENCE_TIMEOUT_MS);
  }

  /** The learners from which others can catch up. */
  get #sources(): readonly string[] {
    const { learners } = this.roster;
    return this.#own.isRepairing ? learners.filter((node) => node !== this.context.self.node) : learners;
  }
}
