import type { Entries } from '../values/entries.js';
import type { LegacyState } from '../values/legacy-state.js';
import { withLegacyTypes } from '../values/legacy-types.js';
import type { WarnOnce } from '../values/managed-state.js';
import type { NotPlainError } from '../values/plain-data.js';
import { deepCopy, droppedValueMessage } from './deep-copy.js';
import { EntriesView } from './entries-view.js';
import { NormalizedEntries } from './normalized-entries.js';
import { QueryRunner } from './query-runner.js';

/**
 * Holds an `entries()` map under the rules of log formats 1 to 7. After every slot it normalizes (copies as a snapshot would) only the
 * values that commands accessed, which is cheap.
 */
export class EntriesState<Value> implements LegacyState<Entries<Value>> {
  #value: NormalizedEntries<Value>;
  #isTracked = false;
  readonly #queryRunner: QueryRunner;

  constructor(
    initial: Entries<Value>,
    private readonly warnOnce: WarnOnce,
  ) {
    this.#value = read(withLegacyTypes(() => initial.pieces()));
    this.#queryRunner = new QueryRunner(warnOnce);
  }

  get value(): Entries<Value> {
    return this.#value;
  }

  track(): void {
    this.#isTracked = true;
    this.#value.track();
  }

  /**
   * An `entries()` map always counts as small enough to normalize (copy as a snapshot would) after every slot, because only the values that
   * commands accessed are copied.
   */
  readonly isSmall = true;

  normalizeNow(): void {}

  resumeNormalizing(): void {}

  get lost(): NotPlainError | undefined {
    return this.#value.lost;
  }

  settle(): NotPlainError | undefined {
    return this.#value.settle();
  }

  warnLost(lost: NotPlainError): void {
    this.warnOnce('lost', droppedValueMessage(lost));
  }

  runQuery<Answer>(query: (state: Entries<Value>) => Answer, name: () => string): Answer {
    const all = this.#value;
    return this.#queryRunner.run(query, name, {
      readonlyView: (view) => new EntriesView(all, (value) => view.of(value)),
      copy: () => new EntriesView(all, (value) => deepCopy(value).copy),
    });
  }

  snapshot(): Iterable<Uint8Array> {
    return this.#value.pieces();
  }

  restore(chunks: Iterable<Uint8Array>): void {
    this.#value = read(chunks);
    if (this.#isTracked) this.#value.track();
  }

  copy(): Entries<Value> {
    return read(this.#value.pieces());
  }

  /** An `entries()` map has no digest for comparing replicas, because it may have too many entries to hash. */
  digest(): undefined {}
}

const read = <Value>(chunks: Iterable<Uint8Array>): NormalizedEntries<Value> => {
  const entries = new NormalizedEntries<Value>();
  for (const chunk of chunks) entries.add(chunk);
  return entries;
};
