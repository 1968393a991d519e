import { catchError, EMPTY, merge, type Observable, type SchedulerLike, Subscription, tap, timer } from 'rxjs';
import type { WatchCalls } from './watch-calls.js';
import type { WatchedRead } from './watched-read.js';

const MAX_READS_PER_ROUND = 128;
/** Rounds grow while they take at most this much longer, in ms, than the fastest one, which is mostly the round trip. */
const MAX_ROUND_WORK_MS = 25;
const MIN_PAUSE_MS = 10;
/** The interval at which reads are repeated although the log has not grown, because they may use a clock. */
const IDLE_PASS_INTERVAL_MS = 2000;
/**
 * The pause after a round, as a multiple of its duration and at most. The limit applies after a round that has waited for the end of an
 * outage. A replica that is `full` of watches needs its remaining time for ordinary calls.
 */
const PAUSES = { usual: { factor: 1, maxMs: 500 }, full: { factor: 20, maxMs: 10_000 } };

export interface RepeaterHost {
  /** The highest slot that the log is known to have reached. */
  logEnd(): number;
  position(): number;
  /** True if a replica serves the session, so that it has evicted the reads that are not parked. */
  isServed(): boolean;
  unparked(): Iterable<WatchedRead>;
  isUnparked(read: WatchedRead): boolean;
  onRepeated(read: WatchedRead): void;
}

/**
 * Repeats the reads that no replica has parked as ordinary reads, after the log has grown or time has passed. It runs them in rounds, and pauses in proportion
 * to their duration, so that the slower a replica is, the less it is asked.
 */
export class ReadRepeater {
  /** The reads that remain of the current pass, last first. */
  #remaining: WatchedRead[] = [];
  #readsPerRound = 1;
  #nextIdlePassAt: number | undefined;
  #fastestMs = Number.POSITIVE_INFINITY;
  /** The current round, or the pause after it. */
  #activity = Subscription.EMPTY;

  constructor(
    private readonly host: RepeaterHost,
    private readonly calls: WatchCalls,
    private readonly scheduler: SchedulerLike,
  ) {}

  /** Call when the log has grown, a read is no longer parked, or a poll has ended. */
  wake(): void {
    if (this.#activity.closed) this.#runRound();
  }

  stop(): void {
    this.#activity.unsubscribe();
    this.#remaining = [];
  }

  #runRound(): void {
    const { host, scheduler } = this;
    const end = host.logEnd();
    let reads = this.#takeRound();
    if (reads.length === 0) {
      const unparked = [...host.unparked()];
      const isIdlePass = scheduler.now() >= (this.#nextIdlePassAt ?? Number.POSITIVE_INFINITY);
      if (isIdlePass || unparked.length === 0) this.#nextIdlePassAt = undefined;
      else this.#nextIdlePassAt ??= scheduler.now() + IDLE_PASS_INTERVAL_MS;
      this.#remaining = unparked.filter(({ readAt }) => isIdlePass || readAt < end).reverse();
      // The reads may have become more expensive since the last pass.
      [this.#readsPerRound, this.#fastestMs] = [1, Number.POSITIVE_INFINITY];
      reads = this.#takeRound();
    }
    if (reads.length === 0) return;
    const activity = (this.#activity = new Subscription());
    const began = scheduler.now();
    const next = (): void => {
      activity.unsubscribe();
      this.#runRound();
    };
    const { factor, maxMs } = host.isServed() ? PAUSES.full : PAUSES.usual;
    const complete = (): void => {
      const tookMs = scheduler.now() - began;
      this.#resizeRounds(reads.length, tookMs);
      activity.add(timer(Math.min(Math.max(MIN_PAUSE_MS, factor * tookMs), maxMs), scheduler).subscribe(next));
    };
    activity.add(merge(...reads.map((read) => this.#repeat$(read, end))).subscribe({ complete }));
  }

  #takeRound(): readonly WatchedRead[] {
    const reads: WatchedRead[] = [];
    while (reads.length < this.#readsPerRound && this.#remaining.length > 0) {
      const read = this.#remaining.pop() as WatchedRead;
      if (this.host.isUnparked(read)) reads.push(read);
    }
    return reads;
  }

  #resizeRounds(reads: number, tookMs: number): void {
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    const size = tookMs <= this.#fastestMs + MAX_ROUND_WORK_MS ? 2 * reads : Math.ceil(reads / 2);
    this.#readsPerRound = Math.min(size, MAX_READS_PER_ROUND);
  }

  #repeat$(read: WatchedRead, atLeast: number): Observable<unknown> {
    return this.calls.repeat$(read.query, atLeast).pipe(
      tap(({ outcome }) => {
        read.readAt = atLeast;
        read.deliver(outcome, atLeast, this.host.position());
        this.host.onRepeated(read);
      }),
      catchError((error) => {
        read.fail(error, atLeast);
        return EMPTY;
      }),
    );
  }
}
