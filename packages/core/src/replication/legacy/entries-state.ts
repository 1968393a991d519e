import { deepCopy, droppedValueMessage, type NotPlainError } from '../values/deep-copy.js';
import type { Entries } from '../values/entries.js';
import type { WarnOnce } from '../values/managed-state.js';
import { EntriesView } from './entries-view.js';
import type { LegacyState } from './legacy-state.js';
import { NormalizedEntries } from './normalized-entries.js';
import { QueryRunner } from './query-runner.js';

/**
 * The legacy state (formats 1 to 7) for `entries()`. Only the values that commands accessed are normalized, so this is done after every
 * slot.
 */
export class EntriesState<Value> implements LegacyState<Entries<Value>> {
  #value: Entries<Value>;
  #isTracked = false;
  readonly #queryRunner: QueryRunner;

  constructor(
    initial: Entries<Value>,
    private readonly toOperator: WarnOnce,
  ) {
    this.#value = read(initial.pieces());
    this.#queryRunner = new QueryRunner(toOperator);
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
    this.toOperator('lost', droppedValueMessage(lost));
  }

  ask<Answer>(query: (state: Entries<Value>) => Answer, name: () => string): Answer {
    const all = this.#value;
    return this.#queryRunner.ask(query, name, {
      shown: (view) => new EntriesView(all, (value) => view.of(value)),
      copy: () => new EntriesView(all, (value) => deepCopy(value).copy),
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
  const entries = new NormalizedEntries<Value>();
  for (const piece of pieces) entries.add(piece);
  return entries;
};
