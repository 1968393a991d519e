/** The base of iterators over parts of a value. Unlike a generator, and like a native iterator, it continues after a `break`. */
export abstract class ValueIterator implements IterableIterator<unknown> {
  static {
    // Inherits `map`, `filter` and `toArray` where the engine has them.
    Object.setPrototypeOf(ValueIterator.prototype, Object.getPrototypeOf(Object.getPrototypeOf([].values())));
  }

  abstract next(): IteratorResult<unknown>;

  [Symbol.iterator](): this {
    return this;
  }

  get [Symbol.toStringTag](): string {
    return 'Iterator';
  }
}
