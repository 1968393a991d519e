import { StoppedError } from '@synod/core';
import { IS_OPTIONAL } from '@synod/core/internal';
import { merge, type ObservableInput, type SchedulerLike, Subject, take, timer } from 'rxjs';
import type { Lifecycle } from './lifecycle.js';
import { type Steps, wait } from './observable-coroutines.js';
import { DISK_FULL_RETRY_MS, isDiskFull } from './resource-errors.js';

/** Runs an operation that writes `bytes` bytes of a checkpoint, once there is space for them. */
export type CheckpointAllocator = <T>(bytes: number, operation: () => ObservableInput<T>) => Steps<T>;

/** The callbacks for one attempt to write a checkpoint. The attempt is abandoned and repeated later if the disk runs out of space. */
export interface Attempt {
  /** Writes the checkpoint's chunks. Each disk operation must go through `take`, which accounts for its space. */
  readonly write: (pieces: Iterable<Uint8Array>, take: CheckpointAllocator) => Steps<void>;
  /** Abandons the attempt and frees all disk space that it used. */
  readonly giveUp: () => Steps<void>;
}

/** Size in bytes up to which a checkpoint is written without waiting for free space. Most checkpoints are this small. */
export const SMALL = 128 << 10;
/** When a checkpoint does not fit, its size is estimated as this multiple of the bytes written so far. */
const SIZE_ESTIMATE_FACTOR = 1.25;
/**
 * The pause after a checkpoint did not fit, as a multiple of the time that the attempt took. It limits wasted work, because a quota can
 * only be detected by hitting it.
 */
const RETRY_PAUSE_FACTOR = 10;
/** Bytes to iterate over between yields to other work, while measuring how large a checkpoint would be. */
const MEASURE_YIELD_BYTES = 1 << 20;

/** A checkpoint that is being written or is waiting to start. */
interface PendingCheckpoint {
  readonly state: Iterable<Uint8Array>;
  /** Estimated total size of the checkpoint in bytes; `Infinity` if unknown. */
  expected: number;
  written: number;
  /** Time in ms to wait before checking again whether the checkpoint fits. */
  pause: number;
}

/** The members of `DiskSpaceBudget` with which a checkpoint checks and waits for free disk space. They are documented there. */
interface SpaceBudget {
  readonly lifecycle: Pick<Lifecycle, 'check'>;
  readonly options: { readonly scheduler: SchedulerLike; readonly label: string };
  readonly reserve: number;
  readonly logWaits: boolean;
  readonly free: number;
  fits(bytes: number): Steps<boolean>;
  mayWrite(bytes: number, headroom: number): Steps<boolean>;
  repeat<T>(operation: () => ObservableInput<T>, whenFull: (error: unknown) => Steps<void>): Steps<T>;
  pause(what: string, ms?: number): Steps<void>;
  rest(ms: number): Steps<void>;
}

/** True if a checkpoint's chunks can be iterated only once, like a generator, so that writing them cannot be restarted. */
export const isSingleUseIterable = (state: Iterable<Uint8Array>): boolean => 'next' in state;

/**
 * Decides when checkpoints may use disk space, on behalf of `DiskSpaceBudget`. A checkpoint starts only if it leaves the reserve (two log
 * segments) free. While the log is waiting for space, half the reserve is enough, because a checkpoint frees more than it uses. A
 * checkpoint is abandoned when less than half the reserve is left.
 */
export class CheckpointSpaceAdmission {
  /** Size in bytes of each role's last checkpoint. */
  readonly #sizes = new Map<string, number>();
  readonly #started = new Set<PendingCheckpoint>();
  readonly #ended$ = new Subject<void>();

  constructor(private readonly budget: SpaceBudget) {}

  /** Records the size of a checkpoint that was loaded at startup, as the estimate for that role's next one. */
  recordSize(role: string, bytes: number): void {
    this.#sizes.set(role, bytes);
  }

  /** Total size in bytes of the last checkpoints of all roles. */
  get totalBytes(): number {
    let all = 0;
    for (const size of this.#sizes.values()) all += size;
    return all;
  }

  /** Disk bytes needed for the next checkpoint: the largest of the last checkpoint sizes, less what running checkpoints have written. */
  get nextCheckpointBytes(): number {
    let next = 0;
    for (const size of this.#sizes.values()) next = Math.max(next, size);
    for (const { written } of this.#started) next -= written;
    return Math.max(0, next);
  }

  *write(role: string, state: Iterable<Uint8Array>, { write, giveUp }: Attempt): Steps<void> {
    for (;;) {
      const lastSize = this.#sizes.get(role);
      const checkpoint: PendingCheckpoint = { state, expected: lastSize ?? Number.POSITIVE_INFINITY, written: 0, pause: 0 };
      // Wait for disk space before reading the checkpoint's first chunk, because the state being saved can keep changing only until then.
      if (lastSize !== undefined && lastSize > SMALL) yield* this.#waitToStart(checkpoint);
      const startedAt = this.#now;
      try {
        yield* write(state, (bytes, operation) => this.#allocate(checkpoint, bytes, operation));
        this.#sizes.set(role, checkpoint.written);
        return;
      } catch (error) {
        if (isSingleUseIterable(state) || !isDiskFull(error)) throw error;
        this.#sizes.set(role, Math.max(lastSize ?? 0, SIZE_ESTIMATE_FACTOR * checkpoint.written));
        yield* giveUp();
        if (IS_OPTIONAL in state) throw new StoppedError('NO_SPACE', `the checkpoint of ${role} does not fit`);
      } finally {
        this.#started.delete(checkpoint);
        this.#ended$.next();
      }
      yield* this.#waitForSpace(RETRY_PAUSE_FACTOR * (this.#now - startedAt));
    }
  }

  *#allocate<T>(checkpoint: PendingCheckpoint, bytes: number, operation: () => ObservableInput<T>): Steps<T> {
    if (checkpoint.written + bytes > SMALL && !this.#started.has(checkpoint)) yield* this.#waitToStart(checkpoint);
    while (this.#started.has(checkpoint) && !(yield* this.budget.mayWrite(bytes, this.budget.reserve / 2))) {
      if (!isSingleUseIterable(checkpoint.state)) throw Object.assign(new Error('the checkpoint does not fit'), { code: 'ENOSPC' });
      yield* this.#waitForSpace();
    }
    checkpoint.written += bytes;
    return yield* this.budget.repeat(operation, (error) => {
      if (!isSingleUseIterable(checkpoint.state)) throw error;
      return this.#waitForSpace();
    });
  }

  /**
   * Waits until the checkpoint fits on the disk. It is registered as running during each check of free space, so that two checkpoints
   * cannot both claim the same space.
   */
  *#waitToStart(checkpoint: PendingCheckpoint): Steps<void> {
    for (;;) {
      const others = [...this.#started];
      this.#started.add(checkpoint);
      if (yield* this.#fits(checkpoint, others)) return;
      this.#started.delete(checkpoint);
      const { scheduler } = this.budget.options;
      if (others.length > 0) yield* wait(merge(this.#ended$, timer(DISK_FULL_RETRY_MS, scheduler)).pipe(take(1)));
      else yield* this.#waitForSpace(checkpoint.pause);
      this.budget.lifecycle.check();
    }
  }

  /**
   * True if the checkpoint fits on the disk together with what the running checkpoints (`others`) have yet to write. A checkpoint of
   * unknown size is never written concurrently with others.
   */
  *#fits(checkpoint: PendingCheckpoint, others: readonly PendingCheckpoint[]): Steps<boolean> {
    const { budget } = this;
    let headroom = budget.logWaits ? budget.reserve / 2 : budget.reserve;
    for (const { expected, written } of others) headroom += Math.max(0, expected - written);
    const isAlone = others.length === 0;
    if (isAlone && checkpoint.expected === Number.POSITIVE_INFINITY) return yield* budget.fits(headroom);
    if (headroom + checkpoint.expected === Number.POSITIVE_INFINITY) return false;
    return (
      (yield* budget.fits(headroom + checkpoint.expected)) || (isAlone && (yield* this.#hasShrunk(checkpoint, budget.free - headroom)))
    );
  }

  /**
   * True if the checkpoint would take at most `maxBytes` bytes, measured by iterating over its chunks. It may be smaller than the previous
   * checkpoint, for example after large deletions.
   */
  *#hasShrunk(checkpoint: PendingCheckpoint, maxBytes: number): Steps<boolean> {
    if (maxBytes <= 0 || isSingleUseIterable(checkpoint.state)) return false;
    const startedAt = this.#now;
    let size = 0;
    let nextYieldAt = MEASURE_YIELD_BYTES;
    for (const { length } of checkpoint.state) {
      size += length;
      if (size > maxBytes) break;
      if (size < nextYieldAt) continue;
      nextYieldAt = size + MEASURE_YIELD_BYTES;
      yield* this.budget.rest(0);
    }
    checkpoint.pause = RETRY_PAUSE_FACTOR * (this.#now - startedAt);
    if (size > maxBytes) return false;
    checkpoint.expected = size;
    return true;
  }

  /** Reports that the checkpoint does not fit, and waits. The log cannot be truncated until the checkpoint is written. */
  #waitForSpace(pause?: number): Steps<void> {
    const { label } = this.budget.options;
    return this.budget.pause(`the disk of ${label} has no space for the next checkpoint, so the log keeps growing. Free up space`, pause);
  }

  get #now(): number {
    return this.budget.options.scheduler.now();
  }
}
