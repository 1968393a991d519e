import { merge, type ObservableInput, Subject, take, timer } from 'rxjs';
import { DISK_FULL_RETRY_MS, type DiskSpaceBudget } from './disk-space-budget.js';
import { isDiskFull } from './resource-errors.js';
import { type Steps, wait } from './sequence.js';

/** Runs an operation that writes `bytes` bytes of a checkpoint, once there is space for them. */
export type CheckpointAllocator = <T>(bytes: number, operation: () => ObservableInput<T>) => Steps<T>;

/** The callbacks with which a storage writes a checkpoint. */
export interface Attempt {
  /** Pulls the chunks and writes them through `take`. */
  readonly write: (pieces: Iterable<Uint8Array>, take: CheckpointAllocator) => Steps<void>;
  /** Abandons the attempt and frees all disk space that it used. */
  readonly giveUp: () => Steps<void>;
}

/** Size in bytes up to which a checkpoint is written without waiting for free space. Most checkpoints are this small. */
export const SMALL = 128 << 10;
/** When a checkpoint does not fit, its size is estimated as this multiple of the bytes written so far. */
const SIZE_ESTIMATE_FACTOR = 1.25;
/** The pause after a failed attempt, as a multiple of the attempt's duration. A quota is only detected by hitting it. */
const RETRY_PAUSE_FACTOR = 10;
/** While measuring a state's size, yield to other work after this many bytes. */
const MEASURE_YIELD_BYTES = 1 << 20;

/** A checkpoint that is being written or is waiting to start. */
interface PendingCheckpoint {
  readonly state: Iterable<Uint8Array>;
  /** Estimated size in bytes; `Infinity` if unknown. */
  expected: number;
  written: number;
  /** Time in ms to wait before checking again whether the checkpoint fits. */
  pause: number;
}

/** True if the state can be iterated only once, like a generator. */
export const isSingleUseIterable = (state: Iterable<Uint8Array>): boolean => 'next' in state;

/**
 * Disk space accounting for pending checkpoints, used by `DiskSpaceBudget`. A checkpoint starts only if it leaves the reserve free. While the log is
 * waiting for space, half the reserve is enough, because a checkpoint frees more than it uses. A checkpoint is abandoned when less than
 * half the reserve is left.
 */
export class PendingCheckpoints {
  /** Size in bytes of each role's last checkpoint. */
  readonly #sizes = new Map<string, number>();
  readonly #begun = new Set<PendingCheckpoint>();
  readonly #ended$ = new Subject<void>();

  constructor(
    private readonly room: Pick<
      DiskSpaceBudget,
      'lifecycle' | 'options' | 'reserve' | 'logWaits' | 'free' | 'fits' | 'goesOn' | 'repeat' | 'pause' | 'rest'
    >,
  ) {}

  found(role: string, bytes: number): void {
    this.#sizes.set(role, bytes);
  }

  /** Total size in bytes of the last checkpoints of all roles. */
  get all(): number {
    let all = 0;
    for (const size of this.#sizes.values()) all += size;
    return all;
  }

  /** Additional bytes needed to write the largest checkpoint again. */
  get next(): number {
    let next = 0;
    for (const size of this.#sizes.values()) next = Math.max(next, size);
    for (const { written } of this.#begun) next -= written;
    return Math.max(0, next);
  }

  *write(role: string, state: Iterable<Uint8Array>, { write, giveUp }: Attempt): Steps<void> {
    for (;;) {
      const known = this.#sizes.get(role);
      const pendingCheckpoint: PendingCheckpoint = { state, expected: known ?? Number.POSITIVE_INFINITY, written: 0, pause: 0 };
      // Wait for space before pulling the first chunk, because until then the state is free to keep changing.
      if (known !== undefined && known > SMALL) yield* this.#begin(pendingCheckpoint);
      const begunAt = this.#now;
      try {
        yield* write(state, (bytes, operation) => this.#take(pendingCheckpoint, bytes, operation));
        this.#sizes.set(role, pendingCheckpoint.written);
        return;
      } catch (error) {
        if (isSingleUseIterable(state) || !isDiskFull(error)) throw error;
        this.#sizes.set(role, Math.max(known ?? 0, SIZE_ESTIMATE_FACTOR * pendingCheckpoint.written));
        yield* giveUp();
      } finally {
        this.#begun.delete(pendingCheckpoint);
        this.#ended$.next();
      }
      yield* this.#waitForRoom(RETRY_PAUSE_FACTOR * (this.#now - begunAt));
    }
  }

  *#take<T>(pendingCheckpoint: PendingCheckpoint, bytes: number, operation: () => ObservableInput<T>): Steps<T> {
    if (pendingCheckpoint.written + bytes > SMALL && !this.#begun.has(pendingCheckpoint)) yield* this.#begin(pendingCheckpoint);
    while (this.#begun.has(pendingCheckpoint) && !(yield* this.room.goesOn(bytes, this.room.reserve / 2))) {
      if (!isSingleUseIterable(pendingCheckpoint.state)) throw Object.assign(new Error('the checkpoint does not fit'), { code: 'ENOSPC' });
      yield* this.#waitForRoom();
    }
    pendingCheckpoint.written += bytes;
    return yield* this.room.repeat(operation, (error) => {
      if (!isSingleUseIterable(pendingCheckpoint.state)) throw error;
      return this.#waitForRoom();
    });
  }

  /**
   * Waits until the checkpoint fits. It counts as started while the disk is queried, so that only one starts if two would not fit together.
   */
  *#begin(pendingCheckpoint: PendingCheckpoint): Steps<void> {
    for (;;) {
      const others = [...this.#begun];
      this.#begun.add(pendingCheckpoint);
      if (yield* this.#fits(pendingCheckpoint, others)) return;
      this.#begun.delete(pendingCheckpoint);
      const { scheduler } = this.room.options;
      if (others.length > 0) yield* wait(merge(this.#ended$, timer(DISK_FULL_RETRY_MS, scheduler)).pipe(take(1)));
      else yield* this.#waitForRoom(pendingCheckpoint.pause);
      this.room.lifecycle.check();
    }
  }

  /**
   * True if the checkpoint fits in addition to the space that `others` still need. One of unknown size is never written concurrently with
   * others.
   */
  *#fits(pendingCheckpoint: PendingCheckpoint, others: readonly PendingCheckpoint[]): Steps<boolean> {
    const { room } = this;
    let beside = room.logWaits ? room.reserve / 2 : room.reserve;
    for (const { expected, written } of others) beside += Math.max(0, expected - written);
    const isAlone = others.length === 0;
    if (isAlone && pendingCheckpoint.expected === Number.POSITIVE_INFINITY) return yield* room.fits(beside);
    if (beside + pendingCheckpoint.expected === Number.POSITIVE_INFINITY) return false;
    return (
      (yield* room.fits(beside + pendingCheckpoint.expected)) ||
      (isAlone && (yield* this.#hasShrunk(pendingCheckpoint, room.free - beside)))
    );
  }

  /** True if the state has shrunk to at most `most` bytes since its last checkpoint, for example after large deletions. */
  *#hasShrunk(pendingCheckpoint: PendingCheckpoint, most: number): Steps<boolean> {
    if (most <= 0 || isSingleUseIterable(pendingCheckpoint.state)) return false;
    const begunAt = this.#now;
    let size = 0;
    let rest = MEASURE_YIELD_BYTES;
    for (const { length } of pendingCheckpoint.state) {
      size += length;
      if (size > most) break;
      if (size < rest) continue;
      rest = size + MEASURE_YIELD_BYTES;
      yield* this.room.rest(0);
    }
    pendingCheckpoint.pause = RETRY_PAUSE_FACTOR * (this.#now - begunAt);
    if (size > most) return false;
    pendingCheckpoint.expected = size;
    return true;
  }

  /** Reports that the checkpoint does not fit, and waits. The log cannot be truncated until the checkpoint is written. */
  #waitForRoom(pause?: number): Steps<void> {
    const { label } = this.room.options;
    return this.room.pause(`the disk of ${label} has no space for the next checkpoint, so the log keeps growing. Free up space`, pause);
  }

  get #now(): number {
    return this.room.options.scheduler.now();
  }
}
