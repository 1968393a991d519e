/** A map that evicts its least recently used entries while their total size exceeds `maxSize`. `ScriptCache` replicates this order. */
export class LruCache<Value extends NonNullable<unknown> | null> {
  /** The most recently used entry is last. */
  readonly #entries = new Map<string, Value>();
  #size = 0;

  constructor(
    private readonly maxSize: number,
    private readonly sizeOf: (value: Value, key: string) => number,
  ) {}

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** Returns a value, and marks it as the most recently used. */
  use(key: string): Value | undefined {
    const value = this.#entries.get(key);
    if (value === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, value);
    return value;
  }

  /** The key must be new. */
  insert(key: string, value: Value): void {
    this.#entries.set(key, value);
    this.#size += this.sizeOf(value, key);
    for (const [oldest, each] of this.#entries) {
      if (this.#size <= this.maxSize) return;
      this.#entries.delete(oldest);
      this.#size -= this.sizeOf(each, oldest);
    }
  }

  clear(): void {
    this.#entries.clear();
    this.#size = 0;
  }

  /** Returns all values in the order in which `insert` would rebuild the same cache. */
  values(): readonly Value[] {
    return [...this.#entries.values()];
  }
}
