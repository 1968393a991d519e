/** Max estimated size in bytes of the statements in one cache. */
const MAX_CACHE_BYTES = 16 * 1024 * 1024;

/** Estimates the size of a prepared statement. Each `?,` of a bulk insert, the densest SQL, compiles to about 128 bytes. */
export const preparedBytes = (sql: string): number => 8192 + 64 * sql.length;

/** Caches prepared statements, or other data of their size, by SQL text. It evicts the oldest ones, but always keeps the newest. */
export class StatementCache<T> {
  readonly #entries = new Map<string, T>();
  #bytes = 0;

  get(sql: string, create: (sql: string) => T): T {
    let value = this.#entries.get(sql);
    if (value !== undefined) return value;
    value = create(sql);
    this.#bytes += preparedBytes(sql);
    if (this.#bytes > MAX_CACHE_BYTES)
      for (const oldest of this.#entries.keys()) {
        this.delete(oldest);
        // Evict half at once, because iterating over a map from which many entries were deleted one by one is slow.
        if (this.#bytes <= MAX_CACHE_BYTES / 2) break;
      }
    this.#entries.set(sql, value);
    return value;
  }

  delete(sql: string): void {
    if (this.#entries.delete(sql)) this.#bytes -= preparedBytes(sql);
  }

  clear(): void {
    this.#entries.clear();
    this.#bytes = 0;
  }
}
