import { ByteReader } from '../../../../encoding/byte-reader-writer.js';
import { flag, index, structure } from '../../../../encoding/field-codecs.js';
import { recordOf } from '../../../storage-records.js';
import { checksumChanges } from '../../messages/learner.js';
import type { ChecksumAt } from '../../messages.js';
import { ChecksumHistory } from './checksum-history.js';

/** Extends the stored history up to position `end`. With `isComplete`, it replaces the stored history. */
interface ChecksumRecord {
  readonly isComplete: boolean;
  readonly changes: readonly ChecksumAt[];
  readonly end: number;
  readonly verifiedEnd: number;
}

/** The first byte of the record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const CHECKSUM_RECORD_TAG = 5;
const recordField = structure<ChecksumRecord>({ isComplete: flag, changes: checksumChanges, end: index, verifiedEnd: index });

/**
 * This replica's checksums since its last verified position, and their storage records. They outlive restarts and snapshots, because they
 * are the only evidence of which replica holds the writes that were acknowledged last.
 */
export class ChecksumLog {
  history = new ChecksumHistory();
  /** The highest position at which a quorum is known to have recorded this replica's checksum. */
  verifiedEnd: number;
  /** The last position in a record. Undefined if the stored history is absent or obsolete, so the next record must be complete. */
  #writtenEnd: number | undefined;

  /**
   * `snapshotEnd` is the position of the recovered snapshot. Without any record, it stems from an older release or from a restore, and counts
   * as verified. Throws `MalformedError`.
   */
  constructor(recovered: Iterable<Uint8Array> | undefined, snapshotEnd: number) {
    this.verifiedEnd = snapshotEnd;
    for (const bytes of recovered ?? []) {
      const reader = new ByteReader(bytes);
      if (reader.u8() !== CHECKSUM_RECORD_TAG) continue;
      const { isComplete, changes, end, verifiedEnd } = recordField.read(reader);
      if (isComplete) this.history = new ChecksumHistory();
      for (const change of changes) this.history.set(change);
      const { last } = this.history;
      if (last !== undefined) this.history.set({ next: end, checksum: last.checksum });
      this.verifiedEnd = verifiedEnd;
      this.#writtenEnd = last && end;
    }
    this.history.dropBelow(this.verifiedEnd);
  }

  /** Adds the checksum after a slot. Returns false if a replay contradicts the history, which then starts over at that position. */
  add(point: ChecksumAt): boolean {
    if (point.next > (this.history.last?.next ?? -1)) this.history.set(point);
    if ((this.history.at(point.next) ?? point.checksum) === point.checksum) return true;
    this.clear();
    this.history.set(point);
    return false;
  }

  verified(end: number): void {
    this.verifiedEnd = end;
    // Keep the changes that no record holds yet. The other learners may have verified them without this one.
    this.history.dropBelow(Math.min(end, this.#writtenEnd ?? end));
  }

  clear(): void {
    this.history = new ChecksumHistory();
    this.verifiedEnd = 0;
    this.#writtenEnd = undefined;
  }

  /** Returns a record of the checksums that no earlier record holds. */
  takeRecord(): Uint8Array {
    const record = this.#recordAfter(this.#writtenEnd);
    this.#writtenEnd = this.history.last?.next;
    return record;
  }

  /** The records that must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    return [this.#recordAfter(undefined, this.#writtenEnd ?? 0)];
  }

  #recordAfter(from: number | undefined, end = this.history.last?.next ?? 0): Uint8Array {
    const changes = this.history.between(from ?? -1, end);
    const verifiedEnd = Math.min(this.verifiedEnd, end);
    return recordOf(CHECKSUM_RECORD_TAG, recordField, { isComplete: from === undefined, changes, end, verifiedEnd });
  }
}
