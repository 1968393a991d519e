import { idOf, type Receipt } from './program.js';

/**
 * Checks ShownStateKept: no state that a caller was shown is discarded later. All replies, linearizable reads, watches and feeds must show
 * prefixes of one journal, and that journal must lack the calls that were declined or refused.
 */
export class ShownStates {
  /** The greatest length that a caller was shown. */
  length = 0;
  readonly #entries = new Map<number, { readonly entry: string; readonly source: string }>();
  /** The source of each answer that a call has no entry, by the id of the call. */
  readonly #absent = new Map<string, string>();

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

  /** Compares a whole journal with everything that was shown. */
  showAll(source: string, entries: readonly string[], minLength: number): void {
    this.show(source, { length: entries.length, last: entries.at(-1) ?? '' }, minLength);
    const ids = new Set(entries.map(idOf));
    for (const id of this.required) if (!ids.has(id)) this.report(`call ${id} was shown before the restore, but is missing in ${source}`);
    for (const [i, last] of entries.entries()) {
      this.show(source, { length: i + 1, last });
      const denial = this.#absent.get(idOf(last));
      if (denial !== undefined) this.report(`${denial} showed that the call had no effect, but entry ${i + 1} is "${last}" in ${source}`);
    }
  }
}
