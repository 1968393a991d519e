import type { SchedulerLike, Subscription } from 'rxjs';

const TICK_MS = 1000;
/**
 * Number of one-second checks without a message after which a worker counts as stalled. The first sends a ping, so the second means that
 * the ping went unanswered.
 */
const STALLED_AFTER_TICKS = 2;
/**
 * Factor by which a worker's hang timeout is extended while its state machine takes a snapshot, restores one, or upgrades to a new version.
 */
const BULK_WORK_FACTOR = 20;

/** The callbacks through which a watchdog acts on its worker. */
export interface WatchdogActions {
  ping(): void;
  /** Called at each periodic check that finds the worker unresponsive, until its timeout expires. */
  stalled(): void;
  /** Called once, when the worker has been blocked for longer than its timeout. `silentMs` is for how long. */
  expired(silentMs: number): void;
}

/**
 * Detects a worker whose event loop is blocked. Silence is counted in ticks that fired on time, not read from a clock: while the whole process is paused
 * or starved of CPU, the worker is not at fault.
 */
export class Watchdog {
  #silentTicks = 0;
  #isInBulkWork = false;
  #hasExpired = false;
  #timer: Subscription | undefined;

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly timeoutMs: number,
    private readonly actions: WatchdogActions,
  ) {}

  start(): void {
    const due = this.scheduler.now() + TICK_MS;
    this.#timer = this.scheduler.schedule(() => {
      this.start();
      if (this.scheduler.now() - due < TICK_MS) this.#tick();
      else this.actions.ping();
    }, TICK_MS);
  }

  stop(): void {
    this.#timer?.unsubscribe();
  }

  /**
   * Restarts the hang timeout, because a message has arrived from the worker. `isInBulkWork` is true if the message announces a long call,
   * such as a state machine snapshot, for which the timeout is extended.
   */
  reset(isInBulkWork: boolean): void {
    this.#silentTicks = 0;
    this.#isInBulkWork = isInBulkWork;
  }

  get isStalled(): boolean {
    return this.#silentTicks >= STALLED_AFTER_TICKS;
  }

  /** True if the worker has exceeded its timeout, or has been blocked for `ms` by anything other than a snapshot, restore or migration. */
  isHungFor(ms: number): boolean {
    return this.#hasExpired || (!this.#isInBulkWork && this.#silentMs >= ms);
  }

  /**
   * A lower bound on how long the worker has been blocked, in ms. The time before the first unanswered ping is excluded, since the worker
   * may just have been idle.
   */
  get #silentMs(): number {
    return (this.#silentTicks - 1) * TICK_MS;
  }

  #tick(): void {
    this.#silentTicks++;
    if (!this.isStalled) return this.actions.ping();
    if (this.#silentMs < this.timeoutMs * (this.#isInBulkWork ? BULK_WORK_FACTOR : 1)) return this.actions.stalled();
    this.#hasExpired = true;
    this.stop();
    this.actions.expired(this.#silentMs);
  }
}
