import type { BatchCodec, Codec } from './codec.js';
import type { Outcome } from './log/batch.js';
import { simpleCopy } from './values/deep-copy.js';
import { exactOutcome, isPreservedByCodec } from './values/lossless-results.js';

/**
 * Captures each result of a batch as it is right after its command has run. A result may be part of the state, which the next command can
 * mutate, so an object is copied if it is flat, and otherwise encoded immediately. All other results are encoded together, which is faster.
 */
export class CapturedResults {
  readonly #encoded: (Uint8Array | undefined)[] = [];
  readonly #copies: (object | undefined)[] = [];
  /** Lossless outcomes of the results that the codec would alter, by command index. */
  #exact: Map<number, Outcome> | undefined;

  constructor(
    private readonly codec: Codec<unknown>,
    private readonly batch: BatchCodec<unknown>,
    private readonly values: unknown[],
    /** Names a command whose result is not plain data. If absent, results are encoded by the codec only, even if that alters them. */
    private readonly nameOf?: (command: number) => string,
    private readonly onlyExact = false,
  ) {}

  /** Captures a command's result. `mayChange` is true if a later command may mutate its contents. */
  take(command: number, result: unknown, mayChange: boolean): void {
    this.values[command] = result;
    // Fast path: most results are numbers.
    if (typeof result === 'number' && result !== 0) return;
    const { nameOf } = this;
    if (nameOf !== undefined && !isPreservedByCodec(this.codec, result)) {
      this.#exact ??= new Map();
      this.#exact.set(
        command,
        exactOutcome(result, () => nameOf(command), 'The command was executed', this.onlyExact),
      );
      return;
    }
    if (!mayChange || typeof result !== 'object' || result === null) return;
    const copy = this.batch.takesCopies ? simpleCopy(result) : undefined;
    if (copy === undefined) this.#encoded[command] = this.codec.encode(result);
    else this.#copies[command] = copy;
  }

  /** True if the codec preserves all results, so that they can be encoded together. Otherwise each has its own outcome. */
  get areTogether(): boolean {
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

  /** The results as they are at present, including later mutations. Undefined if they cannot have changed. */
  get now(): CapturedResults | undefined {
    return this.#encoded.length + this.#copies.length === 0 ? undefined : new CapturedResults(this.codec, this.batch, this.values);
  }
}
