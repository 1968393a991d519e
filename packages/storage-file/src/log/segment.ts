import type { Disk, DiskFile } from '@synod/core/storage';
import { type LogEnd, saltOf } from './frame.js';
import type { Lifecycle } from './lifecycle.js';
import { segmentFiles, TEMPORARY_SUFFIX } from './log-files.js';
import { type Steps, wait } from './observable-coroutines.js';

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
  /** Number of the log's next segment. It is more than one higher if the segments in between were deleted. */
  readonly next: number;
  /** For each role (such as an acceptor) that has records in this segment, the log position of its last one. */
  readonly lastPositions: ReadonlyMap<string, number>;
  /** The log's sequence number, record position and checksum after this segment's last frame. */
  readonly end: LogEnd;
  /** True if the file is only a gap marker: this segment, and possibly some after it, were deleted, and only their end position is kept. */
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
  readonly isSparse: boolean;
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
  isSparse = false,
): Steps<ActiveSegment> {
  const name = segmentFiles.name(number);
  const draft = yield* wait(disk.open(name + TEMPORARY_SUFFIX, 'create'));
  try {
    if (isSparse) {
      yield* wait(draft.truncate(bytes));
      yield* wait(draft.sync());
    }
    // Write the zeros in small durable chunks, so that a concurrent append waits for one chunk rather than for the sync of a whole segment.
    for (let at = isSparse ? bytes : 0; at < bytes; at += ZEROS.length) {
      lifecycle.check();
      yield* wait(draft.writeDurably(at, ZEROS.subarray(0, bytes - at)));
    }
  } finally {
    yield* wait(draft.close());
  }
  yield* wait(disk.rename(name + TEMPORARY_SUFFIX, name));
  yield* wait(disk.syncDirectory());
  return yield* openSegment(disk, number, 0, generation, new Map(), isSparse);
}

export function* openSegment(
  disk: Disk,
  number: number,
  tail: number,
  generation: string,
  lastPositions: Map<string, number>,
  isSparse = false,
): Steps<ActiveSegment> {
  const file = yield* wait(disk.open(segmentFiles.name(number), 'existing'));
  return { number, file, salt: saltOf(generation, number), capacity: file.size, isSparse, tail, lastPositions };
}
