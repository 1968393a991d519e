import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { Kind } from '../../messages/kinds.js';
import type { WatchLane } from '../../messages/watches.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { ReadableReplica } from '../../shared/replica-probes.js';
import type { ParkedReads } from './parked-reads.js';
import type { WatchBudget } from './watch-budget.js';

/** Time in ms for which parked reads run before the node does other work. */
const SLICE_MS = 2;
/** The shortest delay of a timer. It lets the node send its replies and read its sockets first. */
const MIN_DELAY_MS = 1;

/** Repeats the parked reads of one lane in time slices, within the share of the thread that all groups have for that lane. */
export class SliceScheduler {
  /** The total time in ms that was charged. */
  usedMs = 0;
  /** The read index of the next slice, which must be readable as for an ordinary read. */
  #index: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly lane: WatchLane,
    private readonly share: WatchBudget['shares'][WatchLane],
    private readonly reads: ParkedReads,
    private readonly readable: ReadableReplica,
  ) {}

  /** Requests a slice, if a read is due. The replica has executed all slots below `next`. */
  schedule(next: number): void {
    if (this.share.waiting.has(this.context.self) || !this.reads.hasWork(this.lane)) return;
    this.#index = Math.min(this.#index ?? next, next);
    if (this.readable.queries.isReadyAt(this.#index) && this.share.waiting.add(this.context.self).size === 1) this.#startTimer();
  }

  /** Runs a slice, once the pause after the previous one has passed, and passes the turn on. */
  onTurn(): void {
    const { context, share, lane } = this;
    if (share.resumesAt - context.now() >= MIN_DELAY_MS) return this.#startTimer();
    this.readable.prepare();
    if (this.readable.queries.isReadyAt(this.#index ?? 0)) this.#runSlice();
    share.waiting.delete(context.self);
    const [successor] = share.waiting;
    if (successor !== undefined) this.effects.send(successor, { kind: Kind.watchSliceTimer, lane });
  }

  /** Postpones the next slice, because watches have used `ms` of the thread from the time `began` on. */
  charge(began: number, ms: number): void {
    this.usedMs += ms;
    this.share.charge(began, began + ms, this.readable.queries.queueMs > 0);
  }

  #runSlice(): void {
    const began = this.context.now();
    let elapsedMs = 0;
    while (elapsedMs < SLICE_MS && this.reads.runNext(this.lane)) elapsedMs = this.context.now() - began;
    this.#index = undefined;
    this.charge(began, elapsedMs);
  }

  #startTimer(): void {
    const { lane } = this;
    const delayMs = Math.max(MIN_DELAY_MS, this.share.resumesAt - this.context.now());
    this.effects.startTimer(`synod:watch ${lane}`, delayMs, { kind: Kind.watchSliceTimer, lane });
  }
}
