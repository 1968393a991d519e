/**
 * A base value with a stack of modifications, applied in the order in which they were added. Any modification can be removed individually,
 * even if others were added after it.
 */
export class LayeredValue<T> {
  /** The base value with all modifications applied. */
  value: T;
  #layers: readonly ((below: T) => T)[] = [];

  constructor(private base: T) {
    this.value = base;
  }

  /** True if any modification is active. */
  get isChanged(): boolean {
    return this.#layers.length > 0;
  }

  /** Replaces the base value, to which the modifications apply. */
  set(base: T): void {
    this.base = base;
    this.#refresh();
  }

  /** Adds a modification on top. Returns a function that removes it. */
  add(layer: (below: T) => T): () => void {
    // Wrap the layer to give it a unique identity, because the same function may be added twice.
    const own = (below: T): T => layer(below);
    this.#layers = [...this.#layers, own];
    this.#refresh();
    return () => {
      this.#layers = this.#layers.filter((other) => other !== own);
      this.#refresh();
    };
  }

  clear(): void {
    this.#layers = [];
    this.#refresh();
  }

  #refresh(): void {
    this.value = this.#layers.reduce((value, layer) => layer(value), this.base);
  }
}
