import { type Field, flag, index, structure } from '../../../../encoding/field-codecs.js';
import { DigestSeries } from '../../../../replication/divergence/digest-series.js';
import { recordOf, recordsIn } from '../../../storage-records.js';
import { checksumChanges } from '../../messages/learner.js';
import type { ChecksumAt } from '../../messages.js';

/** Max number of checksums that are kept per learner, which keeps a record or message near 48 KiB. */
export const MAX_CHECKSUMS = 4096;

/** The first byte of the record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const CHECKSUM_RECORD_TAG = 5;

/** A record extends the stored checksums up to position `end`. With `isComplete`, it replaces them. */
interface ChecksumRecord {
  readonly isComplete: boolean;
  readonly changes: readonly ChecksumAt[];
  readonly end: number;
  readonly verifiedEnd: number;
  readonly waivedEnd: number;
}

/** A last field that older releases neither write nor read. It is 0 if absent. */
const trailingIndex: Field<number> = { ...index, read: (reader) => (reader.remaining > 0 ? index.read(reader) : 0) };
const recordField = structure<ChecksumRecord>({
  isComplete: flag,
  changes: checksumChanges,
  end: index,
  verifiedEnd: index,
  waivedEnd: trailingIndex,
});

/** Adds the checksums of a record or report to a series. Each applies until the next one, and the last up to position `end`. */
export const addChanges = (series: DigestSeries<number>, changes: readonly ChecksumAt[], end: number): void => {
  for (const [i, { next, checksum }] of changes.entries()) {
    const until = changes[i + 1]?.next ?? end + 1;
    for (let at = Math.max(next, end - MAX_CHECKSUMS); at < until; at++) series.set(at, checksum);
  }
};

/**
 * This replica's checksums since its last verified position, and their storage records. They outlive restarts and snapshots, because they
 * are the only evidence of which replica holds the writes that were acknowledged last.
 */
export class ChecksumLog extends DigestSeries<number> {
  /** The last position that was recorded while verification was waived, or 0. */
  waivedEnd = 0;
  /** The position after the last one in a record. 0 if the stored checksums are absent or obsolete, so the next record must be complete. */
  #writtenEnd = 0;

  /**
   * `verifiedEnd` is the highest position at which a quorum has recorded this replica's checksum. Pass the position of the recovered
   * snapshot: without any record, it stems from an older release or from a restore, and counts as verified. Throws `MalformedError`.
   */
  constructor(
    public verifiedEnd = 0,
    recovered?: Iterable<Uint8Array>,
  ) {
    super(MAX_CHECKSUMS);
    for (const { isComplete, changes, end, verifiedEnd, waivedEnd } of recordsIn(recovered, CHECKSUM_RECORD_TAG, recordField)) {
      if (isComplete) this.dropFrom(0);
      addChanges(this, [...this.changes(this.end - 1), ...changes], end);
      [this.verifiedEnd, this.waivedEnd, this.#writtenEnd] = [verifiedEnd, waivedEnd, this.end];
    }
    this.dropBelow(this.verifiedEnd);
  }

  /** Returns the checksums at the positions from `from` up to, but excluding, `end`. */
  changes(from: number, end = this.end): ChecksumAt[] {
    return this.entries(from, end).map(([next, checksum]) => ({ next, checksum }));
  }

  verified(end: number): void {
    this.verifiedEnd = end;
    // Keep the last recorded checksum and the later ones. The other learners may have verified those without this one.
    this.dropBelow(this.#writtenEnd > 0 ? Math.min(end, this.#writtenEnd - 1) : end);
  }

  /** Returns a record of the checksums that no earlier record holds. */
  takeRecord(): Uint8Array {
    const hasGap = this.at(this.#writtenEnd - 1) === undefined;
    return this.#recordOf(hasGap ? 0 : this.#writtenEnd, (this.#writtenEnd = this.end));
  }

  /** The record that must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get retained(): Uint8Array {
    return this.#recordOf(0, this.#writtenEnd);
  }

  #recordOf(from: number, until: number): Uint8Array {
    const end = Math.max(0, until - 1);
    const verifiedEnd = Math.min(this.verifiedEnd, end);
    const record = { isComplete: from === 0, changes: this.changes(from, until), end, verifiedEnd, waivedEnd: this.waivedEnd };
    return recordOf(CHECKSUM_RECORD_TAG, recordField, record);
  }
}
