import { type ActorContext, type Address, type Effects, ElectionTimeout, type VoterAdmission } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { SpeculativeMessage, StartViewChange, ViewChangeReply } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { nextViewOf, othersOf, type Placement } from '../view-quorums.js';
import type { ViewState } from './acceptor-log.js';
import type { Hash } from './hash-chained-log.js';
import { type Order, pick, type Report } from './log-merge.js';
import type { SpeculativeLog } from './speculative-log.js';

/**
 * Cap on the backoff after the network's ordering has failed: the leader orders commands for at most this multiple of `options.cooldown` (the
 * `cooldown` setting).
 */
const MAX_CALM_FACTOR = 32;

/** An acceptor's campaign to lead a view, with the reports that it has collected. */
interface Candidacy {
  readonly view: number;
  /** The slot from which the other acceptors report their logs. All earlier slots are chosen. */
  readonly first: number;
  readonly startedAt: number;
  readonly reports: Map<string, Report>;
  /** The acceptors that have answered this candidate's request for their logs, with a report or a refusal. */
  readonly answered: Set<string>;
}

/** The start of a new view: its log has these commands from slot `first` on. */
export interface ViewStart {
  readonly place: ViewState;
  readonly first: number;
  readonly commands: readonly Command[];
}

/**
 * The view change protocol, which runs when the current view stalls. It collects promises and logs from the other acceptors, picks the new
 * view's initial log, and decides whether the network or the leader orders its commands. See rules 4, 5 and 7 in `RULES.md`.
 */
export class ViewChange {
  readonly #timeout: ElectionTimeout;
  readonly #others: readonly Address[];
  #candidacy: Candidacy | undefined;
  /** The highest view that another acceptor is known to have promised. */
  #maxSeenView = 0;
  /** The time at which this acceptor entered its view, in ms. */
  #enteredAt = 0;
  #cooldownMs: number;
  /** The time in ms since which this acceptor has been campaigning; undefined while a view is running. */
  #campaigningSince: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
    private readonly log: SpeculativeLog,
    private readonly admission: VoterAdmission,
  ) {
    this.#timeout = new ElectionTimeout(options.timeout, 10 * options.timeout, context.random);
    this.#others = othersOf(placement, context);
    this.#cooldownMs = options.cooldown;
  }

  /** Time in ms for which a leader orders the commands itself, before the group tries the network's delivery order again. */
  get cooldownMs(): number {
    return this.#cooldownMs;
  }

  get isInProgress(): boolean {
    return this.#candidacy !== undefined;
  }

  /** True if any acceptor is known to have promised a view above this acceptor's current one. */
  get isOutdated(): boolean {
    const { promised, view } = this.log.viewState;
    return this.#maxSeenView > view || promised > view;
  }

  onViewEntered(): void {
    this.#candidacy = undefined;
    this.#campaigningSince = undefined;
    this.#enteredAt = this.context.now();
  }

  /**
   * The members that have not answered this acceptor's long-running campaign for a view. Empty if there is no such campaign or all have
   * answered; undefined if it is too early to know.
   */
  get silentMembers(): readonly string[] | undefined {
    const now = this.context.now();
    const { timeout, sync } = this.options;
    if (this.#campaigningSince === undefined || now - this.#campaigningSince < 2 * timeout) return [];
    if (this.#candidacy === undefined || now - this.#candidacy.startedAt < 2 * sync) return undefined;
    return this.placement.members.filter((node) => !this.#candidacy?.reports.has(node));
  }

  /** Restarts the election timeout, after a message from a leader or a candidate. */
  resetElectionTimer(): void {
    this.effects.startTimer('watch', this.#timeout.jittered(), { kind: 'watch' });
  }

  onOutdated(promised: number, node: string): void {
    this.#maxSeenView = Math.max(this.#maxSeenView, promised);
    this.#candidacy?.answered.add(node);
  }

  abandonCampaign(): void {
    this.#candidacy = undefined;
  }

  onStartViewChange({ view, first }: StartViewChange, candidate: Address): void {
    const { viewState, isInstalling, history } = this.log;
    if (view < viewState.promised) return this.effects.send(candidate, { kind: 'outdated', promised: viewState.promised });
    if (isInstalling || !this.admission.mayVote) return;
    if (first < history.first) return this.effects.send(candidate, { kind: 'tooFar', view });
    if (view > viewState.promised) {
      this.#promise(view);
      // Restart the election timeout only for a new promise. A candidate that receives no replies keeps repeating its request, and would
      // otherwise keep the other acceptors from starting a view change.
      this.resetElectionTimer();
    }
    this.effects.send(candidate, { kind: 'reported', view, ...this.log.viewChangeReportFrom(first) });
  }

  /** Records a report. Returns the start of the new view once all members have reported. */
  onReport({ view, kind: _, ...report }: ViewChangeReply, { node }: Address): ViewStart | undefined {
    if (this.#candidacy?.view !== view) return undefined;
    this.#candidacy.reports.set(node, report);
    this.#candidacy.answered.add(node);
    return this.#candidacy.reports.size === this.placement.members.length ? this.#buildNewView(this.#candidacy) : undefined;
  }

  /**
   * Starts a view change in which this acceptor is the candidate leader, or retries the current one. Returns the new view's start if the
   * view change is already complete.
   */
  campaign(): ViewStart | undefined {
    if (!this.admission.mayVote || this.log.isInstalling) return undefined;
    // Without replies from a majority, retry the same view. If only this node's outgoing links work, each higher view would disrupt one
    // that runs without it.
    if (this.#candidacy !== undefined && this.#candidacy.answered.size < this.placement.majority) return this.continueCampaign();
    const view = nextViewOf(this.placement, this.context.self.node, Math.max(this.#maxSeenView, this.log.viewState.promised));
    if (this.context.tracing) this.effects.trace({ event: 'stand', view });
    this.#promise(view);
    const { chosen } = this.log;
    this.#campaigningSince ??= this.context.now();
    const { node } = this.context.self;
    const reports = new Map([[node, this.log.viewChangeReportFrom(chosen)]]);
    this.#candidacy = { view, first: chosen, startedAt: this.context.now(), reports, answered: new Set([node]) };
    this.#timeout.preempted();
    this.resetElectionTimer();
    return this.continueCampaign();
  }

  /** Continues a view change: asks the members that have not reported, or starts the view with a majority after a short wait. */
  continueCampaign(): ViewStart | undefined {
    const candidacy = this.#candidacy as Candidacy;
    const { view, first, reports, startedAt } = candidacy;
    const hasWaitedEnough = this.#others.length === 0 || this.context.now() - startedAt >= this.options.sync;
    if (reports.size >= this.placement.majority && hasWaitedEnough) return this.#buildNewView(candidacy);
    for (const other of this.#others) if (!reports.has(other.node)) this.effects.send(other, { kind: 'begin', view, first });
    return undefined;
  }

  #buildNewView({ view, first, reports }: Candidacy): ViewStart | undefined {
    const { viewState, history, chosen } = this.log;
    this.#candidacy = undefined;
    // Abandon this view change if more commands were chosen since it began. A later view may have chosen them, and would supersede the view
    // that is being started.
    if (chosen > first) return undefined;
    const { fast, members } = this.placement;
    const commands = pick(first, history.hashAt(first) as Hash, [...reports.values()], fast + reports.size - members.length);
    const order = this.#chooseOrdering(viewState.order, reports.size);
    if (this.context.tracing) this.effects.trace({ event: 'begin', view, order, by: [...reports.keys()], from: first, commands });
    return { place: { promised: view, view, order, began: first + commands.length }, first, commands };
  }

  /**
   * Decides whether the network or the leader orders the new view's commands. The leader does if fewer than a fast quorum have reported, or
   * if ordering by the network failed quickly. Each quick failure doubles the time until the next attempt.
   */
  #chooseOrdering(before: Order, reports: number): Order {
    const { cooldown } = this.options;
    const viewDurationMs = this.context.now() - this.#enteredAt;
    const failed = before === 'network' && viewDurationMs < 4 * this.#cooldownMs;
    if (before === 'network') this.#cooldownMs = failed ? Math.min(2 * this.#cooldownMs, MAX_CALM_FACTOR * cooldown) : cooldown;
    return reports < this.placement.fast || failed ? 'leader' : 'network';
  }

  #promise(view: number): void {
    this.admission.onPromiseOrVote();
    this.log.promise(view);
    this.#candidacy = undefined;
    if (this.context.tracing) this.effects.trace({ event: 'promise', view });
  }
}
