/** Base class of iterators over parts of a value. Like a native iterator, and unlike a generator, it can be resumed after a `break`. */
export abstract class ValueIterator extends Iterator<unknown> {}
