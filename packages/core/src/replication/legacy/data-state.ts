import { digestBytes, extendDigest } from '../../encoding/digest.js';
import { msgpack } from '../codec.js';
import { type Copied, copied, goneNow, NotPlainError, type Sharing } from '../copied-data.js';
import { readData, writtenData } from '../data-pieces.js';
import { isOrdinary, treeOf } from '../exact-data.js';
import type { Tell } from '../held-state.js';
import { pathTo } from '../parts.js';
import type { LegacyState } from './legacy-state.js';
import { Queries } from './queries.js';
import type { ViewToRead } from './view-to-read.js';

/** Up to this size, as `copied` tells it, a state is settled after each slot. A larger one is so seldom that it costs no more, or by `settleHere`. */
const SMALL = 100;

/** Bytes of a state, encoded, up to which a digest of it is made now and then. */
const DIGESTED = 65_536;

/** The size that is assumed of what is nested too deep to be looked at. */
const MANY = 1_000_000;

/** What digests are made of: the same in versions that keep no more than this. */
const codec = msgpack<unknown>();

/** A state that is one value of data. */
export class DataState<State> implements LegacyState<State> {
  #value: State;
  /** Whether it was settled after the last slot. What cannot be kept can only have come since. */
  #isSmall: boolean;
  /** The slot before which it is not settled. */
  #due = 0;
  #isSettledElsewhere = false;
  #hasDigest = true;
  readonly #queries: Queries;

  constructor(
    initial: State,
    sharing: Sharing,
    private readonly toOperator: Tell,
  ) {
    const { copy, size } = copied(initial, sharing);
    this.#value = copy;
    this.#isSmall = size <= SMALL;
    this.#queries = new Queries(toOperator);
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
    this.#due = slot + 1 + Math.floor(size / SMALL);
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
    // As whoever reads a snapshot of it will see it.
    const size = lost === undefined && instance === undefined ? before : copiedIfPossible(copy).size;
    this.#isSmall = size <= SMALL;
    return { size, lost };
  }

  tell(lost: NotPlainError): void {
    this.toOperator('lost', goneNow(lost));
  }

  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer {
    const value = this.#value;
    const shown = (view: ViewToRead): State => view.of(value);
    return this.#queries.ask(query, name, { shown, copy: () => copied(value).copy });
  }

  pieces(): Iterable<Uint8Array> {
    return writtenData(this.#value);
  }

  restore([every, exact]: Iterable<Uint8Array>): void {
    this.#value = readData(exact === undefined ? [every as Uint8Array] : [every as Uint8Array, exact]) as State;
    this.#due = 0;
    this.#isSmall = copiedIfPossible(this.#value).size <= SMALL;
  }

  copy(): State {
    return copied(this.#value).copy;
  }

  digest(): string | undefined {
    if (!this.#hasDigest) return undefined;
    const bytes = this.#bytes();
    this.#hasDigest = bytes !== undefined && bytes.length <= DIGESTED;
    return this.#hasDigest ? extendDigest(0, digestBytes(bytes as Uint8Array)).toString(16) : undefined;
  }

  /** As what a snapshot of every version gives back: half a character, as `slice` leaves it, is another one there. */
  #bytes(): Uint8Array | undefined {
    if (isOrdinary(this.#value)) return codec.encode(this.#value);
    const { root, expanded } = treeOf(this.#value);
    if (expanded > DIGESTED) return undefined;
    try {
      return codec.encode(codec.decode(codec.encode(this.#value)));
    } catch {
      // Other versions cannot keep it at all.
      return codec.encode(root);
    }
  }

  #tellOf(instance: object): void {
    const { name } = instance.constructor;
    const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(instance)).filter((method) => method !== 'constructor');
    if (methods.length === 0) return;
    this.toOperator(
      name,
      `a command has put an instance of ${name} into the value, at value${pathTo(this.#value, instance) ?? ''}. It is kept as plain data, without ${methods.slice(0, 3).join(', ')}, as it would be after a restart. Make functions of its methods, which take the data`,
    );
  }
}

/** The value itself if it is nested too deep. */
const copiedIfPossible = <Value>(value: Value): Copied<Value> => {
  try {
    return copied(value);
  } catch (error) {
    if (!(error instanceof NotPlainError)) throw error;
    return { copy: value, size: MANY, lost: error, instance: undefined };
  }
};
