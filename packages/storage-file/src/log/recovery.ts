import type { Logger } from '@synod/core';
import type { Disk } from '@synod/core/storage';
import type { SpaceAllocator } from './disk-space-budget.js';
import { missingFileError, pathOf } from './errors.js';
import { type LogEnd, saltOf } from './frame.js';
import { readGap } from './gap-marker.js';
import { readWholeFile, segmentFiles } from './log-files.js';
import { LogReader, type ScanStop, type SegmentImage } from './log-reader.js';
import type { ManifestData } from './manifest.js';
import { type Steps, wait } from './observable-coroutines.js';
import { type ActiveSegment, openSegment, type SealedSegment } from './segment.js';
import { lastNonZero, maxDurableMark, segmentStartOf } from './segment-scan.js';

/**
 * The result of crash recovery, which reads the log on startup and decides where it ends.
 *
 * Possible states after a crash. An append writes one frame and syncs it before the next append starts. The log moves to the next segment
 * only once the current one is fully durable. A segment is preallocated only once its predecessor holds an acknowledged frame, and is
 * durably zero beyond its last frame before the node runs. So a crash can only damage unacknowledged frames at the end of the log. Any of
 * their sectors may be missing, so a bad frame may precede good ones. Any other corruption affects acknowledged data, and must not be
 * truncated.
 *
 * In the table, q is the sequence number of the expected frame. Frame q counts as acknowledged if `CONTENTS` records it, or if any later
 * valid header has a `durable` field above q.
 *
 * |   | found where frame q should be              | found later                            | decision                                |
 * | - | ------------------------------------------ | -------------------------------------- | --------------------------------------- |
 * | 1 | frame q, with frame q-1 as its previous    | anything                               | accept it, and look for q+1 after it    |
 * | 2 | a different valid frame                    | anything                               | refuse: frames are missing or misplaced |
 * | 3 | zeros to the end of the last segment       | nothing                                | end of the log                          |
 * | 4 | zeros to the end of the segment            | the next segment starts with frame q   | continue there                          |
 * | 5 | anything else, including the end           | frame q was acknowledged               | refuse                                  |
 * | 6 | anything else but zeros                    | the next segment was started           | refuse: this segment was fully durable  |
 * | 7 | zeros to the end of the segment            | the next starts badly, and is not last | refuse: it holds an acknowledged frame  |
 * | 8 | anything else, at the log's start, q not 0 | anything                               | refuse: frame q was acknowledged        |
 * | 9 | anything else                              | none of the above                      | torn write: truncate and warn           |
 *
 * Recovery also refuses a missing segment number (segments dropped on purpose leave a gap marker), a missing first segment (`CONTENTS`
 * names it), a gap marker that `CONTENTS` does not list, and a checkpoint beyond the end of the log.
 *
 * Corruption of a frame that was acknowledged just before a crash, and is not yet in `CONTENTS`, looks the same as a torn frame (row 9).
 *
 * Why stale data cannot reappear. The truncated range is overwritten with zeros and synced before anything is appended, so no remnant of a
 * torn batch lies beyond the end of a shorter one. Even if one did, it would have to continue the new history, because a frame carries its
 * sequence number and its predecessor's checksum (row 2). Segments are not recycled, and frames are salted with the segment number.
 *
 * A frame that recovery reads may exist only in the page cache: the process may have died between write and sync, or a failed sync may have
 * marked the page clean. So frames that are not known to be durable are rewritten and synced before they are used. If that is interrupted,
 * their sectors hold the same bytes as before.
 */
export interface RecoveredLog {
  /** The segments that receive no more appends, oldest first. */
  readonly sealed: SealedSegment[];
  readonly active: ActiveSegment;
  readonly end: LogEnd;
  readonly records: ReadonlyMap<string, Iterable<Uint8Array>>;
}

export interface RecoverySource {
  readonly disk: Disk;
  readonly generation: string;
  /** For each role (such as an acceptor), the log position below which a checkpoint has replaced its records. */
  readonly covers: ReadonlyMap<string, number>;
  /**
   * The segments and frames that the log must contain, according to the manifest. Undefined for data in storage format 1, which has no
   * manifest.
   */
  readonly held: Omit<ManifestData, 'checkpoints'> | undefined;
  readonly take: SpaceAllocator;
  /** Throws if the storage has been closed in the meantime, since recovery may take a long time. */
  readonly check: () => void;
  /** An output list: recovery appends the names of obsolete segment files that a crash left undeleted. */
  readonly others: string[];
  readonly logger: Logger;
  /** The data directory's name, for use in error and log messages. */
  readonly label: string;
}

/** The segment in which the next expected frame was not found, and the segments after it. */
interface LogTail {
  readonly tail: ScanStop;
  readonly later: readonly SegmentImage[];
}

/**
 * Recovers the log: reads it, decides where it ends, and repairs its tail. `segments` lists the existing segment numbers in ascending
 * order, and must not be empty.
 */
export function* recoverLog(source: RecoverySource, segments: readonly number[]): Steps<RecoveredLog> {
  const reader = new LogReader(source.covers, source.held?.frames ?? 0, source.label, source.disk);
  const remainder = yield* readFrames(source, reader, segments);
  validateTail(reader, remainder, source);
  return yield* repair(source, reader, remainder);
}

/** Reads the log's frames in order, until one is missing or invalid. */
function* readFrames(
  { disk, generation, held, label, others, check }: RecoverySource,
  reader: LogReader,
  numbers: readonly number[],
): Steps<LogTail> {
  const later: SegmentImage[] = [];
  let tail: ScanStop | undefined;
  let expected = held?.from ?? (numbers[0] as number);
  for (const number of numbers) {
    if (number < expected) {
      others.push(segmentFiles.name(number));
      continue;
    }
    if (number > expected) throw missingFileError(label, segmentFiles.name(expected), 'DAMAGED_LOG');
    check();
    expected = number + 1;
    const image: SegmentImage = { number, bytes: yield* readWholeFile(disk, segmentFiles.name(number)), salt: saltOf(generation, number) };
    const gap = readGap(image.bytes, image.salt);
    const front = gap?.start ?? segmentStartOf(image);

    // Reject a gap marker (a file that stands in for deleted segments) unless it lies within a gap that the manifest lists. It may span
    // fewer segments at either end, because the manifest is updated before the marker when a gap grows.
    if (gap && held?.gaps.some(([at, next]) => at <= number && gap.next <= next) === false)
      throw missingFileError(label, segmentFiles.name(number), 'DAMAGED_LOG');
    if (later.length > 0) later.push(image);
    else if (front && tail && !(tail.clean && reader.continuesAt(front))) {
      throw reader.corruptionError(
        tail.image.number,
        tail.offset,
        `frame ${reader.end?.sequence} is incomplete, but the next segment exists`,
      );
    } else if (gap) {
      if (tail) reader.markSegmentSealed(tail.image);
      reader.skipDeletedSegments(number, gap);
      tail = undefined;
      expected = gap.next;
    } else if (front || number === 1) {
      if (tail) reader.markSegmentSealed(tail.image);
      tail = reader.read(image);
    } else later.push(image);
  }
  if (!tail) {
    const [started] = later;
    throw started
      ? reader.corruptionError(started.number, 0, 'the log should continue there')
      : missingFileError(label, segmentFiles.name(expected), 'DAMAGED_LOG');
  }
  return { tail, later };
}

/** Decides whether the log ends cleanly, has a torn tail, or is corrupt: rows 3 and 5 to 9 of the table at `RecoveredLog`. */
const validateTail = (reader: LogReader, { tail, later }: LogTail, { covers, held, logger, label }: RecoverySource): void => {
  const { sequence, position } = reader.end as LogEnd;
  const { number, bytes, salt } = tail.image;
  const started = later.find((image) => lastNonZero(image.bytes, 0) > 0);
  // Find how many frames are known to have been durable, from the manifest and from later frame headers. Skip ranges that are all zeros,
  // which hold no headers and can be megabytes long.
  const mark = Math.max(
    held?.frames ?? 0,
    tail.clean ? 0 : maxDurableMark(bytes, tail.offset, salt),
    ...(started ? later.map((image) => maxDurableMark(image.bytes, 0, image.salt)) : []),
  );
  const stop = tail.clean && started ? { segment: started.number, offset: 0 } : { segment: number, offset: tail.offset };
  if (mark > sequence) {
    throw reader.corruptionError(stop.segment, stop.offset, `frame ${sequence} is missing or incomplete, but it was acknowledged`);
  }
  if (started && !tail.clean)
    throw reader.corruptionError(number, tail.offset, `frame ${sequence} is incomplete, but the next segment exists`);
  const next = later[0];
  if (next && later.length > 1) throw reader.corruptionError(next.number, 0, 'it does not begin with a frame, but later segments exist');
  for (const [role, covered] of covers) {
    if (covered > position) {
      throw reader.corruptionError(
        number,
        tail.offset,
        `the log ends at position ${position}, but the checkpoint of ${role} covers everything below ${covered}`,
      );
    }
  }
  if (tail.clean && !started) return;
  logger.warn('truncated a torn tail: the log ended in a batch that was being written during a crash and was never acknowledged', {
    code: 'TORN_TAIL',
    file: pathOf(label, segmentFiles.name(stop.segment)),
    offset: stop.offset,
    sequence,
  });
};

function* repair({ disk, generation, take }: RecoverySource, reader: LogReader, { tail, later }: LogTail): Steps<RecoveredLog> {
  // Remove the newest first, so that a crash never leaves a segment without its predecessor. A preallocated segment is recreated later.
  for (const image of [...later].reverse()) {
    yield* take(() => disk.remove(segmentFiles.name(image.number)));
    yield* take(() => disk.syncDirectory());
  }
  const active = yield* openSegment(disk, tail.image.number, tail.offset, generation, reader.lastPositions);
  try {
    yield* syncTail(active, reader.unsyncedOffset ?? tail.offset, tail, take);
  } catch (error) {
    yield* wait(active.file.close());
    throw error;
  }
  reader.retainRecords(tail.image);
  return { sealed: reader.sealed, active, end: reader.end as LogEnd, records: reader.records };
}

/** Makes the active segment's frames durable from `unsyncedOffset` on, and zeroes any bytes that a torn write left after the last frame. */
function* syncTail(
  { file }: ActiveSegment,
  unsyncedOffset: number,
  { image: { bytes }, offset }: ScanStop,
  take: SpaceAllocator,
): Steps<void> {
  const remnants = lastNonZero(bytes, offset) - offset;
  if (remnants > 0) yield* take(() => file.writeDurably(offset, new Uint8Array(remnants)));
  if (unsyncedOffset < offset) yield* take(() => file.writeDurably(unsyncedOffset, bytes.subarray(unsyncedOffset, offset)));
}
