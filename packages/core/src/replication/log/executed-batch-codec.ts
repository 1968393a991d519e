import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { decodeExactly, encodeField } from '../../encoding/field-bytes.js';
import { blob, type Field, index, list, structure } from '../../encoding/field-codecs.js';
import { encodeSeparateResults } from './batch-encoding.js';

/** Codec for a batch's timestamp in ms. The timestamp may be fractional, so it is stored as a 64-bit float. */
const time: Field<number> = { size: () => 8, write: (value, writer) => writer.f64(value), read: (reader) => reader.f64() };
const batches = list(structure<ExecutedBatch>({ slot: index, time, commands: blob, results: blob }), 24);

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
  /** Log time, in ms since the Unix epoch. */
  readonly time: number;
  /** The batch's commands, encoded as in the payload of its log entry. */
  readonly commands: Uint8Array;
  /** The results, encoded as they are sent to the callers. */
  readonly results: Uint8Array;
}
