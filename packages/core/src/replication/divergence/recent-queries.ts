/** Max number of query names to remember. */
const MAX_QUERY_NAMES = 8;
/** Max length of a query name in characters. A longer string is not treated as a name. */
const MAX_NAME_CHARACTERS = 60;

/**
 * The distinct names of the most recent queries. If the state was changed by something other than a command, one of these queries may be
 * the cause. This runs for every query, so it only uses a name that is directly available.
 */
export class RecentQueries {
  readonly #names = new Set<string>();
  #last: string | undefined;

  record(query: unknown): void {
    const name = nameOf(query);
    if (name === this.#last || name === undefined || name.length > MAX_NAME_CHARACTERS) return;
    this.#last = name;
    this.#names.delete(name);
    this.#names.add(name);
    if (this.#names.size > MAX_QUERY_NAMES) for (const oldest of this.#names) return void this.#names.delete(oldest);
  }

  /** The distinct names of the last queries that this replica ran, most recent first. */
  get names(): readonly string[] {
    return [...this.#names].reverse();
  }
}

/**
 * Returns a query's name, if it has one. Queries of `replicated({ queries })` are arrays that start with the name; `query` of `state({ …
 * })` often takes a string.
 */
const nameOf = (query: unknown): string | undefined => {
  const name: unknown = Array.isArray(query) ? query[0] : query;
  return typeof name === 'string' ? name : undefined;
};
