import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { FOUNDER_GENERATION, type Member } from '../../../../replication/log/membership.js';
import { Kind } from '../../messages/kinds.js';
import type { LearnerState, MultiPaxosMessage, ProgressReport } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../../shared/report-intervals.js';
import type { Peer, PeerTable } from './peer-table.js';

/** Time in ms without a report after which a learner may be gone. */
const LEARNER_SILENCE_TIMEOUT_MS = 2.5 * PROGRESS_REPORT_INTERVAL_MS;
/** Time in ms after which the learners count as stuck, if none has made progress although there is more to execute. */
const LEARNER_STALL_TIMEOUT_MS = 4 * PROGRESS_REPORT_INTERVAL_MS;

/** How long an election waits for the next part of the local learner's slow transfer, as a multiple of the election timeout. */
const FRAGMENT_TIMEOUT_FACTOR = 2;

/** A learner's last progress report: it has executed all slots below `applied`. `at` is the arrival time in ms on this node's clock. */
export interface LastReport {
  readonly applied: number;
  readonly at: number;
}

/**
 * A leader's progress tracker for learners: the latest state of the local learner, and the periodic reports of all learners. A leader
 * without a local learner depends on these reports. A restarted learner goes back to its last snapshot, so the reported numbers can
 * decrease.
 */
export class LearnerTracker {
  #own: LearnerState = { kind: Kind.learnerState, next: 0, behind: 0, fetched: 0, time: 0, format: 1, deadline: undefined };
  /** The log's format: the highest that any learner has reported. */
  #format = 1;
  /**
   * Detects stuck learners: the slot that the most advanced learner has reached, and since when it has stayed there although more is
   * chosen.
   */
  #stalled: { readonly applied: number; readonly since: number } | undefined;
  /**
   * Shows whether the local learner is still catching up, which postpones an election: its next slot and its count of fetched parts
   * at the last check, and when that count last grew.
   */
  #lastCatchUp = { next: 0, fetched: 0, since: Number.NEGATIVE_INFINITY };
  /** True if `markCutOff` was called since the local learner's state was last requested. */
  #isCutOff = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly peers: PeerTable,
  ) {}

  /** True if this node runs a learner, even while the node is not a member. */
  get #hasOwn(): boolean {
    return this.membershipView.runsRole(this.context.self.node, 'learner');
  }

  /** Asks the local learner for its state. Returns false if there is none. */
  requestLocalState(): boolean {
    const request = { kind: Kind.learnerStateRequest, ...(this.#isCutOff && { isCutOff: true as const }) };
    this.#isCutOff = false;
    if (this.#hasOwn) this.effects.send(this.context.address('learner'), request);
    return this.#hasOwn;
  }

  /** Notifies the local learner that phase 1 has started or advanced, so that it does not fetch the same entries. (`RULES.md` §9) */
  onPhase1Progress(): void {
    if (this.#hasOwn) this.effects.send(this.context.address('learner'), { kind: Kind.learnerStateRequest, isInPhase1: true });
  }

  /** Records that others may have a leader that this node lacks. The next state request makes the learner poll a peer. (`RULES.md` §9) */
  markCutOff(): void {
    this.#isCutOff = true;
  }

  onLocalState(state: LearnerState): void {
    this.#own = state;
    this.#format = Math.max(this.#format, state.format);
  }

  onProgressReport(node: string, progress: ProgressReport, commit: number, isBelowTail: boolean): void {
    const { applied, snapshot, untrustedSnapshot, by, format = 1 } = progress;
    this.#format = Math.max(this.#format, format);
    this.peers.of(node).learner = {
      applied,
      snapshot,
      untrustedSnapshot,
      by,
      behind: commit - applied,
      isBelowTail,
      at: this.context.now(),
    };
  }

  /** By node, the slot below which its learner has executed everything, as last reported. */
  get progress(): ReadonlyMap<string, Pick<ProgressReport, 'applied'>> {
    return new Map([...this.peers.all].flatMap(([node, { learner }]) => (learner === undefined ? [] : [[node, learner]])));
  }

  /** Returns the slot below which the node's learner has executed everything, as last reported. */
  executedBy(node: string): number {
    return this.reportOf(node)?.applied ?? 0;
  }

  reportOf(node: string): Peer['learner'] {
    return this.peers.of(node).learner;
  }

  /** Returns the member's lag in slots at its last report, or Infinity if it has never reported. */
  lagOf({ node, data }: Pick<Member, 'node' | 'data'>): number {
    const report = this.reportOf(node);
    return report !== undefined && (data === FOUNDER_GENERATION || data === (report.by ?? data)) ? report.behind : Number.POSITIVE_INFINITY;
  }

  /** Discards the learner's last report, unless that report named the generation it applies to. */
  onGenerationChange(node: string): void {
    const peer = this.peers.of(node);
    if (peer.learner?.by === undefined) peer.learner = undefined;
  }

  /**
   * Returns the slot below which the node has everything in a durable snapshot, as last reported. With `generation`, only that data
   * directory counts, even if it may not vote.
   */
  snapshottedBelow(node: string, generation?: string): number {
    const { snapshot = 0, untrustedSnapshot = snapshot, by } = this.reportOf(node) ?? {};
    if (generation === undefined) return snapshot;
    return by === generation ? untrustedSnapshot : 0;
  }

  get format(): number {
    return this.#format;
  }

  /** The local learner's last reported state, with `format` replaced by the highest log format that any learner has reported. */
  get localState(): LearnerState {
    return { ...this.#own, format: this.#format };
  }

  /** All slots below this one are executed by the local learner or, if there is none, by all learners. */
  get executed(): number {
    // While the local learner is replacing a wrong state, count only slots that another learner has executed too. The rest must be proposed
    // again, or no other learner could get far enough to supply the replacement snapshot.
    if (this.#own.isRepairing) return Math.min(this.#own.next, Math.max(0, ...this.#sources.map((node) => this.executedBy(node))));
    return this.#hasOwn ? this.#own.next : Math.min(...this.membershipView.learners.map((node) => this.executedBy(node)));
  }

  /**
   * Returns true if the local learner is catching up, so that an election should wait. A new leader proposes again everything that its
   * learner has not executed, which just after a start may be the whole log. A learner that makes no progress may need a leader, so the
   * election does not wait for it.
   */
  isCatchingUp(electionTimeoutMs: number): boolean {
    const { next, behind, fetched, hasLargeResponses } = this.#own;
    const now = this.context.now();
    // Unless the bandwidth limits large responses, phase 1 is faster, because it fetches a whole window per round trip.
    const isProgressing = next > this.#lastCatchUp.next && !hasLargeResponses;
    const since = fetched > this.#lastCatchUp.fetched ? now : this.#lastCatchUp.since;
    this.#lastCatchUp = { next, fetched, since };
    return behind > 0 && (isProgressing || now - since < FRAGMENT_TIMEOUT_FACTOR * electionTimeoutMs);
  }

  /**
   * Returns why the learners are stuck, or undefined if they can progress. `since` is when the leader took office, and `first` is its first
   * slot. Only a new phase 1, which proposes the missing entries again, resolves this.
   */
  stallReason({ first, since, commit }: { readonly first: number; readonly since: number; readonly commit: number }): string | undefined {
    // A learner on the leader's node receives all chosen entries, so it cannot be stuck unless it is replacing its damaged or diverged
    // state.
    if (this.#hasOwn && !this.#own.isRepairing) return undefined;
    const now = this.context.now();
    // Check whether restarts have left no running learner with the entries below this leader's `first` slot. A new phase 1 then finds those
    // entries in the acceptors' votes, and proposes them again.
    if (this.#isLost(first, since + PROGRESS_REPORT_INTERVAL_MS, now))
      return 'no learner has the entries that were chosen before this ballot';
    // In Fast Paxos, a single acceptor's vote does not show which entry was chosen, and the learners that counted the votes may have
    // restarted. A new phase 1 counts them again.
    if (this.#areStuck(commit, since, now)) return 'no learner has the chosen entries, and the acceptors cannot supply them';
    return undefined;
  }

  /**
   * Returns true if no running learner has executed everything below `slot`, judging by recent reports that all arrived after `since`. The
   * learners once had these entries but have restarted, so none can send them to the others.
   */
  #isLost(slot: number, since: number, now: number): boolean {
    const recent = this.#recentReports(now);
    return recent.length > 0 && recent.every(({ applied, at }) => applied < slot && at > since);
  }

  /**
   * Returns true if no learner has made progress for a long time after `since`, although everything below `commit` is chosen. Then none has
   * the next entry, and no acceptor is certain which one was chosen. Must be called regularly.
   */
  #areStuck(commit: number, since: number, now: number): boolean {
    const applied = Math.max(...this.#recentReports(now).map(({ applied }) => applied));
    if (applied < 0 || applied >= commit) this.#stalled = undefined;
    else if (this.#stalled?.applied !== applied) this.#stalled = { applied, since: now };
    return this.#stalled !== undefined && now - Math.max(since, this.#stalled.since) > LEARNER_STALL_TIMEOUT_MS;
  }

  #recentReports(now: number): readonly LastReport[] {
    return this.#sources.flatMap((node) => this.reportOf(node) ?? []).filter(({ at }) => now - at < LEARNER_SILENCE_TIMEOUT_MS);
  }

  /** The learners from which others can catch up. */
  get #sources(): readonly string[] {
    const { learners } = this.membershipView;
    return this.#own.isRepairing ? learners.filter((node) => node !== this.context.self.node) : learners;
  }
}
