import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { FORMED, type Member } from '../../../replication/membership.js';
import type { Roster } from '../members/roster.js';
import type { LearnerState, MultiPaxosMessage, Progress } from '../messages.js';
import type { LastReport } from './election/awaited-successor.js';
import type { Peer, Peers } from './peers.js';

/** ms between two reports of a learner. */
export const REPORT_EVERY = 2000;
/** ms without a report after which a learner may be gone. */
const SILENT = 2.5 * REPORT_EVERY;
/** ms without progress of any learner, though there is more to execute, after which they are stuck. */
const STUCK = 4 * REPORT_EVERY;

/** How long to wait for the next fragment of a snapshot, as a multiple of the time for which a leader may be silent. */
const FRAGMENT_PATIENCE = 2;

/**
 * What a leader knows of the learners: the last state of the one on its node, and what all report now and then. A leader without a learner on its node
 * depends on these reports. A learner that restarts goes back to its last snapshot, so the numbers in them can fall.
 */
export class KnownLearners {
  #own: LearnerState = { kind: 'learnerState', next: 0, behind: 0, fetched: 0, time: 0, format: 1, deadline: undefined };
  /** The format of the log: the highest that any of them has reported. */
  #format = 1;
  /** The progress of the furthest learner, and since when it has been there although more is chosen. */
  #behind: { readonly applied: number; readonly since: number } | undefined;
  /** The progress of this node's learner when an election was last put off for it, and when its last fragment of a snapshot came. */
  #awaited = { next: 0, fetched: 0, since: Number.NEGATIVE_INFINITY };

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly peers: Peers,
  ) {}

  /** Also while the node is no member yet, or none any more. */
  get #hasOwn(): boolean {
    return this.roster.runs(this.context.self.node, 'learner');
  }

  /** Asks the learner of this node for its state. False if there is none. */
  locate(): boolean {
    if (this.#hasOwn) this.effects.send(this.context.address('learner'), { kind: 'locate' });
    return this.#hasOwn;
  }

  /**
   * Tells the learner of this node what the leader has chosen, as soon as there is one. Otherwise it would hear of that through the acceptor, which must
   * first be admitted, and a node that has just started would seem to keep up.
   */
  tellChosen(commit: number): void {
    if (this.#hasOwn && commit > this.#own.next) this.effects.send(this.context.address('learner'), { kind: 'leaderChose', commit });
  }

  /** The answer of the learner of this node. */
  located(state: LearnerState): void {
    this.#own = state;
    this.#format = Math.max(this.#format, state.format);
  }

  /** `commit`: the commit index by now. */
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

  /** By node, below what its learner has executed all, as far as it told. */
  get progress(): ReadonlyMap<string, Pick<Progress, 'applied'>> {
    return new Map([...this.peers.all].flatMap(([node, { learner }]) => (learner === undefined ? [] : [[node, learner]])));
  }

  /** Everything below it is executed by the learner of that node, as far as it told. */
  executedBy(node: string): number {
    return this.reportOf(node)?.applied ?? 0;
  }

  /** What it told last, and when. */
  reportOf(node: string): Peer['learner'] {
    return this.peers.of(node).learner;
  }

  /** How many slots were chosen and not executed by that member when it told so last; infinite if it never did. */
  behind({ node, data }: Pick<Member, 'node' | 'data'>): number {
    const told = this.reportOf(node);
    return told !== undefined && (data === FORMED || data === (told.by ?? data)) ? told.behind : Number.POSITIVE_INFINITY;
  }

  /** That node has other data than before: what it told may not be true of these, unless it said of which it was. */
  isAnother(node: string): void {
    const peer = this.peers.of(node);
    if (peer.learner?.by === undefined) peer.learner = undefined;
  }

  /** Everything below it is in a durable snapshot of that node, as far as it told. */
  heldBelow(node: string): number {
    return this.reportOf(node)?.snapshot ?? 0;
  }

  get format(): number {
    return this.#format;
  }

  /** The state of the learner of this node, with the format of the log. */
  get own(): LearnerState {
    return { ...this.#own, format: this.#format };
  }

  /** Everything below it is executed by the learner of this node, or, if it has none, by all learners. */
  get executed(): number {
    return this.#hasOwn ? this.#own.next : Math.min(...this.roster.learners.map((node) => this.executedBy(node)));
  }

  /**
   * Whether the learner of this node is catching up, so that an election should wait. A new leader proposes everything again that its
   * learner has not executed: just after a start, that may be the whole log. But if the learner makes no progress, it may need a leader,
   * and the election must not wait.
   */
  catchesUp(patience: number): boolean {
    const { next, behind, fetched } = this.#own;
    const now = this.context.now();
    const comesOn = next > this.#awaited.next;
    const since = fetched > this.#awaited.fetched ? now : this.#awaited.since;
    this.#awaited = { next, fetched, since };
    return behind > 0 && (comesOn || now - since < FRAGMENT_PATIENCE * patience);
  }

  /** Why learners cannot go on under a leader that began at `since` with slot `first`, if that is so: then only another phase 1 helps. */
  trouble({ first, since, commit }: { readonly first: number; readonly since: number; readonly commit: number }): string | undefined {
    // The learner of this node has everything.
    if (this.#hasOwn) return undefined;
    const now = this.context.now();
    // Every learner that is up has restarted since. A new phase 1 finds what they lack in the votes, and proposes it again.
    if (this.#isLost(first, since + REPORT_EVERY, now)) return 'no learner has what was chosen before this ballot';
    // One vote at a fast step proves nothing, and the learners that counted the votes may have restarted: a new phase 1 counts them again.
    if (this.#areStuck(commit, since, now)) return 'no learner has what is chosen, nor can acceptors tell';
    return undefined;
  }

  /**
   * Whether all recent reports came after `since`, and none of these learners has executed everything below `slot`: then no learner can
   * send those entries, though every one had them once.
   */
  #isLost(slot: number, since: number, now: number): boolean {
    const lately = this.#lately(now);
    return lately.length > 0 && lately.every(({ applied, at }) => applied < slot && at > since);
  }

  /**
   * Whether no learner has made progress for long, and since `since`, though everything below `commit` is chosen. Then none has the next
   * entry, and no acceptor knows for certain which one is chosen. Must be called regularly.
   */
  #areStuck(commit: number, since: number, now: number): boolean {
    const applied = Math.max(...this.#lately(now).map(({ applied }) => applied));
    if (applied < 0 || applied >= commit) this.#behind = undefined;
    else if (this.#behind?.applied !== applied) this.#behind = { applied, since: now };
    return this.#behind !== undefined && now - Math.max(since, this.#behind.since) > STUCK;
  }

  /** The reports of learners that are still there. */
  #lately(now: number): readonly LastReport[] {
    return this.roster.learners.flatMap((node) => this.reportOf(node) ?? []).filter(({ at }) => now - at < SILENT);
  }
}
