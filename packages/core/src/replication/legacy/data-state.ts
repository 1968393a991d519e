import { digestBytes, extendDigest } from '../../encoding/digest.js';
import { msgpack } from '../codec.js';
import { decodeData, encodeData } from '../values/compatible-data-encoding.js';
import type { LegacyState } from '../values/legacy-state.js';
import { withLegacyTypes } from '../values/legacy-types.js';
import { isOrdinary, treeOf } from '../values/lossless-encoding.js';
import type { WarnOnce } from '../values/managed-state.js';
import { NotPlainError } from '../values/plain-data.js';
import { pathTo } from '../values/property-paths.js';
import { type CopyResult, deepCopy, droppedValueMessage, type SharingPolicy } from './deep-copy.js';
import { QueryRunner } from './query-runner.js';
import type { ReadonlyProxy } from './readonly-proxy.js';

/**
 * Max size, as measured by `deepCopy`, of a state that is normalized (replaced by what a snapshot would restore) after every slot. A larger
 * state is normalized rarely enough that the average cost is no higher, or by `normalizeNow`.
 */
const MAX_SMALL_STATE_SIZE = 100;

/** Max encoded size in bytes of a state for which digests are computed. */
const MAX_DIGESTED_BYTES = 65_536;

/** The size, in the units of `deepCopy`, that is assumed for a state nested too deeply to be copied. Such a state counts as large. */
const UNMEASURABLE_STATE_SIZE = 1_000_000;

/**
 * The codec from whose output state digests are computed. It is plain MessagePack, so that digests match those of older releases, which
 * preserve only that form.
 */
const codec = msgpack<unknown>();

/** Holds a replicated value that is a single piece of plain data, as opposed to `entries()`, under the rules of log formats 1 to 7. */
export class DataState<State> implements LegacyState<State> {
  #value: State;
  /**
   * True if the state is small enough to be normalized (copied as by a snapshot) after every slot. Any value found that snapshots cannot
   * preserve must then come from the current slot.
   */
  #isSmall: boolean;
  /** The slot at which a large state is next normalized, that is, replaced by what a snapshot of it would restore. */
  #dueSlot = 0;
  #isNormalizedExternally = false;
  #hasDigest = true;
  readonly #queryRunner: QueryRunner;

  constructor(
    initial: State,
    sharingPolicy: SharingPolicy,
    private readonly warnOnce: WarnOnce,
  ) {
    const { copy, size } = deepCopy(initial, sharingPolicy);
    this.#value = copy;
    this.#isSmall = size <= MAX_SMALL_STATE_SIZE;
    this.#queryRunner = new QueryRunner(warnOnce);
  }

  get value(): State {
    return this.#value;
  }

  track(): void {}

  get lost(): NotPlainError | undefined {
    return this.#isSmall ? tryDeepCopy(this.#value).lost : undefined;
  }

  get isSmall(): boolean {
    return this.#isSmall;
  }

  settle(slot: number): NotPlainError | undefined {
    const wasSmall = this.#isSmall;
    if (!wasSmall && (this.#isNormalizedExternally || slot < this.#dueSlot)) return undefined;
    const { size, lost } = this.#normalize();
    this.#dueSlot = slot + 1 + Math.floor(size / MAX_SMALL_STATE_SIZE);
    if (wasSmall) return lost;
    if (lost !== undefined) this.warnLost(lost);
    return undefined;
  }

  normalizeNow(): void {
    this.#isNormalizedExternally = true;
    const { lost } = this.#normalize();
    if (lost !== undefined) this.warnLost(lost);
  }

  resumeNormalizing(): void {
    this.#isNormalizedExternally = false;
  }

  #normalize(): { readonly size: number; readonly lost: NotPlainError | undefined } {
    const { copy, lost, instance, size: before } = tryDeepCopy(this.#value);
    if (instance !== undefined) this.#warnOfInstance(instance);
    this.#value = copy;
    // If copying dropped or converted parts of the state, measure the copy instead, so that this replica gets the same size as one that was
    // restored from a snapshot.
    const size = lost === undefined && instance === undefined ? before : tryDeepCopy(copy).size;
    this.#isSmall = size <= MAX_SMALL_STATE_SIZE;
    return { size, lost };
  }

  warnLost(lost: NotPlainError): void {
    this.warnOnce('lost', droppedValueMessage(lost));
  }

  runQuery<Answer>(query: (state: State) => Answer, name: () => string): Answer {
    const value = this.#value;
    const shown = (view: ReadonlyProxy): State => view.of(value);
    return this.#queryRunner.run(query, name, { readonlyView: shown, copy: () => deepCopy(value).copy });
  }

  snapshot(): Iterable<Uint8Array> {
    return withLegacyTypes(() => encodeData(this.#value));
  }

  restore([portable, exact]: Iterable<Uint8Array>): void {
    this.#value = decodeData(exact === undefined ? [portable as Uint8Array] : [portable as Uint8Array, exact]) as State;
    this.#dueSlot = 0;
    this.#isSmall = tryDeepCopy(this.#value).size <= MAX_SMALL_STATE_SIZE;
  }

  copy(): State {
    return deepCopy(this.#value).copy;
  }

  digest(): string | undefined {
    if (!this.#hasDigest) return undefined;
    const bytes = withLegacyTypes(() => this.#encodeForDigest());
    this.#hasDigest = bytes !== undefined && bytes.length <= MAX_DIGESTED_BYTES;
    return this.#hasDigest ? extendDigest(0, digestBytes(bytes as Uint8Array)).toString(16) : undefined;
  }

  /**
   * Encodes the value for its digest, in the form that restoring a snapshot would give in any release, so that restored replicas get the
   * same digest. For example, that round trip replaces a lone surrogate left by `slice`.
   */
  #encodeForDigest(): Uint8Array | undefined {
    if (isOrdinary(this.#value)) return codec.encode(this.#value);
    const { root, expanded } = treeOf(this.#value);
    if (expanded > MAX_DIGESTED_BYTES) return undefined;
    try {
      return codec.encode(codec.decode(codec.encode(this.#value)));
    } catch {
      // MessagePack cannot round-trip the state, so older releases cannot store it and have no digest to match. Digest its lossless
      // encoding instead.
      return codec.encode(root);
    }
  }

  #warnOfInstance(instance: object): void {
    const { name } = instance.constructor;
    const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(instance)).filter((method) => method !== 'constructor');
    if (methods.length === 0) return;
    this.warnOnce(
      name,
      `a command has put an instance of ${name} into the value, at value${pathTo(this.#value, instance) ?? ''}. It is kept as plain data, without ${methods.slice(0, 3).join(', ')}, as it would be after a restart. Turn its methods into functions that take the data`,
    );
  }
}

/** Like `deepCopy`, but returns the value itself if it is nested too deeply. */
const tryDeepCopy = <Value>(value: Value): CopyResult<Value> => {
  try {
    return deepCopy(value);
  } catch (error) {
    if (!(error instanceof NotPlainError)) throw error;
    return { copy: value, size: UNMEASURABLE_STATE_SIZE, lost: error, instance: undefined };
  }
};
