import { type SchedulerAction, type SchedulerLike, Subscription, type Unsubscribable } from 'rxjs';
import type { NodeScheduler } from './actor-scheduler.js';
import { runDetached } from './async-context.js';
import { CoalescedTimer, coalescedTimer } from './coalesced-timer.js';
import { HAS_NEXT_ITERATION, inMicrotask, inNextIteration, runTimer } from './event-loop-deferral.js';

type Work<T> = (this: SchedulerAction<T>, state?: T) => void;

/** Calls `run`, which does not throw, once after `delay` ms. Returns the timer, or undefined if the call cannot be cancelled. */
type StartTimer = (run: () => void, delay: number) => Unsubscribable | undefined;

const throwUncaught = (error: unknown): void =>
  queueMicrotask(() => {
    throw error;
  });

/**
 * An RxJS scheduler action that is several times cheaper than the built-in one, which matters because a node runs one for every batch of
 * messages that it handles. Rescheduling reuses the action.
 */
class TimerAction<T> extends Subscription implements SchedulerAction<T> {
  /**
   * Counts this task's `schedule` calls. A microtask cannot be cancelled, so one queued by an earlier call sees the higher count and does
   * nothing.
   */
  #generation = 0;
  #timer: Unsubscribable | undefined;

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
    this.#timer = this.startTimer(() => this.#run(generation, state), delay);
    return this;
  }

  override unsubscribe(): void {
    this.#timer?.unsubscribe();
    super.unsubscribe();
  }

  #run(generation: number, state: T | undefined): void {
    if (this.closed || generation !== this.#generation) return;
    try {
      runDetached(() => this.work(state));
    } catch (error) {
      // Tasks share callbacks, so throwing here would drop the other tasks.
      throwUncaught(error);
    }
  }
}

/** Min delay in ms that may be coalesced: such timers may fire slightly late, so that many share one wake-up. */
const MIN_COALESCED_DELAY_MS = 10_000;

const startExactTimer: StartTimer = (run, delay) => (delay > 0 ? new CoalescedTimer(delay, run) : void inMicrotask(run));

const startSharingTimer: StartTimer = (run, delay) => {
  const fire = (): void => runTimer(run);
  return delay >= MIN_COALESCED_DELAY_MS ? coalescedTimer(delay, fire) : new CoalescedTimer(delay, fire);
};

const startCoalescedTimer: StartTimer = (run, delay) => {
  if (!(delay > 0)) return void inMicrotask(run);
  return delay <= 1 && HAS_NEXT_ITERATION ? void inNextIteration(run) : startSharingTimer(run, delay);
};

const schedulerOf = (now: () => number, startTimer: StartTimer): SchedulerLike => ({
  now,
  schedule: <T>(work: Work<T>, delay?: number, state?: T) => new TimerAction(startTimer, work).schedule(state, delay),
});

/**
 * Returns a real-time scheduler on the clock `now`. Work without a delay normally runs in a microtask, work with a delay of up to 1 ms in the
 * next iteration of the event loop, and other work on a timer. An error that work throws becomes an uncaught exception, and does not affect
 * other work. Work shares its callback with other work, so it runs in no caller's async context.
 */
export const schedulerOn = (now: () => number): NodeScheduler => {
  const scheduler = { ...schedulerOf(now, startCoalescedTimer), exact: schedulerOf(now, startExactTimer) };
  // `defer` is not enumerable, so that a copy which overrides `schedule` receives all work.
  return Object.defineProperty(scheduler, 'defer', { value: inMicrotask });
};

/** The default scheduler of a node, on the platform's monotonic clock. */
export const monotonicScheduler: NodeScheduler = schedulerOn(() => performance.now());
