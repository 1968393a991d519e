import { RefusedError } from '../../errors.js';
import type { CapturedResults } from '../captured-results.js';
import { encodeOutcomes, type Outcome, WITHHELD } from '../log/batch-encoding.js';
import { outcomeWithin } from '../values/lossless-results.js';
import { type IdempotencyTable, KEY_RECORD_BYTES, sizeOfKeyRecord } from './idempotency-table.js';
import type { CommandKey, CommandRecord } from './keyed-commands.js';
import { KEY_REUSED, KEYS_FULL, repeatedOutcome } from './keyed-outcomes.js';

/** The records of the keys that earlier batches have used. */
export type KeyRecords = Readonly<Pick<IdempotencyTable<CommandRecord>, 'bytes' | 'get'>>;

/** The part of an attempt to execute a batch that its keys affect. */
interface Attempt {
  readonly results: CapturedResults;
  readonly resultBytes: number;
  readonly errors: (readonly [command: number, error: Uint8Array])[];
  /** The outcome of a command whose error travels separately. */
  readonly threw: Outcome;
}

/** Applies the idempotency keys of one attempt to execute a batch. It leaves the table unchanged. */
export class KeyedBatch {
  readonly #added = new Map<string, CommandRecord>();
  #addedBytes = 0;

  constructor(
    private readonly keys: readonly (CommandKey | undefined)[],
    private readonly table: KeyRecords,
    private readonly attempt: Attempt,
  ) {}

  /** Gives a command the outcome that its key dictates, if any. Returns true in that case: the command must not run. */
  answer(command: number): boolean {
    const key = this.keys[command];
    if (key === undefined) return false;
    const { results, errors, threw } = this.attempt;
    const record = this.#added.get(key.id) ?? this.table.get(key);
    if (record === undefined) {
      if (this.table.bytes + this.#addedBytes + KEY_RECORD_BYTES <= key.maxBytes) return false;
      results.setOutcome(command, KEYS_FULL);
    } else if (record.argsDigest !== key.argsDigest) results.setOutcome(command, KEY_REUSED);
    else if (!record.threw) results.setOutcome(command, repeatedOutcome(record.outcome));
    else {
      results.setOutcome(command, threw);
      errors.push([command, record.outcome]);
    }
    return true;
  }

  /** Throws if the command's result cannot be encoded. */
  recordResult(command: number, time: number): void {
    const key = this.keys[command];
    const { results, resultBytes } = this.attempt;
    if (key !== undefined) this.#add(key, time, encodeOutcomes([outcomeWithin(resultBytes, results.outcome(command)) ?? WITHHELD]), false);
  }

  /** A transient refusal leaves the key unused, so that a repetition runs the command again. */
  recordError(command: number, time: number, cause: unknown, error: Uint8Array): void {
    const key = this.keys[command];
    const isTransient = cause instanceof RefusedError && (cause.code === 'UNAVAILABLE' || cause.code === 'OVERLOADED');
    if (key !== undefined && !isTransient) this.#add(key, time, error, true);
  }

  /** The records to add to the table if the attempt commits. */
  get added(): readonly CommandRecord[] {
    return [...this.#added.values()];
  }

  #add({ id, argsDigest, retentionMs }: CommandKey, time: number, outcome: Uint8Array, threw: boolean): void {
    // Copy the bytes, which may be a view of a larger buffer.
    const record = { id, argsDigest, expiresAt: time + retentionMs, outcome: new Uint8Array(outcome), threw };
    this.#added.set(id, record);
    this.#addedBytes += sizeOfKeyRecord(record);
  }
}
