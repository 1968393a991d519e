import { concatBytes } from '../../encoding/concat-bytes.js';
import { IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { CommandRecord } from '../idempotency/keyed-commands.js';
import { CommandEnvironment } from './command-environment.js';
import type { FieldOutline } from './field-outline.js';
import { RecordedFields } from './recorded-fields.js';
import { SnapshotReader, SnapshotWriter } from './snapshot.js';

/** The first byte of a snapshot chunk that holds metadata. No chunk of the value itself, apart from the header, starts with it. */
const METADATA_MARK = Uint8Array.of(0xc1);

export const isMetadataChunk = (chunk: Uint8Array): boolean => chunk[0] === METADATA_MARK[0];

/** The metadata as a snapshot holds it. This encoding is persisted. */
interface Stored {
  readonly secret: Uint8Array | undefined;
  readonly fieldsVersion: number;
  readonly fieldNames: readonly string[];
  readonly fieldOutline?: FieldOutline;
  readonly records: readonly CommandRecord[];
  /** The slot and the number of the last command, in a snapshot that is taken within that slot. */
  readonly position?: readonly [index: number, nth: number];
}

/** The replicated state that a value has from log format 11 on, besides its data. It outlives migrations. */
export class ValueMetadata {
  readonly environment: CommandEnvironment;

  constructor(
    /** Undefined under a protocol without log formats, which can add no fields either. */
    readonly secret: Uint8Array | undefined,
    public fields: RecordedFields,
    readonly idempotency = new IdempotencyTable<CommandRecord>(),
  ) {
    this.environment = new CommandEnvironment(secret);
  }

  /** Returns the metadata of the next version, whose migration has turned the value `before` into `after`. */
  migrated(before: unknown, after: unknown): ValueMetadata {
    return new ValueMetadata(this.secret, this.fields.migrated(before, after), this.idempotency);
  }

  /** Inserts the current metadata after the header of a value's snapshot. */
  addTo(snapshot: Iterable<Uint8Array>, isInSlot: boolean): Iterable<Uint8Array> {
    const { secret, fields, idempotency, environment } = this;
    const stored: Stored = {
      secret,
      fieldsVersion: fields.version,
      fieldNames: [...fields.names],
      ...(fields.outline && { fieldOutline: fields.outline }),
      records: idempotency.all(),
      ...(isInSlot && { position: [environment.index, environment.nth] }),
    };
    return withMetadata(snapshot, stored);
  }
}

function* withMetadata(snapshot: Iterable<Uint8Array>, stored: Stored): Generator<Uint8Array, void, undefined> {
  let isHeader = true;
  for (const chunk of snapshot) {
    yield chunk;
    if (!isHeader) continue;
    isHeader = false;
    const chunks = new SnapshotWriter(stored).chunks();
    // Skip the writer's own header.
    chunks.next();
    for (const own of chunks) yield concatBytes([METADATA_MARK, own]);
  }
}

/** Rebuilds the metadata from its chunks of a snapshot. Throws `MalformedError`. */
export class MetadataReader {
  readonly #reader = new SnapshotReader();

  add(chunk: Uint8Array): void {
    this.#reader.add(chunk.subarray(METADATA_MARK.length));
  }

  finish(): ValueMetadata {
    const { secret, fieldsVersion, fieldNames, fieldOutline, records, position = [-1, 0] } = this.#reader.finish() as Stored;
    const metadata = new ValueMetadata(secret, new RecordedFields(new Set(fieldNames), fieldsVersion, fieldOutline));
    for (const record of records) metadata.idempotency.set(record);
    [metadata.environment.index, metadata.environment.nth] = position;
    return metadata;
  }
}
