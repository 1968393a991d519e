import { type SchedulerAction, type SchedulerLike, Subscription } from 'rxjs';
import type { NodeScheduler } from '../actor/actor-scheduler.js';
import { coalescedTimer, platformTimer } from './coalesced-timers.js';

type Work<T> = (this: SchedulerAction<T>, state?: T) => void;

/** Calls `run` once after `delay` ms. Returns the timer, or undefined if the call cannot be cancelled. */
type StartTimer = (run: () => void, delay: number) => Subscription | undefined;

/** A scheduler action that is several times cheaper than RxJS's own. Every turn of a node runs as one. Rescheduling reuses the action. */
class Task<T> extends Subscription implements SchedulerAction<T> {
  /** Identifies the newest `schedule` call. A queued microtask of an earlier call does nothing. */
  #generation = 0;
  #timer: Subscription | undefined;

  constructor(
    private readonly startTimer: StartTimer,
    private readonly work: Work<T>,
  ) {
    super();
  }

  schedule(state?: T, delay = 0): Subscription {
    if (this.closed) return this;
    const generation = ++this.#generation;
    this.#timer?.unsubscribe();
    this.#timer = this.startTimer(() => {
      if (!this.closed && generation === this.#generation) this.work(state);
    }, delay);
    return this;
  }

  override unsubscribe(): void {
    this.#timer?.unsubscribe();
    super.unsubscribe();
  }
}

/**
 * Runs work in the next event-loop iteration, if the platform supports that. A timer would sleep first, and lose the CPU on a busy machine.
 */
const { setImmediate: nextRound } = globalThis as { readonly setImmediate?: (run: () => void) => unknown };

/** Max time in ms that consecutive microtasks may run before yielding to the event loop. */
const MAX_MICROTASK_RUN_MS = 5;
/** Number of consecutive microtasks after which the elapsed time is checked. */
const MICROTASKS_PER_CLOCK_CHECK = 64;
let inARow = 0;
let since = 0;
/** Work deferred until after the next event-loop iteration, in order. */
let held: (() => void)[] = [];

const turned = (): void => {
  const runs = held;
  inARow = 0;
  held = [];
  for (const run of runs) queueMicrotask(run);
};

/**
 * Runs work in a microtask, unless the event loop has been starved for too long. Calls to a local node, and replies between nodes of one
 * process, form chains of microtasks. Until such a chain ends, no timer, signal or socket is served, nor any node that has more work than
 * fits into one turn.
 */
const soon = (run: () => void): void => {
  if (nextRound !== undefined && ++inARow >= MICROTASKS_PER_CLOCK_CHECK) {
    const now = performance.now();
    if (inARow === MICROTASKS_PER_CLOCK_CHECK) {
      since = now;
      nextRound(turned);
    }
    if (held.length > 0 || now - since > MAX_MICROTASK_RUN_MS) {
      held.push(run);
      return;
    }
  }
  queueMicrotask(run);
};

/** Min delay in ms that may be coalesced: such timers may fire slightly late, so that many share one wake-up. */
const MIN_COALESCED_DELAY_MS = 10_000;

const startExactTimer: StartTimer = (run, delay) => (delay > 0 ? platformTimer(delay, run) : void soon(run));

const startCoalescedTimer: StartTimer = (run, delay) => {
  if (delay > 0 && delay <= 1 && nextRound !== undefined) return void nextRound(run);
  return delay >= MIN_COALESCED_DELAY_MS ? coalescedTimer(delay, run) : startExactTimer(run, delay);
};

const schedulerOf = (now: () => number, startTimer: StartTimer): SchedulerLike => ({
  now,
  schedule: <T>(work: Work<T>, delay?: number, state?: T) => new Task(startTimer, work).schedule(state, delay),
});

/**
 * Returns a real-time scheduler on the clock `now`. Work without a delay normally runs in a microtask, work with a delay of up to 1 ms in the
 * next iteration of the event loop, and other work on a timer.
 */
export const schedulerOn = (now: () => number): NodeScheduler => ({
  ...schedulerOf(now, startCoalescedTimer),
  exact: schedulerOf(now, startExactTimer),
});

/** The default scheduler of a node, on the platform's monotonic clock. */
export const monotonicScheduler: NodeScheduler = schedulerOn(() => performance.now());
