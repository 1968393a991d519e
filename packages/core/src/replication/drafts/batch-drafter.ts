import { RefusedError } from '../../errors.js';
import { type CommandFailure, describeCommandPosition } from '../apply-errors.js';
import { BatchAttempt, NO_REFUSALS, THREW } from '../batch-attempt.js';
import { UNDECODABLE_RESULTS } from '../batch-results.js';
import type { ExecutorParts } from '../executor.js';
import type { KeyRecords } from '../idempotency/keyed-batch.js';
import { withThrownErrors } from '../log/batch-encoding.js';
import type { LogPosition } from '../state-machine.js';
import { encodeThrown } from '../thrown-errors.js';
import type { DraftTransaction, ManagedState } from '../values/managed-state.js';
import type { BatchEffects } from './draft-encoding.js';

/** Max size in bytes of the writes of one command. A migration has no limit. */
export const MAX_WRITE_BYTES = 64 * 1024 * 1024;

/** The effects of a batch, and the commands whose result is their error. */
export interface DraftedEffects extends BatchEffects {
  readonly threw: readonly CommandFailure[];
}

/** Observes the commands of a batch that may have ended a process. */
export interface CommandMonitor {
  /** The commands that must not run, with the errors for their callers. */
  readonly refused: ReadonlyMap<number, Error>;
  beforeCommand(command: number): void;
}

const NO_EFFECTS: DraftedEffects = { results: UNDECODABLE_RESULTS, writes: [], records: [], threw: [] };

const tooLargeError = (): RefusedError =>
  new RefusedError(
    'TOO_LARGE',
    `its writes exceed the limit of ${MAX_WRITE_BYTES} bytes. Split the work into several commands, or do it in the "migrate" of a new version`,
  );

const crowdedError = (): RefusedError =>
  new RefusedError('OVERLOADED', `the earlier commands of its batch have written more than ${MAX_WRITE_BYTES} bytes. Try again`);

/** Runs the commands of one batch in a tentative state, and records their effects. It may take several attempts, each in a fresh state. */
export class BatchDrafter {
  /** Known after the first attempt. */
  commandCount = 0;
  /** The commands that are left out of each attempt, with their errors. */
  readonly #failures = new Map<number, unknown>();
  #refusals = NO_REFUSALS;
  #encodesEach = false;
  /** True once the writes of the whole batch have exceeded the limit, which applies to each command. */
  #recordsEach = false;

  constructor(
    private readonly parts: ExecutorParts,
    private readonly payload: Uint8Array,
    private readonly at: LogPosition,
    /** True if a failure that may be local to this replica is the command's result, because no other replica is left to try. */
    private readonly isLastResort: boolean,
    private readonly monitor?: CommandMonitor,
  ) {
    for (const [command, error] of monitor?.refused ?? []) this.#exclude(command, error);
  }

  /**
   * Makes one attempt. After `retry` and `declined`, the transaction holds writes that no draft has, and must be rolled back. `declined`
   * means that another replica should run the batch.
   */
  attempt(
    managed: ManagedState<unknown>,
    transaction: DraftTransaction,
    keys: KeyRecords | undefined,
  ): DraftedEffects | 'retry' | 'declined' {
    const { parts, at } = this;
    // A codec may return views, which a command may change. The entry must keep the bytes that its draft refers to.
    const attempt = BatchAttempt.of(parts, new Uint8Array(this.payload), this.#refusals, this.#encodesEach, managed, keys);
    if (attempt === undefined) return this.isLastResort ? NO_EFFECTS : 'declined';
    this.commandCount = attempt.size;
    attempt.beforeCommand = this.monitor?.beforeCommand;
    const writes = this.#recordsEach ? this.#runEach(attempt, transaction) : this.#runAll(attempt, transaction);
    if (writes === undefined) return 'retry';
    if (attempt.undecided.length > 0 && !this.isLastResort) return 'declined';
    const encoded = attempt.encodeResults();
    if (!(encoded instanceof Uint8Array)) {
      // Encode each result before the next command runs, so that only its own command fails.
      if (this.#encodesEach) this.#exclude(encoded.command, encoded.cause);
      this.#encodesEach = true;
      return 'retry';
    }
    // These errors say nothing about a later attempt, so no idempotency key keeps them.
    const unkeyed = [...attempt.undecided, ...Array.from(this.#failures, ([command, cause]) => ({ command, cause }))];
    for (const { command, cause } of unkeyed)
      attempt.errors.push([command, encodeThrown(describeCommandPosition(at.index, command), cause)]);
    const results = attempt.errors.length === 0 ? encoded : withThrownErrors(encoded, attempt.errors, parts.resultBytes);
    return {
      results,
      writes,
      records: attempt.keys?.added ?? [],
      threw: unkeyed.length === 0 ? attempt.threw : [...attempt.threw, ...unkeyed],
    };
  }

  #runAll(attempt: BatchAttempt, transaction: DraftTransaction): readonly Uint8Array[] | undefined {
    const bytes = transaction.record(() => void attempt.applyAll(this.at, transaction), MAX_WRITE_BYTES);
    if (bytes !== undefined) return bytes.length === 0 ? [] : [bytes];
    if (attempt.size === 1) this.#exclude(0, tooLargeError());
    else this.#recordsEach = true;
    return undefined;
  }

  #runEach(attempt: BatchAttempt, transaction: DraftTransaction): readonly Uint8Array[] | undefined {
    const writes: Uint8Array[] = [];
    for (let command = 0, totalBytes = 0; command < attempt.size; command++) {
      const bytes = transaction.record(() => void attempt.applyAll(this.at, transaction, command, command + 1), MAX_WRITE_BYTES);
      if (bytes === undefined) return void this.#exclude(command, tooLargeError());
      if (bytes.length === 0) continue;
      if (totalBytes > MAX_WRITE_BYTES) {
        for (let later = command; later < attempt.size; later++) if (!this.#failures.has(later)) this.#exclude(later, crowdedError());
        return undefined;
      }
      writes.push(bytes);
      totalBytes += bytes.length;
    }
    return writes;
  }

  #exclude(command: number, cause: unknown): void {
    this.#failures.set(command, cause);
    this.#refusals = new Map(this.#refusals).set(command, THREW);
  }
}
