import { blob, index, structure } from '../../../../encoding/field-codecs.js';
import type { ChangeLog } from '../../../../replication/log/change-log.js';
import { decodeBatches, encodeBatches } from '../../../../replication/log/executed-batch-codec.js';
import { recordOf, recordsIn } from '../../../storage-records.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';

/** The first byte that distinguishes a page from the learner's other storage records. */
const PAGE_RECORD_TAG = 16;

/** The encoded batches of all slots from `first` to before `end`. */
interface SavedPage {
  readonly first: number;
  readonly end: number;
  readonly batches: Uint8Array;
}

const pageField = structure<SavedPage>({ first: index, end: index, batches: blob });

/**
 * Carries the change log across an orderly stop, whose final snapshot would otherwise end it. It does so only on a replica that has
 * consumers, and in auxiliary storage records, which are not part of snapshots and backups.
 */
export class ChangeLogSaver {
  /** The slot at which the pages on disk end, if they have been restored or written. */
  #savedEnd: number | undefined;
  /** The records of this stop, which must be kept when `clearAside` deletes the others. */
  retained: readonly Uint8Array[] = [];
  /** True if the storage has pages, which may be outdated. */
  readonly hasRecords: boolean;

  /** Prepends the pages in `aside` to `changes`, as far as they continue it without a gap. Throws `MalformedError`. */
  constructor(
    private readonly changes: ChangeLog,
    aside: Iterable<Uint8Array> | undefined,
  ) {
    const pages = recordsIn(aside, PAGE_RECORD_TAG, pageField);
    this.hasRecords = pages.length > 0;
    for (const { first, end, batches } of pages) {
      if (end !== changes.first) continue;
      // Copy the bytes, because views would keep the storage's buffer in memory.
      changes.prepend(first, decodeBatches(Uint8Array.from(batches)));
      this.#savedEnd ??= end;
    }
  }

  /** Returns the records to write for a replica that stops before slot `next`. The newest page is first, so that any prefix is usable. */
  takeRecords(next: number): Uint8Array[] {
    const { changes } = this;
    // A consumer need not return between two restarts.
    const isNeeded = changes.hasConsumers || changes.first < (this.#savedEnd ?? 0);
    if (!isNeeded || changes.isInSnapshots || this.#savedEnd === next) return [];
    this.#savedEnd = next;
    const records: Uint8Array[] = [];
    for (let first = changes.first; first < next;) {
      const batches = changes.from(first, MESSAGE_CHUNK_BYTES);
      const last = batches.at(-1)?.slot;
      const end = last === undefined || last === changes.last ? next : last + 1;
      records.unshift(recordOf(PAGE_RECORD_TAG, pageField, { first, end, batches: encodeBatches(batches) }));
      first = end;
    }
    this.retained = records;
    return records;
  }
}
