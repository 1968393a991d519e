import { errorFrom, type StorageError } from '@synod/core';
import type { Disk } from '@synod/core/storage';
import { corruptLogError, storageFailed } from './errors.js';
import { segmentFiles } from './files.js';
import { type FrameHeader, forEachRecord, frameBytes, type LogEnd, viewOf } from './frame.js';
import type { Gap } from './gap.js';
import { RecordList, RecoveredRecords } from './record-list.js';
import { findFrame, lastNonZero } from './scan.js';
import type { SealedSegment } from './segment.js';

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

/** Summary of one role's records in a segment. */
interface RoleSummary {
  readonly role: string;
  /** A checkpoint has replaced the role's records below this position. */
  readonly covers: number;
  /** Position of the role's last record in the segment. */
  last: number;
  /** Size in bytes of the records that no checkpoint covers, including their in-memory overhead. */
  live: number;
}

/**
 * A role with at least this fraction of a segment rereads it on demand instead of keeping its records in memory. So at most four roles
 * reread any segment.
 */
const REREAD_THRESHOLD_FRACTION = 1 / 4;
const RECORD_OVERHEAD_BYTES = 4;

const START: LogEnd = { sequence: 0, position: 0, checksum: 0 };

/** Reads frames in log order during recovery, and collects their records. */
export class LogReader {
  readonly sealed: SealedSegment[] = [];
  /** The records that no checkpoint covers, by role. */
  readonly records = new Map<string, RecoveredRecords>();
  /** The end of the log read so far. Undefined before the first frame of a log whose oldest segments were dropped. */
  end: LogEnd | undefined;
  /** Per-role summaries of the most recently read segment. */
  #shares = new Map<string, RoleSummary>();
  /** Offset in the current segment of the first frame that is not known to be durable. */
  unproven: number | undefined;

  /** All frames with a sequence number below `durable` were acknowledged. */
  constructor(
    readonly covers: ReadonlyMap<string, number>,
    readonly durable: number,
    readonly label: string,
    private readonly disk: Pick<Disk, 'readNow'>,
  ) {}

  /** Position of each role's last record in the most recently read segment. */
  get lastPositions(): Map<string, number> {
    return new Map(Array.from(this.#shares, ([role, { last }]) => [role, last]));
  }

  damaged(segment: number, offset: number, what: string): StorageError {
    return corruptLogError(this.label, segmentFiles.name(segment), offset, what);
  }

  /** True if `start` matches the end of the log read so far. */
  isAt(start: LogEnd): boolean {
    const { end } = this;
    return !end || (start.sequence === end.sequence && start.position === end.position && start.checksum === end.checksum);
  }

  /** Reads the valid frames at the start of a segment. Throws `DAMAGED_LOG` if one of them does not continue the log. */
  read(image: SegmentImage): ScanStop {
    const { number, bytes, salt } = image;
    const view = viewOf(bytes);
    this.#shares = new Map();
    this.unproven = undefined;
    if (number === 1) this.end = START;
    let offset = 0;
    for (let frame: FrameHeader | undefined; (frame = findFrame(bytes, view, offset, salt)); offset += frameBytes(frame)) {
      if (!this.isAt(frame.start)) {
        const { sequence } = frame.start;
        throw this.damaged(number, offset, `found frame ${sequence} where frame ${this.end?.sequence} was expected`);
      }
      this.#take(frame, bytes, view, offset);
    }
    return { image, offset, clean: lastNonZero(bytes, offset) === offset };
  }

  /** Marks the most recently read segment as sealed: the log has moved on to another, so this one is immutable. */
  seal(image: SegmentImage): void {
    const { number } = image;
    this.sealed.push({ number, next: number + 1, lastPositions: this.lastPositions, end: this.end as LogEnd, gap: false });
    this.keep(image, this.disk.readNow ? REREAD_THRESHOLD_FRACTION * image.bytes.length : Number.POSITIVE_INFINITY);
  }

  /** Retains the records of the most recently read segment. For roles with `most` bytes or more in it, retains only their location. */
  keep(image: SegmentImage, most = Number.POSITIVE_INFINITY): void {
    // Copy these fields, so that the closure below does not keep the whole image in memory.
    const { number, salt } = image;
    const kept = new Map<RoleSummary, RecordList>();
    for (const share of this.#shares.values()) {
      if (share.live === 0) continue;
      let records = this.records.get(share.role);
      if (!records) this.records.set(share.role, (records = new RecoveredRecords()));
      if (share.live < most) kept.set(share, records.kept);
      else records.add(() => this.#readAgain(number, salt, share));
    }
    if (kept.size > 0) copyRecords(image, kept);
  }

  #readAgain(number: number, salt: number, share: RoleSummary): RecordList {
    const list = new RecordList();
    let bytes: Uint8Array;
    try {
      bytes = (this.disk as Required<Pick<Disk, 'readNow'>>).readNow(segmentFiles.name(number));
    } catch (error) {
      throw storageFailed(this.label, errorFrom(error));
    }
    if (copyRecords({ number, bytes, salt }, new Map([[share, list]])) !== share.live)
      throw this.damaged(number, 0, 'it was intact when it was last read');
    return list;
  }

  /** Skips the range covered by a gap marker. */
  skip(number: number, { end, next }: Gap): void {
    this.end = end;
    this.sealed.push({ number, next, lastPositions: new Map(), end, gap: true });
  }

  #take(frame: FrameHeader, bytes: Uint8Array, view: DataView, offset: number): void {
    let share: RoleSummary | undefined;
    forEachRecord(bytes, view, offset, frame, (role, position, start, end) => {
      // Consecutive records usually belong to the same role, so skip the lookup.
      if (share?.role !== role) share = this.#shareOf(role);
      share.last = position;
      if (position >= share.covers) share.live += RECORD_OVERHEAD_BYTES + end - start;
    });
    this.end = frame.end;
    // Each frame proves that the earlier ones are durable. A frame from an older version may not, because it could overtake the preceding
    // mark frame.
    if (frame.start.sequence < this.durable) this.unproven = undefined;
    else if (this.unproven === undefined || frame.durable === frame.start.sequence) this.unproven = offset;
  }

  #shareOf(role: string): RoleSummary {
    let share = this.#shares.get(role);
    if (!share) this.#shares.set(role, (share = { role, covers: this.covers.get(role) ?? 0, last: 0, live: 0 }));
    return share;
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
