import { StoppedError, StorageError } from '@synod/core';
import type { LogRecord } from '@synod/core/storage';
import { from, Observable, type Subscriber, type Subscription } from 'rxjs';
import type { DiskSpaceBudget } from './disk-space-budget.js';
import { batchBytes, encodeFrame, type LogEnd, MAX_FRAME_BYTES } from './frame.js';
import type { Lifecycle } from './lifecycle.js';
import type { Manifest, ManifestData } from './manifest.js';
import type { FileStorageOptions } from './options.js';
import type { RecoveredLog } from './recovery.js';
import { isDiskFull } from './resource-errors.js';
import { type ActiveSegment, createSegmentWhenSpaceFree } from './segment.js';
import { SegmentDropper } from './segment-dropper.js';
import { type Steps, sequence, wait } from './sequence.js';

/** Max size in bytes of the reusable frame buffer. */
const MAX_REUSED_BUFFER_BYTES = 4 * 1024 * 1024;

/** If the average frame exceeds this many bytes, new segments are not pre-filled with zeros. */
const LARGE_FRAME_BYTES = 256 * 1024;

/** A segment that the log has moved on from, and the log's end at that point. `areLarge` is true if its frames were large on average. */
interface RolledSegment {
  readonly segment: ActiveSegment;
  readonly end: LogEnd;
  readonly areLarge: boolean;
}

/** Appends frames to the write-ahead log. `recovery.ts` describes and validates the states that a crash can leave on disk. */
export class Log {
  readonly lifecycle: Lifecycle;
  #active: ActiveSegment;
  #end: LogEnd;
  #buffer = new Uint8Array(0);
  /** The acknowledged frame count that is durably recorded in the manifest. */
  #marked: number;
  #markTimer: Subscription | undefined;
  /** The next segment, which is preallocated in the background. */
  #next: Observable<ActiveSegment>;
  /** Unallocated disk space in bytes that the next segment will use once it is written. */
  #owedNext = 0;
  /** Frames and bytes written to the active segment by this incarnation. */
  #written = { frames: 0, bytes: 0 };
  /** The previous segment, kept until the active one has a durable frame. */
  #rolledSegment: RolledSegment | undefined;
  readonly #dropper: SegmentDropper;

  constructor(
    readonly room: DiskSpaceBudget,
    readonly contents: Manifest<ManifestData>,
    readonly generation: string,
    readonly options: Pick<Required<FileStorageOptions>, 'segmentBytes' | 'markDelay' | 'scheduler'>,
    recovered: RecoveredLog,
  ) {
    this.lifecycle = room.lifecycle;
    this.#active = recovered.active;
    this.#end = recovered.end;
    this.#marked = recovered.end.sequence;
    this.#dropper = new SegmentDropper(room, contents, generation, recovered.sealed);
    this.#next = this.#prepare(this.#active.number + 1, false);
    room.owed = () => this.#owedNext + (this.#active.isHole ? Math.max(0, this.#active.capacity - this.#active.tail) : 0);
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
        if (length > MAX_FRAME_BYTES)
          throw new StorageError(
            'BATCH_TOO_LARGE',
            `a batch of ${length} bytes exceeds the limit of ${MAX_FRAME_BYTES} per write. Persist less in one turn`,
          );
        const { tail, capacity } = this.#active;
        if (records.length === 0) subscriber.complete();
        else if (tail === 0 || tail + length <= capacity) this.#write(records, subscriber);
        else {
          // Use a separate subscription, so that the segment switch completes even if the caller unsubscribes.
          sequence(() => this.#leave()).subscribe({
            error: (error) => subscriber.error(this.lifecycle.fail(error)),
            complete: () => this.#write(records, subscriber),
          });
        }
      } catch (error) {
        subscriber.error(this.lifecycle.fail(error));
      }
    });
  }

  /** Marks the role's records below position `covers` as obsolete. */
  release(role: string, covers: number): void {
    this.#dropper.release(role, covers);
  }

  /** Saves the acknowledged mark and closes the files. Call it only when no operation is running. */
  *close(): Steps<void> {
    this.#markTimer?.unsubscribe();
    try {
      if (!this.lifecycle.failed) yield* this.#mark();
    } catch (error) {
      // A full copy-on-write file system has no space for the mark. The next start then finds the end of the log without it, as after a
      // crash.
      if (!(error instanceof StoppedError)) throw error;
    } finally {
      yield* this.#closeFiles();
    }
  }

  *#closeFiles(): Steps<void> {
    yield* wait(this.#active.file.close());
    if (this.#rolledSegment) yield* wait(this.#rolledSegment.segment.file.close());
    // By now `#next` has either emitted, or failed and left no file open.
    let next: ActiveSegment | undefined;
    this.#next.subscribe({ next: (segment) => (next = segment), error: () => {} });
    // If the first write to the next segment failed, that segment is already the active one, and was closed above.
    if (next && next !== this.#active) yield* wait((next as ActiveSegment).file.close());
  }

  /** Returns a buffer for a frame. Appends are sequential, so all but large frames reuse one buffer. */
  readonly #room = (length: number): Uint8Array => {
    if (length > MAX_REUSED_BUFFER_BYTES) return new Uint8Array(length);
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(Math.min(MAX_REUSED_BUFFER_BYTES, 2 * length));
    return this.#buffer.subarray(0, length);
  };

  #write(records: readonly LogRecord[], subscriber: Subscriber<never>): void {
    const active = this.#active;
    const { bytes, end } = encodeFrame(records, this.#end, active.salt, this.#room);
    const offset = active.tail;
    let { position } = this.#end;
    for (const { role } of records) active.lastPositions.set(role, position++);
    this.#end = end;
    active.tail += bytes.length;
    this.#written.frames++;
    this.#written.bytes += bytes.length;
    this.lifecycle.begin();
    const written = (): void => {
      this.contents.facts.frames = end.sequence;
      this.#markTimer ??= this.#markSoon();
      if (this.#rolledSegment) this.#moveOn(this.#rolledSegment);
      // If the disk failed in the meantime, the failed operation may be one that this batch depends on.
      if (this.lifecycle.failed) subscriber.error(this.lifecycle.obstacle);
      else subscriber.complete();
      this.lifecycle.end();
    };
    const failed = (error: unknown): void => {
      subscriber.error(this.lifecycle.fail(error));
      this.lifecycle.end();
    };
    const write = () => active.file.writeDurably(offset, bytes);
    const waitForRoom = (): void => void sequence(() => this.room.take(write)).subscribe({ error: failed, complete: written });
    // A copy-on-write file system needs free space even to overwrite allocated blocks. A failed write is retried from its first byte.
    from(write()).subscribe({ error: (error) => (isDiskFull(error) ? waitForRoom() : failed(error)), complete: written });
  }

  *#leave(): Steps<void> {
    const next = yield* wait(this.#next);
    this.lifecycle.check();
    const { frames, bytes } = this.#written;
    this.#rolledSegment = { segment: this.#active, end: this.#end, areLarge: bytes > LARGE_FRAME_BYTES * frames };
    this.#active = next;
    this.#owedNext = 0;
    this.#written = { frames: 0, bytes: 0 };
  }

  /**
   * Completes a segment switch. The active segment has a durable frame, so the previous one may be dropped and the next one preallocated.
   */
  #moveOn({ segment, end, areLarge }: RolledSegment): void {
    this.#rolledSegment = undefined;
    const { number, lastPositions } = segment;
    this.#dropper.add({ number, next: number + 1, lastPositions, end, gap: false });
    this.#next = this.#prepare(this.#active.number + 1, areLarge, segment);
  }

  #prepare(number: number, isHole: boolean, left?: ActiveSegment): Observable<ActiveSegment> {
    const { room, generation, lifecycle, options } = this;
    const made = (segment: ActiveSegment): ActiveSegment => {
      this.#owedNext = isHole ? segment.capacity : 0;
      return segment;
    };
    return lifecycle.run(function* () {
      if (left) yield* wait(left.file.close());
      return made(yield* createSegmentWhenSpaceFree(room, number, options.segmentBytes, generation, isHole));
    });
  }

  /** Schedules saving the acknowledged mark. There is at most one timer, so a stream of appends does not set one each. */
  #markSoon(): Subscription {
    const { scheduler, markDelay } = this.options;
    return scheduler.schedule(() => {
      this.#markTimer = undefined;
      if (!this.lifecycle.obstacle) this.lifecycle.run(() => this.#mark()).subscribe({ error: () => {} });
    }, markDelay);
  }

  /** Records in the manifest how far the log has been acknowledged. Appends continue concurrently. */
  *#mark(): Steps<void> {
    const { frames } = this.contents.facts;
    if (frames > this.#marked) yield* this.contents.save();
    this.#marked = frames;
  }
}
