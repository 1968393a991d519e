import type { LogRecord, Recovered } from '../../storage/storage.js';
import { formatBytes, same } from '../bytes.js';
import { check } from '../check.js';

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
export class Model {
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
  checkpoint(role: string, covers: number, pieces: readonly Uint8Array[]): () => void {
    const made: RequestedCheckpoint = { covers, pieces, acknowledged: false };
    this.#checkpoints.set(role, [...this.#made(role), made]);
    return () => {
      made.acknowledged = true;
    };
  }

  get acknowledged(): AcknowledgedWrites {
    const checkpoints = [...this.#checkpoints].map(
      ([role, made]) => [role, made.findLastIndex(({ acknowledged }) => acknowledged)] as const,
    );
    return { records: this.#acknowledged, checkpoints: new Map(checkpoints), generation: this.#generation };
  }

  /**
   * Throws unless the recovered data is valid for a storage that had acknowledged `least`. Returns a model with exactly the recovered data.
   */
  check({ generation, position, roles }: Recovered, least = this.acknowledged): Model {
    const found = new Model();
    check(
      least.generation === undefined || generation === least.generation,
      `a storage must keep its first generation: it was ${least.generation}, and is ${generation}`,
    );
    found.#generation = generation;
    check(position >= least.records, `a record that was acknowledged is lost: ${least.records} were, and the position is ${position}`);
    check(
      position <= this.#appended.length,
      `only appended records may be recovered: ${this.#appended.length} were appended, but the position is ${position}`,
    );
    found.#appended = this.#appended.slice(0, position);
    found.#acknowledged = position;
    for (const role of new Set([...this.#appended.map(({ role }) => role), ...this.#checkpoints.keys(), ...roles.keys()])) {
      const { checkpoint, records = [] } = roles.get(role) ?? {};
      const used = this.#used(role, checkpoint && [...checkpoint], least.checkpoints.get(role) ?? -1);
      if (used) found.#checkpoints.set(role, [{ ...used, acknowledged: true }]);
      this.#checkRecords(role, used?.covers ?? 0, position, [...records]);
    }
    return found;
  }

  #made(role: string): readonly RequestedCheckpoint[] {
    return this.#checkpoints.get(role) ?? [];
  }

  /** Identifies the recovered checkpoint. `least` is the index of the oldest acceptable one. */
  #used(role: string, pieces: readonly Uint8Array[] | undefined, least: number): RequestedCheckpoint | undefined {
    const made = this.#made(role);
    if (pieces === undefined) {
      check(least < 0, `a checkpoint of ${role} that was acknowledged is lost`);
      return undefined;
    }
    const at = made.findLastIndex((one) => one.pieces.length === pieces.length && one.pieces.every((piece, i) => same(piece, pieces[i]!)));
    const what = (): string => pieces.slice(0, 3).map(formatBytes).join(', ');
    check(
      at >= 0,
      () => `a checkpoint must be recovered whole, in the chunks in which it was written, but the checkpoint of ${role} differs: ${what()}`,
    );
    check(at >= least, `the newest acknowledged checkpoint must be recovered: for ${role} it is no. ${least}, but no. ${at} was recovered`);
    return made[at];
  }

  #checkRecords(role: string, covers: number, position: number, records: readonly Uint8Array[]): void {
    const expected = this.#appended.flatMap((record, at) => (record.role === role && at >= covers && at < position ? [record.bytes] : []));
    const wrong = expected.findIndex((bytes, i) => records[i] === undefined || !same(bytes, records[i]));
    const where = `the records of ${role} from position ${covers} to ${position} must be recovered in append order`;
    check(
      wrong < 0,
      () =>
        `${where}: no. ${wrong} of ${expected.length} was ${formatBytes(expected[wrong]!)}, and is ${records[wrong] ? formatBytes(records[wrong]) : 'missing'}`,
    );
    check(records.length === expected.length, `${where}: there are ${expected.length}, and ${records.length} are found`);
  }
}
