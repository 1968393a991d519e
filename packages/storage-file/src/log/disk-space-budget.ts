import type { Logger } from '@synod/core';
import type { Disk } from '@synod/core/storage';
import { type Observable, type ObservableInput, type SchedulerLike, timer } from 'rxjs';
import { type Attempt, CheckpointSpaceAdmission } from './checkpoint-space-admission.js';
import type { Lifecycle } from './lifecycle.js';
import { type Steps, sequence, wait } from './observable-coroutines.js';
import { DISK_FULL_RETRY_MS, hasTooManyFiles, isDiskFull } from './resource-errors.js';

/** Runs an operation that needs disk space, and determines what happens if the disk is full: wait and retry, or fail. */
export type SpaceAllocator = <T>(operation: () => ObservableInput<T>) => Steps<T>;

/** A `SpaceAllocator` that runs the operation once, without retrying on a full disk. */
export const allocateOrFail: SpaceAllocator = (operation) => wait(operation());

/**
 * Max pause in ms before a retry. A pause is a multiple of the last attempt's duration, which can be far too high if the process was
 * suspended or the clock was changed.
 */
const MAX_PAUSE_MS = 600_000;
/** Free space, in log segments, below which a warning is logged: a tenth of the disk, clamped between `least` and `most`. */
const LOW_SPACE_SEGMENTS = { most: 64, least: 4 };
const LOW_SPACE_DISK_DIVISOR = 10;
/**
 * Fraction of the reserved disk space (two log segments) that `waitForAppendSpace` leaves free. A storage such as LevelDB needs that space
 * to compact the appended data later.
 */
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
 * It keeps a reserve of free space, the size of two log segments: the log allocates its next segment only while that much is free.
 * Checkpoints are written alongside the log, as described at `CheckpointSpaceAdmission`. Once the last segment is full, appends wait as they
 * would on a slow disk, so the node's acceptors do not respond until there is space again. The other nodes keep serving if they form a
 * majority.
 */
export class DiskSpaceBudget {
  readonly reserve: number;
  /** True while the log is waiting for disk space. */
  logWaits = false;
  /**
   * Returns the bytes of the log's sparse segment files that are not written yet. The disk reports that space as free, but other writers
   * must not use it.
   */
  owed = (): number => 0;
  /** Free bytes at the last check. */
  free = Number.POSITIVE_INFINITY;
  readonly checkpoints: CheckpointSpaceAdmission = new CheckpointSpaceAdmission(this);
  #isLowOnSpace = false;
  #waiting = false;
  /**
   * The latest retry time of the operations that are waiting for disk space. Space is not reported as available before then, because other
   * writes may succeed while those operations still do not fit.
   */
  #retryAt = Number.NEGATIVE_INFINITY;
  #sampledAt = Number.NEGATIVE_INFINITY;
  #isSampling = false;
  /** Free disk bytes that are withheld from new writes, as of the last check: two log segments, plus the space for the next checkpoint. */
  #reservedBytes = 0;
  /** The last time that a write failed for lack of space. A quota can cause that even while the disk reports free space. */
  #fullAt = Number.NEGATIVE_INFINITY;
  /** Bytes written since the last free-space check. */
  #bytesSinceCheck = Number.POSITIVE_INFINITY;

  constructor(
    readonly disk: Disk,
    readonly lifecycle: Lifecycle,
    readonly options: DiskSpaceBudgetOptions,
  ) {
    this.reserve = 2 * options.segmentBytes;
  }

  /**
   * Runs a disk operation, retrying while the disk is full. Use it only for operations that are safe to repeat and that nothing depends on
   * yet.
   */
  readonly take: SpaceAllocator = (operation) => this.repeat(operation, () => this.#waitForSpace());

  /**
   * Completes as soon as the disk has space to append `bytes`, plus headroom for rewriting them later. It is for a storage such as LevelDB,
   * which cannot retry a failed write.
   */
  waitForAppendSpace(bytes: number): Observable<unknown> {
    const budget = this;
    return sequence(function* () {
      while (!(yield* budget.mayWrite(bytes, APPEND_RESERVE_FRACTION * budget.reserve))) {
        budget.logWaits = true;
        yield* budget.#waitForSpace();
      }
      if (budget.logWaits) budget.#logSpaceAvailable();
      budget.logWaits = false;
    });
  }

  /** Creates the log's next segment with `make`, once the disk has space for two segments. `undo` frees the space of a failed attempt. */
  *allocateSegment<T>(make: () => ObservableInput<T>, undo: () => Steps<void>): Steps<T> {
    for (;;) {
      if (yield* this.fits(this.reserve))
        try {
          const made = yield* this.repeat(make, rethrow);
          this.logWaits = false;
          this.#logSpaceAvailable();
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
    yield* this.checkpoints.write(role, state, attempt);
    this.#logSpaceAvailable();
  }

  /**
   * Returns the disk bytes available for new writes: the free space, less a reserve of two log segments and the space for the next
   * checkpoint, which log truncation needs. The call is cheap, because the disk is measured at most once a second.
   */
  freeBytes(): number {
    const now = this.options.scheduler.now();
    // Start no new measurement of free space until the previous one has finished, because the disk may hang.
    if (!this.#isSampling && !isWithin(DISK_FULL_RETRY_MS, this.#sampledAt, now)) {
      this.#isSampling = true;
      const onSampled = (): void => {
        this.#isSampling = false;
        this.#sampledAt = now;
        this.#reservedBytes = this.reserve + this.checkpoints.nextCheckpointBytes;
      };
      // Ignore disk errors here; the next write reports them.
      sequence(() => this.fits(0)).subscribe({ error: onSampled, complete: onSampled });
    }
    // Report 0 if a write recently failed for lack of space. Such a write is retried continually, so this lasts as long as the disk is
    // full.
    return isWithin(2 * DISK_FULL_RETRY_MS, this.#fullAt, now) ? 0 : Math.max(0, this.free - this.#reservedBytes);
  }

  /** Measures the disk, and emits true if a checkpoint of `bytes` would start at once. */
  hasRoomFor(bytes: number): Observable<boolean> {
    return sequence(() => this.fits(bytes + this.reserve));
  }

  /** Runs an operation, retrying while too many files are open. If the disk is full, calls `whenFull`, and retries unless that throws. */
  *repeat<T>(operation: () => ObservableInput<T>, whenFull: (error: unknown) => Steps<void>): Steps<T> {
    for (let waited = false; ; waited = true) {
      try {
        const result = yield* wait(operation());
        if (waited) this.#logSpaceAvailable();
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

  /**
   * Waits for `ms`, but at least a second, during a shortage of disk space or file descriptors. Logs `what`, the problem and its remedy,
   * once per shortage. Throws if the storage is closed.
   */
  *pause(what: string, ms = 0): Steps<void> {
    const { logger, scheduler } = this.options;
    if (!this.#waiting) logger.error(`${what}; the node then resumes automatically`);
    this.#waiting = true;
    const pause = Math.min(MAX_PAUSE_MS, Math.max(DISK_FULL_RETRY_MS, ms));
    this.#retryAt = Math.max(this.#retryAt, scheduler.now() + pause);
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

  /**
   * True if `bytes` fit on the disk and leave `headroom` bytes free. To keep small writes cheap, it queries the disk only after enough
   * bytes have added up.
   */
  *mayWrite(bytes: number, headroom: number): Steps<boolean> {
    if (this.#bytesSinceCheck + bytes >= this.reserve / 8) {
      if (!(yield* this.fits(bytes + headroom))) return false;
      this.#bytesSinceCheck = 0;
    }
    this.#bytesSinceCheck += bytes;
    return true;
  }

  /**
   * Measures free disk space, and returns true if `bytes` more would fit. Also warns the operator when space is low, before it runs out.
   */
  *fits(bytes: number): Steps<boolean> {
    if (this.disk.space === undefined) return true;
    const { free: found, total } = yield* wait(this.disk.space());
    const free = Math.max(0, found - this.owed());
    this.free = free;
    const { label, logger, segmentBytes } = this.options;
    const { most, least } = LOW_SPACE_SEGMENTS;
    const enough = Math.max(least * segmentBytes, Math.min(most * segmentBytes, total / LOW_SPACE_DISK_DIVISOR));
    const short = free < enough;
    if (short && !this.#isLowOnSpace) {
      const [is, must] = enough > total ? ['too small', 'Use a larger one'] : ['nearly full', 'Free up space'];
      const left = `${megabytes(free)} of ${megabytes(total)} are free, and ${megabytes(enough)} should be`;
      logger.warn(`the disk of ${label} is ${is}: ${left}. ${must} before writes have to wait`);
    }
    this.#isLowOnSpace = short;
    return free >= bytes;
  }

  /**
   * Logs that a disk space shortage is over. Call it only after an operation that may have waited for space: overwriting a file can succeed
   * even on a full disk.
   */
  #logSpaceAvailable(): void {
    // Stay silent until the operations that wait for space are due to retry, with some slack because a timer may fire 1 ms early.
    if (!this.#waiting || this.options.scheduler.now() < this.#retryAt - DISK_FULL_RETRY_MS / 100) return;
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
