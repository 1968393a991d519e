import { StoppedError } from '@synod/core';
import type { LogRecord } from '@synod/core/storage';
import { from, Observable, type Subscriber, type Subscription } from 'rxjs';
import type { DiskSpaceBudget } from './disk-space-budget.js';
import { batchTooLargeError } from './errors.js';
import { batchBytes, encodeFrame, type LogEnd, MAX_FRAME_BYTES } from './frame.js';
import type { Lifecycle } from './lifecycle.js';
import { removeTemporaryFor, segmentFiles } from './log-files.js';
import type { Manifest, ManifestData } from './manifest.js';
import { type Steps, sequence, wait } from './observable-coroutines.js';
import type { FileStorageOptions } from './options.js';
import type { RecoveredLog } from './recovery.js';
import { isDiskFull } from './resource-errors.js';
import { type ActiveSegment, createSegment } from './segment.js';
import { SegmentDropper } from './segment-dropper.js';

/** Max size in bytes of the reusable frame buffer. */
const MAX_REUSED_BUFFER_BYTES = 4 * 1024 * 1024;

/** If the average frame exceeds this many bytes, new segments are not pre-filled with zeros. */
const LARGE_FRAME_BYTES = 256 * 1024;

/**
 * A log segment that has just been replaced as the active one. `end` is where the log ended at the switch, and `hasLargeFrames` is true if
 * the segment's frames were large on average.
 */
interface RolledSegment {
  readonly segment: ActiveSegment;
  readonly end: LogEnd;
  readonly hasLargeFrames: boolean;
}

/** Appends frames to the write-ahead log. `recovery.ts` describes and validates the states that a crash can leave on disk. */
export class LogWriter {
  readonly lifecycle: Lifecycle;
  #active: ActiveSegment;
  #end: LogEnd;
  #buffer = new Uint8Array(0);
  /** Number of log frames that the manifest on disk records as acknowledged. It may lag behind the log. */
  #marked: number;
  #markTimer: Subscription | undefined;
  /** The next segment, which is preallocated in the background. */
  #nextSegment: Observable<ActiveSegment>;
  /** Disk space in bytes that the next segment will still take as it is written, if it is a sparse file. Otherwise 0. */
  #nextUnallocatedBytes = 0;
  /** Frames and bytes written to the active segment since the log was opened. They give the average frame size. */
  #written = { frames: 0, bytes: 0 };
  /** The previously active log segment. It is kept until the new active segment holds a durable frame. */
  #rolledSegment: RolledSegment | undefined;
  readonly dropper: SegmentDropper;

  constructor(
    readonly budget: DiskSpaceBudget,
    readonly manifest: Manifest<ManifestData>,
    readonly generation: string,
    readonly options: Pick<Required<FileStorageOptions>, 'segmentBytes' | 'markDelay' | 'scheduler'>,
    recovered: RecoveredLog,
  ) {
    this.lifecycle = budget.lifecycle;
    this.#active = recovered.active;
    this.#end = recovered.end;
    this.#marked = recovered.end.sequence;
    this.dropper = new SegmentDropper(budget, manifest, generation, recovered.sealed);
    this.#nextSegment = this.#preallocate(this.#active.number + 1, false);
    budget.owed = () => this.#nextUnallocatedBytes + (this.#active.isSparse ? Math.max(0, this.#active.capacity - this.#active.tail) : 0);
  }

  /** Position of the next record. */
  get position(): number {
    return this.#end.position;
  }

  /** Appends the records as one durable frame. The write continues even if the caller unsubscribes. */
  append(records: readonly LogRecord[]): Observable<never> {
    return new Observable((subscriber) => {
      try {
        this.lifecycle.check();
        const length = batchBytes(records);
        if (length > MAX_FRAME_BYTES) throw batchTooLargeError(length, MAX_FRAME_BYTES);
        const { tail, capacity } = this.#active;
        if (records.length === 0) subscriber.complete();
        else if (tail === 0 || tail + length <= capacity) this.#write(records, subscriber);
        else {
          // Use a separate subscription, so that the segment switch completes even if the caller unsubscribes.
          sequence(() => this.#rollSegment()).subscribe({
            error: (error) => subscriber.error(this.lifecycle.fail(error)),
            complete: () => this.#write(records, subscriber),
          });
        }
      } catch (error) {
        subscriber.error(this.lifecycle.fail(error));
      }
    });
  }

  /** Records in the manifest how far the log has been acknowledged, and closes the files. Call it only when no operation is running. */
  *close(): Steps<void> {
    this.#markTimer?.unsubscribe();
    try {
      if (!this.lifecycle.failed) yield* this.#recordAckPosition();
    } catch (error) {
      // Ignore a manifest write that was abandoned because a copy-on-write file system is full. The next start then finds the end of the
      // log by scanning, as after a crash.
      if (!(error instanceof StoppedError)) throw error;
    } finally {
      yield* this.#closeFiles();
    }
  }

  *#closeFiles(): Steps<void> {
    yield* wait(this.#active.file.close());
    if (this.#rolledSegment) yield* wait(this.#rolledSegment.segment.file.close());
    // Fetch the preallocated segment synchronously, to close its file. By now it has either been created, or failed and left no file open.
    let next: ActiveSegment | undefined;
    this.#nextSegment.subscribe({ next: (segment) => (next = segment), error: () => {} });
    // Close the preallocated segment, unless it was closed above as the active one, which it became if the first write to it failed.
    if (next && next !== this.#active) yield* wait((next as ActiveSegment).file.close());
  }

  /** Returns a buffer for a frame. Appends are sequential, so all but large frames reuse one buffer. */
  readonly #frameBuffer = (length: number): Uint8Array => {
    if (length > MAX_REUSED_BUFFER_BYTES) return new Uint8Array(length);
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(Math.min(MAX_REUSED_BUFFER_BYTES, 2 * length));
    return this.#buffer.subarray(0, length);
  };

  #write(records: readonly LogRecord[], subscriber: Subscriber<never>): void {
    const active = this.#active;
    const { bytes, end } = encodeFrame(records, this.#end, active.salt, this.#frameBuffer);
    const offset = active.tail;
    let { position } = this.#end;
    for (const { role } of records) active.lastPositions.set(role, position++);
    this.#end = end;
    active.tail += bytes.length;
    this.#written.frames++;
    this.#written.bytes += bytes.length;
    this.lifecycle.beginOperation();
    const written = (): void => {
      this.manifest.facts.frames = end.sequence;
      this.#markTimer ??= this.#scheduleAckRecord();
      if (this.#rolledSegment) this.#finishRoll(this.#rolledSegment);
      // Do not acknowledge these records if another storage operation failed during the write, because they may depend on that operation.
      if (this.lifecycle.failed) subscriber.error(this.lifecycle.stopReason);
      else subscriber.complete();
      this.lifecycle.endOperation();
    };
    const failed = (error: unknown): void => {
      subscriber.error(this.lifecycle.fail(error));
      this.lifecycle.endOperation();
    };
    const write = () => active.file.writeDurably(offset, bytes);
    const waitForSpace = (): void => void sequence(() => this.budget.take(write)).subscribe({ error: failed, complete: written });
    // A copy-on-write file system needs free space even to overwrite allocated blocks. A failed write is retried from its first byte.
    from(write()).subscribe({ error: (error) => (isDiskFull(error) ? waitForSpace() : failed(error)), complete: written });
  }

  *#rollSegment(): Steps<void> {
    const next = yield* wait(this.#nextSegment);
    this.lifecycle.check();
    const { frames, bytes } = this.#written;
    this.#rolledSegment = { segment: this.#active, end: this.#end, hasLargeFrames: bytes > LARGE_FRAME_BYTES * frames };
    this.#active = next;
    this.#nextUnallocatedBytes = 0;
    this.#written = { frames: 0, bytes: 0 };
  }

  /**
   * Completes the switch to a new log segment, once that holds a durable frame. The previous segment becomes eligible for deletion, and the
   * next one is preallocated.
   */
  #finishRoll({ segment, end, hasLargeFrames }: RolledSegment): void {
    this.#rolledSegment = undefined;
    const { number, lastPositions } = segment;
    this.dropper.add({ number, next: number + 1, lastPositions, end, gap: false });
    this.#nextSegment = this.#preallocate(this.#active.number + 1, hasLargeFrames, segment);
  }

  #preallocate(number: number, isSparse: boolean, previous?: ActiveSegment): Observable<ActiveSegment> {
    const writer = this;
    const { budget, generation, lifecycle, options } = this;
    return lifecycle.run(function* () {
      if (previous) yield* wait(previous.file.close());
      // Until two segments fit, the space is left to checkpoints, which free more than they use by allowing old segments to be deleted.
      const segment = yield* budget.allocateSegment(
        () => sequence(() => createSegment(budget.disk, number, options.segmentBytes, generation, lifecycle, isSparse)),
        () => removeTemporaryFor(budget, segmentFiles.name(number)),
      );
      writer.#nextUnallocatedBytes = isSparse ? segment.capacity : 0;
      return segment;
    });
  }

  /** Starts a timer that records in the manifest how far the log has been acknowledged. All appends until it fires share that timer. */
  #scheduleAckRecord(): Subscription {
    const { scheduler, markDelay } = this.options;
    return scheduler.schedule(() => {
      this.#markTimer = undefined;
      if (!this.lifecycle.stopReason) this.lifecycle.run(() => this.#recordAckPosition()).subscribe({ error: () => {} });
    }, markDelay);
  }

  /** Records in the manifest how far the log has been acknowledged. Appends continue concurrently. */
  *#recordAckPosition(): Steps<void> {
    const { frames } = this.manifest.facts;
    if (frames > this.#marked) yield* this.manifest.save();
    this.#marked = frames;
  }
}
