import { errorFrom, type StorageError } from '@synod/core';
import type { Disk } from '@synod/core/storage';
import { corruptLogError, storageFailed } from './errors.js';
import { type FrameHeader, forEachRecord, frameBytes, type LogEnd, viewOf } from './frame.js';
import type { Gap } from './gap-marker.js';
import { segmentFiles } from './log-files.js';
import { RecordList, RecoveredRecords } from './record-list.js';
import type { SealedSegment } from './segment.js';
import { findFrame, lastNonZero } from './segment-scan.js';

/** The contents of a segment, read into memory. */
export interface SegmentImage {
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly salt: number;
}

/** The point where scanning a segment stopped, because there was no valid frame. */
export interface ScanStop {
  readonly image: SegmentImage;
  readonly offset: number;
  /** True if the remainder of the segment is all zeros. */
  readonly clean: boolean;
}

/** Summary of the records that one role (such as an acceptor) has written to a segment. */
interface RoleSummary {
  readonly role: string;
  /** The log position below which a checkpoint has replaced the records of this role (such as an acceptor). */
  readonly covers: number;
  /** Log position of the last record that this role (such as an acceptor) has in the segment. */
  last: number;
  /** Size in bytes of the role's records in this segment that no checkpoint has replaced, including their in-memory overhead. */
  live: number;
}

/**
 * If a role's recovered records fill at least this fraction of a segment, they are read from disk again when needed, instead of being kept
 * in memory. So at most four roles reread any segment.
 */
const REREAD_THRESHOLD_FRACTION = 1 / 4;
const RECORD_OVERHEAD_BYTES = 4;

const START: LogEnd = { sequence: 0, position: 0, checksum: 0 };

/** Reads frames in log order during recovery, and collects their records. */
export class LogReader {
  readonly sealed: SealedSegment[] = [];
  /** The recovered log records that no checkpoint has replaced, by the role (such as an acceptor) that wrote them. */
  readonly records = new Map<string, RecoveredRecords>();
  /**
   * The frame boundary that reading has reached. If the log's oldest segments were deleted, it is undefined until the first frame is read.
   */
  end: LogEnd | undefined;
  /** For each role (such as an acceptor), a summary of its records in the most recently read log segment. */
  #roleSummaries = new Map<string, RoleSummary>();
  /** Offset in the current segment of the first frame that is not known to be durable. */
  unsyncedOffset: number | undefined;

  /**
   * `covers` gives, per role, the log position below which a checkpoint has replaced its records. `durable` is the number of frames that
   * are known to have been acknowledged, and so to be on disk.
   */
  constructor(
    readonly covers: ReadonlyMap<string, number>,
    readonly durable: number,
    readonly label: string,
    private readonly disk: Pick<Disk, 'readNow'>,
  ) {}

  /** Position of each role's last record in the most recently read segment. */
  get lastPositions(): Map<string, number> {
    return new Map(Array.from(this.#roleSummaries, ([role, { last }]) => [role, last]));
  }

  corruptionError(segment: number, offset: number, what: string): StorageError {
    return corruptLogError(this.label, segmentFiles.name(segment), offset, what);
  }

  /** True if a frame that begins at `start` directly continues the log that was read so far. */
  continuesAt(start: LogEnd): boolean {
    const { end } = this;
    return !end || (start.sequence === end.sequence && start.position === end.position && start.checksum === end.checksum);
  }

  /** Reads the valid frames at the start of a segment. Throws `DAMAGED_LOG` if one of them does not continue the log. */
  read(image: SegmentImage): ScanStop {
    const { number, bytes, salt } = image;
    const view = viewOf(bytes);
    this.#roleSummaries = new Map();
    this.unsyncedOffset = undefined;
    if (number === 1) this.end = START;
    let offset = 0;
    for (let frame: FrameHeader | undefined; (frame = findFrame(bytes, view, offset, salt)); offset += frameBytes(frame)) {
      if (!this.continuesAt(frame.start)) {
        const { sequence } = frame.start;
        throw this.corruptionError(number, offset, `found frame ${sequence} where frame ${this.end?.sequence} was expected`);
      }
      this.#acceptFrame(frame, bytes, view, offset);
    }
    return { image, offset, clean: lastNonZero(bytes, offset) === offset };
  }

  /** Marks the most recently read segment as sealed: the log has moved on to another, so this one is immutable. */
  markSegmentSealed(image: SegmentImage): void {
    const { number } = image;
    this.sealed.push({ number, next: number + 1, lastPositions: this.lastPositions, end: this.end as LogEnd, gap: false });
    this.retainRecords(image, this.disk.readNow ? REREAD_THRESHOLD_FRACTION * image.bytes.length : Number.POSITIVE_INFINITY);
  }

  /**
   * Keeps those records of the most recently read segment that no checkpoint has replaced. If one role (such as an acceptor) has `maxBytes`
   * bytes or more of them, they are not copied, but read from disk again when needed.
   */
  retainRecords(image: SegmentImage, maxBytes = Number.POSITIVE_INFINITY): void {
    // Copy the segment's number and salt, so that the closure below does not keep the segment's whole contents in memory.
    const { number, salt } = image;
    const inMemory = new Map<RoleSummary, RecordList>();
    for (const summary of this.#roleSummaries.values()) {
      if (summary.live === 0) continue;
      const records = this.records.getOrInsertComputed(summary.role, () => new RecoveredRecords());
      if (summary.live < maxBytes) inMemory.set(summary, records.memoryList);
      else records.add(() => this.#readAgain(number, salt, summary));
    }
    if (inMemory.size > 0) copyRecords(image, inMemory);
  }

  #readAgain(number: number, salt: number, summary: RoleSummary): RecordList {
    const list = new RecordList();
    let bytes: Uint8Array;
    try {
      bytes = (this.disk as Required<Pick<Disk, 'readNow'>>).readNow(segmentFiles.name(number));
    } catch (error) {
      throw storageFailed(this.label, errorFrom(error));
    }
    if (copyRecords({ number, bytes, salt }, new Map([[summary, list]])) !== summary.live)
      throw this.corruptionError(number, 0, 'it was intact when it was last read');
    return list;
  }

  /** Advances the reader past deleted segments, to the position recorded in the gap marker that replaced them. */
  skipDeletedSegments(number: number, { end, next }: Gap): void {
    this.end = end;
    this.sealed.push({ number, next, lastPositions: new Map(), end, gap: true });
  }

  #acceptFrame(frame: FrameHeader, bytes: Uint8Array, view: DataView, offset: number): void {
    let summary: RoleSummary | undefined;
    forEachRecord(bytes, view, offset, frame, (role, position, start, end) => {
      // Reuse the previous record's summary, because consecutive records usually belong to the same role (such as an acceptor).
      if (summary?.role !== role) summary = this.#summaryOf(role);
      summary.last = position;
      if (position >= summary.covers) summary.live += RECORD_OVERHEAD_BYTES + end - start;
    });
    this.end = frame.end;
    // Track the first frame that may not be synced yet. A valid frame normally proves that all earlier ones are durable, but older releases
    // wrote empty marker frames, which the following frame could overtake on the way to the disk.
    if (frame.start.sequence < this.durable) this.unsyncedOffset = undefined;
    else if (this.unsyncedOffset === undefined || frame.durable === frame.start.sequence) this.unsyncedOffset = offset;
  }

  #summaryOf(role: string): RoleSummary {
    return this.#roleSummaries.getOrInsertComputed(role, () => ({ role, covers: this.covers.get(role) ?? 0, last: 0, live: 0 }));
  }
}

/** Copies the records that no checkpoint covers into their roles' lists. Returns the number of bytes copied. */
const copyRecords = ({ bytes, salt }: SegmentImage, lists: ReadonlyMap<RoleSummary, RecordList>): number => {
  const byRole = new Map(Array.from(lists, ([{ role, covers }, list]) => [role, { covers, list }]));
  const view = viewOf(bytes);
  let copied = 0;
  let offset = 0;
  for (let frame: FrameHeader | undefined; (frame = findFrame(bytes, view, offset, salt)); offset += frameBytes(frame))
    forEachRecord(bytes, view, offset, frame, (role, position, start, end) => {
      const wanted = byRole.get(role);
      if (!wanted || position < wanted.covers) return;
      wanted.list.add(bytes, start, end);
      copied += RECORD_OVERHEAD_BYTES + end - start;
    });
  return copied;
};
