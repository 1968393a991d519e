import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { flag, index, list, orNone, structure, u32 } from '../../../encoding/field-codecs.js';
import type { SlotDigest } from '../../../replication/divergence/digest-log.js';
import { DigestSeries } from '../../../replication/divergence/digest-series.js';
import { recordOf } from '../../storage-records.js';

/** A storage record of per-slot digests. On recovery, its `digests` replace all those read so far for slots at or above `from`. */
interface DigestRecord {
  readonly from: number;
  readonly digests: readonly SlotDigest[];
}

/** The first byte of a digest record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const DIGEST_RECORD_TAG = 2;
const MIN_DIGEST_BYTES = 22;

const recordField = structure<DigestRecord>({
  from: index,
  digests: list(
    structure<SlotDigest>({ slot: index, results: u32, resultBytes: u32, maxResultBytes: u32, writes: orNone(u32), isPartial: flag }),
    MIN_DIGEST_BYTES,
  ),
});

export const digestRecord = (from: number, digests: readonly SlotDigest[]): Uint8Array =>
  recordOf(DIGEST_RECORD_TAG, recordField, { from, digests });

/** The digests of the slots that one node has executed, in slot order. */
export class SlotDigests extends DigestSeries<SlotDigest> {
  /** Loads the digests from a learner's auxiliary storage records. Throws `MalformedError`. */
  constructor(records: Iterable<Uint8Array> = []) {
    super();
    for (const record of records) {
      const reader = new ByteReader(record);
      if (reader.u8() !== DIGEST_RECORD_TAG) continue;
      const { from, digests } = recordField.read(reader);
      this.dropFrom(from);
      for (const digest of digests) this.set(digest.slot, digest);
    }
  }

  /**
   * Compares a replayed slot with its first execution. `superseded` means that the log cancelled commands after this node had run them, so
   * the recorded digests from this slot on describe a history that no longer exists.
   */
  compare(replayed: SlotDigest): 'unknown' | 'superseded' | 'same' | Mismatch {
    const recorded = this.at(replayed.slot);
    if (recorded === undefined) return 'unknown';
    if (recorded.isPartial !== replayed.isPartial) return 'superseded';
    if (recorded.results !== replayed.results && areResultsComparable(recorded, replayed)) return 'results';
    const areTracked = recorded.writes !== undefined && replayed.writes !== undefined;
    return areTracked && recorded.writes !== replayed.writes ? 'writes' : 'same';
  }
}

/**
 * True if the result digests of two executions of a slot can be compared. Oversized results are withheld, and the size limit depends on the
 * transport (a restore has none), so under different limits the results must fit both.
 */
const areResultsComparable = (a: SlotDigest, b: SlotDigest): boolean =>
  a.maxResultBytes === b.maxResultBytes || Math.max(a.resultBytes, b.resultBytes) <= Math.min(a.maxResultBytes, b.maxResultBytes);

/** Which part of a replayed slot differs. */
export type Mismatch = 'results' | 'writes';
