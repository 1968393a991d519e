import { idOf, positionOf, type Receipt } from './program.js';

/**
 * Checks ShownStateKept: no state that a caller was shown is discarded later. All replies, linearizable reads, watches and feeds must show
 * prefixes of one journal, and that journal must have each call at most once, and lack those that were declined or refused.
 */
export class ShownStates {
  /** The greatest length that a caller was shown. */
  length = 0;
  readonly #entries = new Map<number, { readonly entry: string; readonly source: string }>();
  /** The source of each answer that a call has no entry, by the id of the call. */
  readonly #absent = new Map<string, string>();
  /** The first outcome of each idempotency key. */
  readonly #outcomes = new Map<string, { readonly outcome: string; readonly source: string }>();

  /** `required` lists calls that the whole journal must include. */
  constructor(
    private readonly report: (violation: string) => void,
    private readonly required: readonly string[] = [],
  ) {}

  /** The last entry of the longest state that a caller was shown. */
  get last(): string {
    return this.#entries.get(this.length)?.entry ?? '';
  }

  isAbsent(id: string): boolean {
    return this.#absent.has(id);
  }

  /** `source` describes the answer. `minLength` is the greatest length that was shown before its call began. */
  show(source: string, { length, last, declined }: Receipt, minLength = 0): void {
    if (length < minLength) this.report(`${source} showed ${length} entries, but ${this.#entries.get(minLength)?.source} had shown more`);
    if (declined !== undefined) this.showAbsent(source, declined);
    this.length = Math.max(this.length, length);
    const first = this.#entries.getOrInsertComputed(length, () => ({ entry: last, source }));
    if (first.entry !== last) this.report(`entry ${length} was "${first.entry}" in ${first.source}, but "${last}" in ${source}`);
  }

  showAbsent(source: string, id: string): void {
    this.#absent.set(id, source);
  }

  /** Checks that all calls with the idempotency key `id` get the same outcome. */
  showOutcome(source: string, id: string, outcome: string): void {
    const first = this.#outcomes.getOrInsert(id, { outcome, source });
    if (first.outcome !== outcome)
      this.report(`key ${id} had the outcome ${first.outcome} in ${first.source}, but ${outcome} in ${source}`);
  }

  /** Compares a whole journal with everything that was shown. */
  showAll(source: string, entries: readonly string[], minLength: number): void {
    this.show(source, { length: entries.length, last: entries.at(-1) ?? '' }, minLength);
    const ids = new Set(entries.map(idOf));
    if (ids.size < entries.length) this.report(`a call has taken effect twice in ${source}`);
    const positions = entries.flatMap((entry) => positionOf(entry) ?? []);
    for (const [i, { index, time }] of positions.entries()) {
      const previous = positions[i - 1] ?? { index: -1, time };
      // Commands with the same index belong to one batch, and so have the same time.
      if (index < previous.index || time < previous.time || (index === previous.index && time !== previous.time))
        this.report(`index ${index} at time ${time} follows index ${previous.index} at time ${previous.time} in ${source}`);
    }
    for (const id of this.required) if (!ids.has(id)) this.report(`call ${id} was shown before the restore, but is missing in ${source}`);
    for (const [i, last] of entries.entries()) {
      this.show(source, { length: i + 1, last });
      const denial = this.#absent.get(idOf(last));
      if (denial !== undefined) this.report(`${denial} showed that the call had no effect, but entry ${i + 1} is "${last}" in ${source}`);
    }
  }
}
