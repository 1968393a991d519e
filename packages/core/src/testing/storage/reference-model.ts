import type { LogRecord, Recovered } from '../../storage/storage.js';
import { check } from '../assertions.js';
import { formatBytes, sameBytes } from '../test-bytes.js';

/** A checkpoint that was requested from the storage. */
interface RequestedCheckpoint {
  readonly covers: number;
  readonly pieces: readonly Uint8Array[];
  acknowledged: boolean;
}

/** The writes that a storage had acknowledged at a given moment. */
export interface AcknowledgedWrites {
  /** Number of acknowledged records, counted from the start of the log. */
  readonly records: number;
  /** Index of the newest acknowledged checkpoint, by role. */
  readonly checkpoints: ReadonlyMap<string, number>;
  readonly generation: string | undefined;
}

/** Reference model of a storage. Records every write and acknowledgement, so that it can check whether recovered data is valid. */
export class ReferenceModel {
  #appended: LogRecord[] = [];
  #acknowledged = 0;
  readonly #checkpoints = new Map<string, RequestedCheckpoint[]>();
  #generation: string | undefined;

  /** The position after the last acknowledged record. */
  get position(): number {
    return this.#acknowledged;
  }

  /** Records that a batch was passed to the storage. Returns a function that marks the batch as acknowledged. */
  append(records: readonly LogRecord[]): () => void {
    this.#appended.push(...records);
    const end = this.#appended.length;
    return () => {
      this.#acknowledged = end;
    };
  }

  /** Records that a checkpoint was passed to the storage. Returns a function that marks the checkpoint as acknowledged. */
  checkpoint(role: string, covers: number, chunks: readonly Uint8Array[]): () => void {
    const requested: RequestedCheckpoint = { covers, pieces: chunks, acknowledged: false };
    this.#checkpoints.set(role, [...this.#requestedFor(role), requested]);
    return () => {
      requested.acknowledged = true;
    };
  }

  get acknowledged(): AcknowledgedWrites {
    const checkpoints = [...this.#checkpoints].map(
      ([role, requested]) => [role, requested.findLastIndex(({ acknowledged }) => acknowledged)] as const,
    );
    return { records: this.#acknowledged, checkpoints: new Map(checkpoints), generation: this.#generation };
  }

  /**
   * Throws unless the recovered data is valid for a storage that had acknowledged `required`. Returns a model with exactly the recovered
   * data.
   */
  check({ generation, position, roles }: Recovered, required = this.acknowledged): ReferenceModel {
    const found = new ReferenceModel();
    check(
      required.generation === undefined || generation === required.generation,
      `a storage must keep its first generation: it was ${required.generation}, and is ${generation}`,
    );
    found.#generation = generation;
    check(
      position >= required.records,
      `a record that was acknowledged is lost: ${required.records} were, and the position is ${position}`,
    );
    check(
      position <= this.#appended.length,
      `only appended records may be recovered: ${this.#appended.length} were appended, but the position is ${position}`,
    );
    found.#appended = this.#appended.slice(0, position);
    found.#acknowledged = position;
    for (const role of new Set([...this.#appended.map(({ role }) => role), ...this.#checkpoints.keys(), ...roles.keys()])) {
      const { checkpoint, records = [] } = roles.get(role) ?? {};
      const matched = this.#matchCheckpoint(role, checkpoint && [...checkpoint], required.checkpoints.get(role) ?? -1);
      if (matched) found.#checkpoints.set(role, [{ ...matched, acknowledged: true }]);
      this.#checkRecords(role, matched?.covers ?? 0, position, [...records]);
    }
    return found;
  }

  #requestedFor(role: string): readonly RequestedCheckpoint[] {
    return this.#checkpoints.get(role) ?? [];
  }

  /**
   * Finds the requested checkpoint that matches the recovered `chunks`, and throws if none is acceptable. `minIndex` is the index of the
   * oldest acceptable one.
   */
  #matchCheckpoint(role: string, chunks: readonly Uint8Array[] | undefined, minIndex: number): RequestedCheckpoint | undefined {
    const requested = this.#requestedFor(role);
    if (chunks === undefined) {
      check(minIndex < 0, `a checkpoint of ${role} that was acknowledged is lost`);
      return undefined;
    }
    const at = requested.findLastIndex(
      (one) => one.pieces.length === chunks.length && one.pieces.every((chunk, i) => sameBytes(chunk, chunks[i]!)),
    );
    const what = (): string => chunks.slice(0, 3).map(formatBytes).join(', ');
    check(
      at >= 0,
      () => `a checkpoint must be recovered whole, in the chunks in which it was written, but the checkpoint of ${role} differs: ${what()}`,
    );
    check(
      at >= minIndex,
      `the newest acknowledged checkpoint must be recovered: for ${role} it is no. ${minIndex}, but no. ${at} was recovered`,
    );
    return requested[at];
  }

  #checkRecords(role: string, covers: number, position: number, records: readonly Uint8Array[]): void {
    const expected = this.#appended.flatMap((record, at) => (record.role === role && at >= covers && at < position ? [record.bytes] : []));
    const mismatch = expected.findIndex((bytes, i) => records[i] === undefined || !sameBytes(bytes, records[i]));
    const where = `the records of ${role} from position ${covers} to ${position} must be recovered in append order`;
    check(
      mismatch < 0,
      () =>
        `${where}: no. ${mismatch} of ${expected.length} was ${formatBytes(expected[mismatch]!)}, and is ${records[mismatch] ? formatBytes(records[mismatch]) : 'missing'}`,
    );
    check(records.length === expected.length, `${where}: there are ${expected.length}, and ${records.length} are found`);
  }
}
