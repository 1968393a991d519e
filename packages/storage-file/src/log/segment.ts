import type { Disk, DiskFile } from '@synod/core/storage';
import type { DiskSpaceBudget } from './disk-space-budget.js';
import { removeTemporaryFor, segmentFiles, TEMPORARY_SUFFIX } from './files.js';
import { type LogEnd, saltOf } from './frame.js';
import type { Lifecycle } from './lifecycle.js';
import { type Steps, sequence, wait } from './sequence.js';

/**
 * A log segment that receives no more appends. The log is split into segments: files of equal size, numbered consecutively from 1.
 *
 * Each segment is filled with zeros and synced before it gets its name, so that an append only overwrites allocated blocks. The file system
 * then journals nothing, and the sync is a single disk write.
 *
 * With large frames, zero-filling costs more than it saves. Measured on ext4, writing 64 MiB in frames of 1 MiB: 1 to 2 s with
 * zero-filling, 0.3 to 0.5 s without. In that case the next segment is a sparse file, which also reads as zeros but allocates space as it
 * is written.
 */
export interface SealedSegment {
  readonly number: number;
  /** Number of the segment in which the log continues. */
  readonly next: number;
  /** Position of the last record of each role that has records in this segment. */
  readonly lastPositions: ReadonlyMap<string, number>;
  /** The end of the log at the end of this segment. */
  readonly end: LogEnd;
  /** True for a gap marker: this segment, and possibly some after it, were dropped, and only their end position is kept. */
  readonly gap: boolean;
}

/** The segment that is being appended to. */
export interface ActiveSegment {
  readonly number: number;
  readonly file: DiskFile;
  readonly salt: number;
  /** Preallocated size in bytes. A single batch larger than this extends the file. */
  readonly capacity: number;
  /** True if the file is sparse, so it allocates disk space only as it is written. */
  readonly isHole: boolean;
  /** Offset at which the next frame is written. */
  tail: number;
  readonly lastPositions: Map<string, number>;
}

const ZEROS = new Uint8Array(256 << 10);

/** Creates an empty segment and opens it. An interruption leaves only a temporary file. */
export function* createSegment(
  disk: Disk,
  number: number,
  bytes: number,
  generation: string,
  lifecycle: Lifecycle,
  isHole = false,
): Steps<ActiveSegment> {
  const name = segmentFiles.name(number);
  const draft = yield* wait(disk.open(name + TEMPORARY_SUFFIX, 'create'));
  try {
    if (isHole) {
      yield* wait(draft.truncate(bytes));
      yield* wait(draft.sync());
    }
    // Write the zeros in small durable chunks, so that a concurrent append waits for one chunk rather than for the sync of a whole segment.
    for (let at = isHole ? bytes : 0; at < bytes; at += ZEROS.length) {
      lifecycle.check();
      yield* wait(draft.writeDurably(at, ZEROS.subarray(0, bytes - at)));
    }
  } finally {
    yield* wait(draft.close());
  }
  yield* wait(disk.rename(name + TEMPORARY_SUFFIX, name));
  yield* wait(disk.syncDirectory());
  return yield* openSegment(disk, number, 0, generation, new Map(), isHole);
}

/**
 * Like `createSegment`, but waits until there is space for two segments. It allocates nothing until then, because checkpoints need that
 * space and free more than they use.
 */
export const createSegmentWhenSpaceFree = (
  diskSpaceBudget: DiskSpaceBudget,
  number: number,
  bytes: number,
  generation: string,
  isHole: boolean,
): Steps<ActiveSegment> =>
  diskSpaceBudget.segment(
    () => sequence(() => createSegment(diskSpaceBudget.disk, number, bytes, generation, diskSpaceBudget.lifecycle, isHole)),
    () => removeTemporaryFor(diskSpaceBudget, segmentFiles.name(number)),
  );

export function* openSegment(
  disk: Disk,
  number: number,
  tail: number,
  generation: string,
  lastPositions: Map<string, number>,
  isHole = false,
): Steps<ActiveSegment> {
  const file = yield* wait(disk.open(segmentFiles.name(number), 'existing'));
  return { number, file, salt: saltOf(generation, number), capacity: file.size, isHole, tail, lastPositions };
}
