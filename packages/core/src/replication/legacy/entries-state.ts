import { copied, goneNow, type NotPlainError } from '../copied-data.js';
import type { Entries } from '../entries.js';
import type { Tell } from '../held-state.js';
import type { LegacyState } from './legacy-state.js';
import { Queries } from './queries.js';
import { SettledEntries } from './settled-entries.js';
import { ShownEntries } from './shown-entries.js';

/**
 * The legacy state (formats 1 to 7) for `entries()`. Only the values that commands accessed are normalized, so this is done after every
 * slot.
 */
export class EntriesState<Value> implements LegacyState<Entries<Value>> {
  #value: Entries<Value>;
  #isTracked = false;
  readonly #queries: Queries;

  constructor(
    initial: Entries<Value>,
    private readonly toOperator: Tell,
  ) {
    this.#value = read(initial.pieces());
    this.#queries = new Queries(toOperator);
  }

  get value(): Entries<Value> {
    return this.#value;
  }

  track(): void {
    this.#isTracked = true;
    this.#value.track();
  }

  /** Always true, because only the values that a command accessed are normalized. */
  readonly isSmall = true;

  settleHere(): void {}

  settleElsewhere(): void {}

  get lost(): NotPlainError | undefined {
    return this.#value.lost;
  }

  settle(): NotPlainError | undefined {
    return this.#value.settle();
  }

  tell(lost: NotPlainError): void {
    this.toOperator('lost', goneNow(lost));
  }

  ask<Answer>(query: (state: Entries<Value>) => Answer, name: () => string): Answer {
    const all = this.#value;
    return this.#queries.ask(query, name, {
      shown: (view) => new ShownEntries(all, (value) => view.of(value)),
      copy: () => new ShownEntries(all, (value) => copied(value).copy),
    });
  }

  pieces(): Iterable<Uint8Array> {
    return this.#value.pieces();
  }

  restore(pieces: Iterable<Uint8Array>): void {
    this.#value = read(pieces);
    if (this.#isTracked) this.#value.track();
  }

  copy(): Entries<Value> {
    return read(this.#value.pieces());
  }

  /** Returns no digest, because there are too many entries. */
  digest(): undefined {}
}

const read = <Value>(pieces: Iterable<Uint8Array>): Entries<Value> => {
  const entries = new SettledEntries<Value>();
  for (const piece of pieces) entries.add(piece);
  return entries;
};
