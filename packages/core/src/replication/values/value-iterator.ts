/** Base class of iterators over parts of a value. Like a native iterator, and unlike a generator, it can be resumed after a `break`. */
export abstract class ValueIterator implements IterableIterator<unknown> {
  static {
    // Inherit `map`, `filter` and `toArray` if the JavaScript engine provides them.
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
