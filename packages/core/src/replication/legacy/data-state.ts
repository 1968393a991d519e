import { digestBytes, extendDigest } from '../../encoding/digest.js';
import { msgpack } from '../codec.js';
import { decodeData, encodeData } from '../values/data-chunks.js';
import { type CopyResult, deepCopy, droppedValueMessage, NotPlainError, type SharingPolicy } from '../values/deep-copy.js';
import { isOrdinary, treeOf } from '../values/lossless-encoding.js';
import type { WarnOnce } from '../values/managed-state.js';
import { pathTo } from '../values/property-paths.js';
import type { LegacyState } from './legacy-state.js';
import { QueryRunner } from './query-runner.js';
import type { ReadonlyProxy } from './readonly-proxy.js';

/**
 * Max size, as measured by `deepCopy`, of a state that is normalized after every slot. A larger state is normalized rarely enough that the
 * average cost is no higher, or by `settleHere`.
 */
const MAX_SMALL_STATE_SIZE = 100;

/** Max encoded size in bytes of a state for which digests are computed. */
const MAX_DIGESTED_BYTES = 65_536;

/** The size assumed for a value that is nested too deeply to be measured. */
const UNMEASURABLE_STATE_SIZE = 1_000_000;

/** The encoding from which digests are computed. It gives the same bytes in versions that preserve only the MessagePack form. */
const codec = msgpack<unknown>();

/** The legacy state (formats 1 to 7) for a single plain data value. */
export class DataState<State> implements LegacyState<State> {
  #value: State;
  /** True if the state was normalized after the last slot. Any unsupported value must then have been stored since. */
  #isSmall: boolean;
  /** The slot at which the next normalization of a large state is due. */
  #due = 0;
  #isSettledElsewhere = false;
  #hasDigest = true;
  readonly #queryRunner: QueryRunner;

  constructor(
    initial: State,
    sharingPolicy: SharingPolicy,
    private readonly toOperator: WarnOnce,
  ) {
    const { copy, size } = deepCopy(initial, sharingPolicy);
    this.#value = copy;
    this.#isSmall = size <= MAX_SMALL_STATE_SIZE;
    this.#queryRunner = new QueryRunner(toOperator);
  }

  get value(): State {
    return this.#value;
  }

  track(): void {}

  get lost(): NotPlainError | undefined {
    return this.#isSmall ? copiedIfPossible(this.#value).lost : undefined;
  }

  get isSmall(): boolean {
    return this.#isSmall;
  }

  settle(slot: number): NotPlainError | undefined {
    const wasSmall = this.#isSmall;
    if (!wasSmall && (this.#isSettledElsewhere || slot < this.#due)) return undefined;
    const { size, lost } = this.#settle();
    this.#due = slot + 1 + Math.floor(size / MAX_SMALL_STATE_SIZE);
    if (wasSmall) return lost;
    if (lost !== undefined) this.tell(lost);
    return undefined;
  }

  settleHere(): void {
    this.#isSettledElsewhere = true;
    const { lost } = this.#settle();
    if (lost !== undefined) this.tell(lost);
  }

  settleElsewhere(): void {
    this.#isSettledElsewhere = false;
  }

  #settle(): { readonly size: number; readonly lost: NotPlainError | undefined } {
    const { copy, lost, instance, size: before } = copiedIfPossible(this.#value);
    if (instance !== undefined) this.#tellOf(instance);
    this.#value = copy;
    // Measure the size that a reader of a snapshot would see.
    const size = lost === undefined && instance === undefined ? before : copiedIfPossible(copy).size;
    this.#isSmall = size <= MAX_SMALL_STATE_SIZE;
    return { size, lost };
  }

  tell(lost: NotPlainError): void {
    this.toOperator('lost', droppedValueMessage(lost));
  }

  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer {
    const value = this.#value;
    const shown = (view: ReadonlyProxy): State => view.of(value);
    return this.#queryRunner.ask(query, name, { shown, copy: () => deepCopy(value).copy });
  }

  pieces(): Iterable<Uint8Array> {
    return encodeData(this.#value);
  }

  restore([every, exact]: Iterable<Uint8Array>): void {
    this.#value = decodeData(exact === undefined ? [every as Uint8Array] : [every as Uint8Array, exact]) as State;
    this.#due = 0;
    this.#isSmall = copiedIfPossible(this.#value).size <= MAX_SMALL_STATE_SIZE;
  }

  copy(): State {
    return deepCopy(this.#value).copy;
  }

  digest(): string | undefined {
    if (!this.#hasDigest) return undefined;
    const bytes = this.#bytes();
    this.#hasDigest = bytes !== undefined && bytes.length <= MAX_DIGESTED_BYTES;
    return this.#hasDigest ? extendDigest(0, digestBytes(bytes as Uint8Array)).toString(16) : undefined;
  }

  /**
   * Encodes the value as a snapshot of any version would restore it. For example, such a round trip replaces a lone surrogate left by
   * `slice`.
   */
  #bytes(): Uint8Array | undefined {
    if (isOrdinary(this.#value)) return codec.encode(this.#value);
    const { root, expanded } = treeOf(this.#value);
    if (expanded > MAX_DIGESTED_BYTES) return undefined;
    try {
      return codec.encode(codec.decode(codec.encode(this.#value)));
    } catch {
      // Other versions cannot store this value at all.
      return codec.encode(root);
    }
  }

  #tellOf(instance: object): void {
    const { name } = instance.constructor;
    const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(instance)).filter((method) => method !== 'constructor');
    if (methods.length === 0) return;
    this.toOperator(
      name,
      `a command has put an instance of ${name} into the value, at value${pathTo(this.#value, instance) ?? ''}. It is kept as plain data, without ${methods.slice(0, 3).join(', ')}, as it would be after a restart. Turn its methods into functions that take the data`,
    );
  }
}

/** Like `deepCopy`, but returns the value itself if it is nested too deeply. */
const copiedIfPossible = <Value>(value: Value): CopyResult<Value> => {
  try {
    return deepCopy(value);
  } catch (error) {
    if (!(error instanceof NotPlainError)) throw error;
    return { copy: value, size: UNMEASURABLE_STATE_SIZE, lost: error, instance: undefined };
  }
};
