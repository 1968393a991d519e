import { MalformedError, sameBytes } from '../../encoding/byte-reader-writer.js';
import { decodeExactly, encodeField } from '../../encoding/field-bytes.js';
import { blob, type Field, list } from '../../encoding/field-codecs.js';
import { encodeSeparateResults } from './batch-encoding.js';

/** A batch whose commands have seen another `index` than its slot is preceded by −1 minus that index. */
const batchField: Field<ExecutedBatch> = {
  size: ({ slot, index: seen = slot, commands, results }) => (seen === slot ? 16 : 24) + blob.size(commands) + blob.size(results),
  write({ slot, index: seen = slot, time, commands, results }, writer) {
    if (seen !== slot) writer.f64(-1 - seen);
    writer.f64(slot);
    writer.f64(time);
    writer.blob(commands);
    writer.blob(results);
  },
  read(reader) {
    const first = reader.f64();
    if (!Number.isSafeInteger(first)) throw new MalformedError(`expected a slot, found ${first}`);
    const position = first < 0 ? { index: -1 - first, slot: reader.index() } : { slot: first };
    return { ...position, time: reader.f64(), commands: reader.blob(), results: reader.blob() };
  },
};
const batches = list(batchField, 24);

export const encodeBatches = (executed: readonly ExecutedBatch[]): Uint8Array => encodeField(batches, executed);

/** Decodes the output of `encodeBatches`. The result holds views of `bytes`. Throws `MalformedError`. */
export const decodeBatches = (bytes: Uint8Array): readonly ExecutedBatch[] => decodeExactly(batches, bytes);

/** The results of a migration marker. Earlier releases read them as one refused command, which their change feeds skip. */
const MIGRATION_RESULTS = encodeSeparateResults([{ ok: false, bytes: new TextEncoder().encode('\u0000migration') }]);

/** Creates a batch without commands, which records for change feeds that the state was migrated to a new version in `slot`. */
export const migrationMarker = (slot: number, time: number): ExecutedBatch => ({
  slot,
  time,
  commands: new Uint8Array(0),
  results: MIGRATION_RESULTS,
});

export const isMigrationMarker = ({ commands, results }: ExecutedBatch): boolean =>
  commands.length === 0 && sameBytes(results, MIGRATION_RESULTS);

/** A batch of commands that was executed. */
export interface ExecutedBatch {
  readonly slot: number;
  /** The `index` that the commands have seen, if one replica has run them before they got their slot. */
  readonly index?: number;
  /** The log time that the commands have seen, in ms since the Unix epoch. */
  readonly time: number;
  /** The batch's commands, encoded as in the payload of its log entry. */
  readonly commands: Uint8Array;
  /** The results, encoded as they are sent to the callers. */
  readonly results: Uint8Array;
}
