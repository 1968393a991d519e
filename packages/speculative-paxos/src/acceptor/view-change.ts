import { type ActorContext, type Address, type Admission, type Effects, ElectionTimeout } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { SpeculativeMessage, StartViewChange, ViewChangeReply } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { nextViewOf, othersOf, type Placement } from '../placement.js';
import type { ViewState } from './acceptor-log.js';
import { Candidacy } from './candidacy.js';
import type { Hash } from './history.js';
import type { Log } from './log.js';
import { type Order, pick } from './pick.js';

/** Max time for which a leader orders commands, as a multiple of `options.calm`. */
const MAX_CALM_FACTOR = 32;

/** The start of a new view: its log has these commands from slot `first` on. */
export interface ViewStart {
  readonly place: ViewState;
  readonly first: number;
  readonly commands: readonly Command[];
}

/**
 * The view change protocol, which runs when the current view stalls. It collects promises and logs from the other acceptors, and picks the
 * new view's initial log and its order. See rules 4, 5 and 7 in `RULES.md`.
 */
export class ViewChange {
  readonly #timeout: ElectionTimeout;
  readonly #others: readonly Address[];
  #candidacy: Candidacy | undefined;
  /** The highest view that another acceptor is known to have promised. */
  #seen = 0;
  /** The time at which this acceptor entered its view, in ms. */
  #enteredAt = 0;
  #calm: number;
  /** The time in ms since which this acceptor has been campaigning; undefined while a view is running. */
  #triesSince: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
    private readonly log: Log,
    private readonly admission: Admission,
  ) {
    this.#timeout = new ElectionTimeout(options.patience, 10 * options.patience, context.random);
    this.#others = othersOf(placement, context);
    this.#calm = options.calm;
  }

  /** Time in ms for which a leader orders commands before the order returns to the network. */
  get calm(): number {
    return this.#calm;
  }

  get isUnderWay(): boolean {
    return this.#candidacy !== undefined;
  }

  /** True if any acceptor is known to have promised a view above this acceptor's current one. */
  get isOutdated(): boolean {
    const { promised, view } = this.log.place;
    return this.#seen > view || promised > view;
  }

  entered(): void {
    this.#candidacy = undefined;
    this.#triesSince = undefined;
    this.#enteredAt = this.context.now();
  }

  /**
   * The members that have not reported during a long campaign. Empty if there is no such campaign or none is missing; undefined if it is
   * too early to know.
   */
  get silent(): readonly string[] | undefined {
    const now = this.context.now();
    const { patience, sync } = this.options;
    if (this.#triesSince === undefined || now - this.#triesSince < 2 * patience) return [];
    if (this.#candidacy === undefined || now - this.#candidacy.begunAt < 2 * sync) return undefined;
    return this.placement.members.filter((node) => !this.#candidacy?.reports.has(node));
  }

  /** Restarts the election timeout, after a message from a leader or a candidate. */
  heard(): void {
    this.effects.startTimer('watch', this.#timeout.jittered(), { kind: 'watch' });
  }

  outdated(promised: number, node: string): void {
    this.#seen = Math.max(this.#seen, promised);
    this.#candidacy?.answered.add(node);
  }

  tooFar(): void {
    this.#candidacy = undefined;
  }

  begin({ view, first }: StartViewChange, candidate: Address): void {
    const { place, isInstalling, history } = this.log;
    if (view < place.promised) return this.effects.send(candidate, { kind: 'outdated', promised: place.promised });
    if (isInstalling || !this.admission.mayVote) return;
    if (first < history.first) return this.effects.send(candidate, { kind: 'tooFar', view });
    if (view > place.promised) {
      this.#promise(view);
      // Do not restart the timeout for a repeated request: a candidate that receives no replies would keep the others from starting a view.
      this.heard();
    }
    this.effects.send(candidate, { kind: 'reported', view, ...this.log.reportFrom(first) });
  }

  /** Records a report. Returns the start of the new view once all members have reported. */
  reported({ view, kind: _, ...report }: ViewChangeReply, { node }: Address): ViewStart | undefined {
    if (this.#candidacy?.view !== view) return undefined;
    this.#candidacy.reports.set(node, report);
    this.#candidacy.answered.add(node);
    return this.#candidacy.reports.size === this.placement.members.length ? this.#conclude(this.#candidacy) : undefined;
  }

  /** Campaigns to lead the next view. */
  stand(): ViewStart | undefined {
    if (!this.admission.mayVote || this.log.isInstalling) return undefined;
    // Without replies from a majority, retry the same view. If only this node's outgoing links work, each higher view would disrupt one
    // that runs without it.
    if (this.#candidacy !== undefined && this.#candidacy.answered.size < this.placement.majority) return this.goOn();
    const view = nextViewOf(this.placement, this.context.self.node, Math.max(this.#seen, this.log.place.promised));
    if (this.context.tracing) this.effects.trace({ event: 'stand', view });
    this.#promise(view);
    const { chosen } = this.log;
    this.#triesSince ??= this.context.now();
    this.#candidacy = new Candidacy(view, chosen, this.context.now());
    this.#candidacy.reports.set(this.context.self.node, this.log.reportFrom(chosen));
    this.#candidacy.answered.add(this.context.self.node);
    this.#timeout.preempted();
    this.heard();
    return this.goOn();
  }

  /** Continues a view change: asks the members that have not reported, or starts the view with a majority after a short wait. */
  goOn(): ViewStart | undefined {
    const candidacy = this.#candidacy as Candidacy;
    const { view, first, reports, begunAt } = candidacy;
    const waitedLong = this.#others.length === 0 || this.context.now() - begunAt >= this.options.sync;
    if (reports.size >= this.placement.majority && waitedLong) return this.#conclude(candidacy);
    for (const other of this.#others) if (!reports.has(other.node)) this.effects.send(other, { kind: 'begin', view, first });
    return undefined;
  }

  #conclude({ view, first, reports }: Candidacy): ViewStart | undefined {
    const { place, history, chosen } = this.log;
    this.#candidacy = undefined;
    // More commands were chosen meanwhile. That may have happened in a later view, which would supersede this one.
    if (chosen > first) return undefined;
    const { fast, members } = this.placement;
    const commands = pick(first, history.hashAt(first) as Hash, [...reports.values()], fast + reports.size - members.length);
    const order = this.#orderAfter(place.order, reports.size);
    if (this.context.tracing) this.effects.trace({ event: 'begin', view, order, by: [...reports.keys()], from: first, commands });
    return { place: { promised: view, view, order, began: first + commands.length }, first, commands };
  }

  /**
   * Picks the order of the new view. If network order failed quickly, the leader orders, with exponential backoff before the next attempt.
   */
  #orderAfter(before: Order, reports: number): Order {
    const { calm } = this.options;
    const lasted = this.context.now() - this.#enteredAt;
    const failed = before === 'network' && lasted < 4 * this.#calm;
    if (before === 'network') this.#calm = failed ? Math.min(2 * this.#calm, MAX_CALM_FACTOR * calm) : calm;
    return reports < this.placement.fast || failed ? 'leader' : 'network';
  }

  #promise(view: number): void {
    this.admission.used();
    this.log.promise(view);
    this.#candidacy = undefined;
    if (this.context.tracing) this.effects.trace({ event: 'promise', view });
  }
}
