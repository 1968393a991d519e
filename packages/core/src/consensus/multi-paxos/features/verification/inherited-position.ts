import type { Effects } from '../../../../actor/effect.js';
import { ByteReader } from '../../../../encoding/byte-reader-writer.js';
import { index, orNone } from '../../../../encoding/field-codecs.js';
import { recordOf } from '../../../storage-records.js';
import type { MultiPaxosMessage } from '../../messages.js';

/** The first byte of the record, which distinguishes it from the learner's other auxiliary (`setAside`) records. The last one wins. */
const INHERITED_RECORD_TAG = 5;
const recordField = orNone(index);

/**
 * The position up to which this replica had executed the log before it was restarted, possibly with another program. It stays on disk until
 * the replica is verified, so that a second restart does not count unverified executions of the new program as inherited.
 */
export class InheritedPosition {
  #end: number;
  #isStored: boolean;

  /** `recordedEnd` is the slot after the last one that the recovered snapshot or digests cover. Throws `MalformedError`. */
  constructor(
    recovered: Iterable<Uint8Array> | undefined,
    private readonly effects: Effects<MultiPaxosMessage>,
    recordedEnd: number,
  ) {
    let stored: number | undefined;
    for (const record of recovered ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() === INHERITED_RECORD_TAG) stored = recordField.read(reader);
    }
    this.#end = stored ?? recordedEnd;
    this.#isStored = stored !== undefined;
  }

  get end(): number {
    return this.#end;
  }

  /** True until the replica has been verified up to this position. */
  get isPending(): boolean {
    return this.#isStored;
  }

  /** The record that must be kept when `clearAside` deletes the learner's auxiliary storage records, if any. */
  get records(): readonly Uint8Array[] {
    return this.#isStored ? [recordOf(INHERITED_RECORD_TAG, recordField, this.#end)] : [];
  }

  /** Stores the position with the node's next log write, and thus no later than any new digest. */
  store(end = this.#end): void {
    this.#end = end;
    this.#isStored = true;
    this.effects.setAsideLazily(recordOf(INHERITED_RECORD_TAG, recordField, end));
  }

  /** Deletes the stored position, so that the next start inherits everything that this process has executed. */
  release(): void {
    if (!this.#isStored) return;
    this.#isStored = false;
    this.effects.setAsideLazily(recordOf(INHERITED_RECORD_TAG, recordField, undefined));
  }
}
