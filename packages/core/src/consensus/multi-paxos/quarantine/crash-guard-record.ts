import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { index, oneOf, structure, u32 } from '../../../encoding/field-codecs.js';
import { recordOf } from '../../storage-records.js';

/** The record that the crash guard persists for the next start. The last record wins. */
export interface Progress {
  /**
   * The learner's stage when it wrote the record:
   *
   * - `replaying`: the learner is executing batches from before its start.
   * - `attempting`: it is executing the batch in `slot`.
   * - `promised`: it will not retry that batch.
   * - `threw`: that batch has thrown here, and this node has never executed it.
   */
  readonly stage: 'idle' | 'replaying' | 'attempting' | 'promised' | 'threw';
  readonly slot: number;
  /** Number of recorded attempts at the batch in `slot`. */
  readonly attempts: number;
}

export const IDLE: Progress = { stage: 'idle', slot: 0, attempts: 0 };
export const REPLAYING: Progress = { ...IDLE, stage: 'replaying' };

/** The first byte of a progress record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const PROGRESS_RECORD_TAG = 3;
const field = structure<Progress>({ stage: oneOf('idle', 'replaying', 'attempting', 'promised', 'threw'), slot: index, attempts: u32 });

export const progressRecord = (progress: Progress): Uint8Array => recordOf(PROGRESS_RECORD_TAG, field, progress);

/** Returns the crash guard's last progress record among the learner's auxiliary (`setAside`) storage records. Throws `MalformedError`. */
export const progressIn = (records: Iterable<Uint8Array> = []): Progress => {
  let progress = IDLE;
  for (const record of records) {
    const reader = new ByteReader(record);
    if (reader.u8() === PROGRESS_RECORD_TAG) progress = field.read(reader);
  }
  return progress;
};
