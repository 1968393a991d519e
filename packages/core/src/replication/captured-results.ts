import type { BatchCodec, Codec } from './codec.js';
import { type Outcome, WITHHELD } from './log/batch-encoding.js';
import { exactOutcome, isPreservedByCodec, type ResultRules } from './values/lossless-results.js';
import { simpleCopy } from './values/plain-data.js';
import { OVERSIZED } from './values/result-limit.js';

/**
 * Captures each result of a batch as it is right after its command has run. A result may be part of the state, which the next command can
 * mutate, so an object is copied if it is flat, and otherwise encoded immediately. All other results are encoded together, which is faster.
 */
export class CapturedResults {
  readonly #encoded: (Uint8Array | undefined)[] = [];
  readonly #copies: (object | undefined)[] = [];
  /** The outcomes, by command index, of results that would not survive a round trip through the codec, and so are encoded losslessly. */
  #exact: Map<number, Outcome> | undefined;

  constructor(
    private readonly codec: Codec<unknown>,
    private readonly batch: BatchCodec<unknown>,
    private readonly values: unknown[],
    /**
     * Returns a command's name, for the error message if its result is not plain data. Without this function, results get no lossless
     * encoding, even if the codec alters them.
     */
    private readonly nameOf?: (command: number) => string,
    private readonly rules: ResultRules = 'custom',
  ) {}

  /** Captures a command's result. `mayChange` is true if a later command may mutate its contents. */
  capture(command: number, result: unknown, mayChange: boolean): void {
    this.values[command] = result;
    // Fast path: most results are numbers.
    if (typeof result === 'number' && result !== 0) return;
    if (result === OVERSIZED) return this.setOutcome(command, WITHHELD);
    const { nameOf } = this;
    if (nameOf !== undefined && !isPreservedByCodec(this.codec, result, this.rules)) {
      this.setOutcome(
        command,
        exactOutcome(result, () => nameOf(command), 'The command was executed', this.rules),
      );
      return;
    }
    if (!mayChange || typeof result !== 'object' || result === null) return;
    const copy = this.batch.takesCopies ? simpleCopy(result) : undefined;
    if (copy === undefined) this.#encoded[command] = this.codec.encode(result);
    else this.#copies[command] = copy;
  }

  setOutcome(command: number, outcome: Outcome): void {
    (this.#exact ??= new Map()).set(command, outcome);
  }

  /**
   * True if the codec preserves every result of the batch, so that all can be encoded as one value. Otherwise they are encoded one by one.
   */
  get canEncodeTogether(): boolean {
    return this.#exact === undefined;
  }

  /** Returns the outcome of one command. Throws if its result cannot be encoded. */
  outcome(command: number): Outcome {
    return this.#exact?.get(command) ?? { ok: true, bytes: this.#encode(command) };
  }

  #encode(command: number): Uint8Array {
    return this.#encoded[command] ?? this.codec.encode(this.#value(command));
  }

  #value(command: number): unknown {
    return this.#copies[command] ?? this.values[command];
  }

  /** Encodes all results as one value. Throws if any of them cannot be encoded. */
  encodeAll(): Uint8Array {
    if (this.#encoded.length > 0) return this.batch.join(this.values.map((_, i) => this.#encode(i)));
    return this.batch.encodeAll(this.#copies.length === 0 ? this.values : this.values.map((_, i) => this.#value(i)));
  }

  /**
   * The batch's results as they are now, after later commands may have mutated them. Before log format 7, replicas compared this form to
   * detect divergence. Undefined if no result can have changed.
   */
  get now(): CapturedResults | undefined {
    return this.#encoded.length + this.#copies.length === 0 ? undefined : new CapturedResults(this.codec, this.batch, this.values);
  }
}
