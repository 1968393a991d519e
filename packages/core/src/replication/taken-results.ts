import type { Outcome } from './batch.js';
import type { BatchCodec, Codec } from './codec.js';
import { simpleCopy } from './copied-data.js';
import { exactOutcome, isToldByCodec } from './exact-answers.js';

/**
 * The results of a batch, each as it is when its command has run: what a command returns may be a part of the state, which the next one changes. So an
 * object is copied if it is a simple one, or encoded at once. All others are encoded together, which is faster.
 */
export class TakenResults {
  readonly #encoded: (Uint8Array | undefined)[] = [];
  readonly #copies: (object | undefined)[] = [];
  /** Those that the codec would change. */
  #exact: Map<number, Outcome> | undefined;

  constructor(
    private readonly codec: Codec<unknown>,
    private readonly batch: BatchCodec<unknown>,
    private readonly values: unknown[],
    /** Names a command whose result is no data. Without it, results are what the codec makes of them. */
    private readonly nameOf?: (command: number) => string,
    private readonly onlyExact = false,
  ) {}

  /** `mayChange`: whether a later command may change what the result contains. */
  take(command: number, result: unknown, mayChange: boolean): void {
    this.values[command] = result;
    // Most are one, and it is told soon.
    if (typeof result === 'number' && result !== 0) return;
    const { nameOf } = this;
    if (nameOf !== undefined && !isToldByCodec(this.codec, result)) {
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

  /** Whether the codec tells all of them as they are: otherwise each has an outcome of its own. */
  get areTogether(): boolean {
    return this.#exact === undefined;
  }

  /** Throws if it cannot be encoded. */
  outcome(command: number): Outcome {
    return this.#exact?.get(command) ?? { ok: true, bytes: this.#encode(command) };
  }

  #encode(command: number): Uint8Array {
    return this.#encoded[command] ?? this.codec.encode(this.#value(command));
  }

  #value(command: number): unknown {
    return this.#copies[command] ?? this.values[command];
  }

  /** All as one. Throws if one of them cannot be encoded. */
  encodeAll(): Uint8Array {
    if (this.#encoded.length > 0) return this.batch.join(this.values.map((_, i) => this.#encode(i)));
    return this.batch.encodeAll(this.#copies.length === 0 ? this.values : this.values.map((_, i) => this.#value(i)));
  }

  /** As they are now; undefined if they cannot have changed. */
  get now(): TakenResults | undefined {
    return this.#encoded.length + this.#copies.length === 0 ? undefined : new TakenResults(this.codec, this.batch, this.values);
  }
}
