import type { Logger } from '@synod/core';
import type { Disk } from '@synod/core/storage';
import { type Observable, type ObservableInput, type SchedulerLike, timer } from 'rxjs';
import type { Lifecycle } from './lifecycle.js';
import { type Attempt, PendingCheckpoints } from './pending-checkpoints.js';
import { hasTooManyFiles, isDiskFull } from './resource-errors.js';
import { type Steps, sequence, wait } from './sequence.js';

/** Runs an operation that allocates disk space. */
export type SpaceAllocator = <T>(operation: () => ObservableInput<T>) => Steps<T>;

/** A `SpaceAllocator` that runs the operation once, without retrying on a full disk. */
export const allocateOrFail: SpaceAllocator = (operation) => wait(operation());

/** Retry interval in ms while the disk is full. */
export const DISK_FULL_RETRY_MS = 1_000;
/**
 * Max pause in ms. Pauses are proportional to measured work time, which is inflated if the process was suspended or the clock was changed.
 */
const MAX_PAUSE_MS = 600_000;
/** Threshold for the low-space warning, in free segments. It is `most`, or a tenth of a small disk, but never below `least`. */
const LOW_SPACE_SEGMENTS = { most: 64, least: 4 };
const LOW_SPACE_DISK_DIVISOR = 10;
/** Fraction of the reserve that appends leave free, for a storage that writes everything twice. */
const APPEND_RESERVE_FRACTION = 3 / 4;

const PAUSE_CONSEQUENCE = 'this node keeps writing while the log has space, then stops voting';

interface DiskSpaceBudgetOptions {
  /** The unit in bytes in which the log allocates space. */
  readonly segmentBytes: number;
  readonly scheduler: SchedulerLike;
  readonly logger: Logger;
  /** Name of the directory in messages. */
  readonly label: string;
}

/**
 * Disk space budget of a node: the single place that decides which writes may start, which wait, and which are abandoned. A full disk
 * causes neither data loss nor failure.
 *
 * The reserve is two segments: the log allocates its next segment only while that much is free. Checkpoints are written alongside the log,
 * as described at `PendingCheckpoints`. Once the last segment is full, appends wait as they would on a slow disk, so the node's acceptors do not
 * respond until there is space again. The other nodes keep serving if they form a majority.
 */
export class DiskSpaceBudget<L extends Pick<Lifecycle, 'check'> = Lifecycle> {
  readonly reserve: number;
  /** True while the log is waiting for disk space. */
  logWaits = false;
  /** Returns the bytes that the log may still write to unallocated parts of its segments. That space is not available to other writers. */
  owed = (): number => 0;
  /** Free bytes at the last check. */
  free = Number.POSITIVE_INFINITY;
  readonly #pendingCheckpoints: PendingCheckpoints = new PendingCheckpoints(this as unknown as DiskSpaceBudget);
  #short = false;
  #waiting = false;
  /** The time at which the last waiter retries. Other operations succeeding before then does not prove that space is available. */
  #waitsUntil = Number.NEGATIVE_INFINITY;
  #lookedAt = Number.NEGATIVE_INFINITY;
  #looks = false;
  /** Bytes set aside for the reserve and the next checkpoint, as of the last check. */
  #kept = 0;
  /** The last time that a write failed for lack of space, regardless of the reported free space. A quota can only be detected this way. */
  #fullAt = Number.NEGATIVE_INFINITY;
  /** Bytes written since the last free-space check. */
  #unasked = Number.POSITIVE_INFINITY;

  constructor(
    readonly disk: Disk,
    readonly lifecycle: L,
    readonly options: DiskSpaceBudgetOptions,
  ) {
    this.reserve = 2 * options.segmentBytes;
  }

  /** Retries an operation until there is space. Use it only for operations that are safe to repeat and that nothing depends on yet. */
  readonly take: SpaceAllocator = (operation) => this.repeat(operation, () => this.#waitForSpace());

  /** Completes as soon as `bytes` may be appended. For a storage that cannot retry a failed write, and that later rewrites its data. */
  until(bytes: number): Observable<unknown> {
    const room = this;
    return sequence(function* () {
      while (!(yield* room.goesOn(bytes, APPEND_RESERVE_FRACTION * room.reserve))) {
        room.logWaits = true;
        yield* room.#waitForSpace();
      }
      if (room.logWaits) room.#hasRoom();
      room.logWaits = false;
    });
  }

  /** Creates the log's next segment as soon as there is space for two. `undo` frees the space used by a failed attempt. */
  *segment<T>(make: () => ObservableInput<T>, undo: () => Steps<void>): Steps<T> {
    for (;;) {
      if (yield* this.fits(this.reserve))
        try {
          const made = yield* this.repeat(make, rethrow);
          this.logWaits = false;
          this.#hasRoom();
          return made;
        } catch (error) {
          if (!isDiskFull(error)) throw error;
          yield* undo();
        }
      this.logWaits = true;
      yield* this.#waitForSpace();
    }
  }

  /**
   * Writes a checkpoint as soon as it fits. If it turns out not to fit, it is abandoned, and restarted when there is more space. A state
   * that can be iterated only once, like a generator, cannot be restarted, so it keeps its partial output and waits.
   */
  *checkpoint(role: string, state: Iterable<Uint8Array>, attempt: Attempt): Steps<void> {
    yield* this.#pendingCheckpoints.write(role, state, attempt);
    this.#hasRoom();
  }

  /** Records the size of a role's recovered checkpoint. */
  found(role: string, bytes: number): void {
    this.#pendingCheckpoints.found(role, bytes);
  }

  /** Total size in bytes of the last checkpoints of all roles. */
  get stateBytes(): number {
    return this.#pendingCheckpoints.all;
  }

  /**
   * Returns how many bytes groups may still write. This excludes the reserve and the space for the next checkpoint, without which the log
   * cannot be truncated. The call is cheap: it uses the last sample, and refreshes that once a second.
   */
  freeBytes(): number {
    const now = this.options.scheduler.now();
    // Start no new check until the previous one has finished, because the disk may hang.
    if (!this.#looks && !isWithin(DISK_FULL_RETRY_MS, this.#lookedAt, now)) {
      this.#looks = true;
      const looked = (): void => {
        this.#looks = false;
        this.#lookedAt = now;
        this.#kept = this.reserve + this.#pendingCheckpoints.next;
      };
      // Ignore disk errors here; the next write reports them.
      sequence(() => this.fits(0)).subscribe({ error: looked, complete: looked });
    }
    // A write that did not fit is retried continually, so `#fullAt` stays recent for as long as the disk is full.
    return isWithin(2 * DISK_FULL_RETRY_MS, this.#fullAt, now) ? 0 : Math.max(0, this.free - this.#kept);
  }

  /** Runs an operation, retrying while too many files are open. If the disk is full, calls `whenFull`, and retries unless that throws. */
  *repeat<T>(operation: () => ObservableInput<T>, whenFull: (error: unknown) => Steps<void>): Steps<T> {
    for (let waited = false; ; waited = true) {
      try {
        const result = yield* wait(operation());
        if (waited) this.#hasRoom();
        return result;
      } catch (error) {
        if (isDiskFull(error)) {
          this.#fullAt = this.options.scheduler.now();
          yield* whenFull(error);
        } else if (hasTooManyFiles(error)) {
          const short = `too many files are open, so ${this.options.label} cannot open its next file`;
          yield* this.pause(`${short}: ${PAUSE_CONSEQUENCE}. Raise the limit (ulimit -n) or disconnect clients`);
        } else throw error;
      }
    }
  }

  #waitForSpace(): Steps<void> {
    return this.pause(`the disk of ${this.options.label} is full: ${PAUSE_CONSEQUENCE}. Free up space`);
  }

  /** Logs the shortage and its remedy, then waits for `ms`, but at least a second. Throws if the storage is closed. */
  *pause(what: string, ms = 0): Steps<void> {
    const { logger, scheduler } = this.options;
    if (!this.#waiting) logger.error(`${what}; the node then resumes automatically`);
    this.#waiting = true;
    const pause = Math.min(MAX_PAUSE_MS, Math.max(DISK_FULL_RETRY_MS, ms));
    this.#waitsUntil = Math.max(this.#waitsUntil, scheduler.now() + pause);
    yield* this.rest(pause);
  }

  /** Yields to other work for `ms` ms. Throws promptly if the storage is closed in the meantime, because `close` waits for this call. */
  *rest(ms: number): Steps<void> {
    const { scheduler } = this.options;
    // Count down instead of reading the clock, which may be set back in the meantime.
    let left = Math.min(MAX_PAUSE_MS, ms);
    do {
      yield* wait(timer(Math.min(DISK_FULL_RETRY_MS, left), scheduler));
      this.lifecycle.check();
      left -= DISK_FULL_RETRY_MS;
    } while (left > 0);
  }

  /** True if `bytes` fit and leave `beside` bytes free. Small writes do not each query the disk. */
  *goesOn(bytes: number, beside: number): Steps<boolean> {
    if (this.#unasked + bytes >= this.reserve / 8) {
      if (!(yield* this.fits(bytes + beside))) return false;
      this.#unasked = 0;
    }
    this.#unasked += bytes;
    return true;
  }

  /** Queries the disk, and returns true if `bytes` more would fit. Logs a low-space warning while there is still time to act. */
  *fits(bytes: number): Steps<boolean> {
    if (this.disk.space === undefined) return true;
    const { free: found, total } = yield* wait(this.disk.space());
    const free = Math.max(0, found - this.owed());
    this.free = free;
    const { label, logger, segmentBytes } = this.options;
    const { most, least } = LOW_SPACE_SEGMENTS;
    const enough = Math.max(least * segmentBytes, Math.min(most * segmentBytes, total / LOW_SPACE_DISK_DIVISOR));
    const short = free < enough;
    if (short && !this.#short) {
      const [is, must] = enough > total ? ['too small', 'Use a larger one'] : ['nearly full', 'Free up space'];
      const left = `${megabytes(free)} of ${megabytes(total)} are free, and ${megabytes(enough)} should be`;
      logger.warn(`the disk of ${label} is ${is}: ${left}. ${must} before writes have to wait`);
    }
    this.#short = short;
    return free >= bytes;
  }

  /**
   * Logs that space is available again. Call it only after an operation that may have waited: other writes prove nothing, since overwriting
   * a file can succeed on a full disk.
   */
  #hasRoom(): void {
    // Allow some slack, because a timer may fire a millisecond early.
    if (!this.#waiting || this.options.scheduler.now() < this.#waitsUntil - DISK_FULL_RETRY_MS / 100) return;
    this.options.logger.info(`${this.options.label} has free space again: writes resume`);
    this.#waiting = false;
  }
}

/** True if `then` was less than `ms` ago. False if it lies in the future, which means that the clock was set back. */
const isWithin = (ms: number, then: number, now: number): boolean => then <= now && now - then < ms;

const rethrow = (error: unknown): never => {
  throw error;
};

const megabytes = (bytes: number): string => `${Math.floor(bytes / (1 << 20))} MiB`;
