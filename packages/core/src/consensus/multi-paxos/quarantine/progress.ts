import { ByteReader } from '../../../encoding/bytes.js';
import { index, oneOf, structure, u32 } from '../../../encoding/fields.js';
import { recordOf } from '../../record.js';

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

/** The type tag of progress records among the records that a learner sets aside. */
const PROGRESS_RECORD_TAG = 3;
const field = structure<Progress>({ stage: oneOf('idle', 'replaying', 'attempting', 'promised', 'threw'), slot: index, attempts: u32 });

export const progressRecord = (progress: Progress): Uint8Array => recordOf(PROGRESS_RECORD_TAG, field, progress);

/** Returns the last progress record among `records`, which are all the records that the learner has set aside. Throws `MalformedError`. */
export const progressIn = (records: Iterable<Uint8Array> = []): Progress => {
  let progress = IDLE;
  for (const record of records) {
    const reader = new ByteReader(record);
    if (reader.u8() === PROGRESS_RECORD_TAG) progress = field.read(reader);
  }
  return progress;
};
