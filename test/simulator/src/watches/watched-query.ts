/** A query of the list. Each result is a length that the list has reached, and never falls as the list grows. */
export type WatchedQuery =
  | 'count'
  /** The length, rounded down to a multiple. Most writes leave it unchanged, although they change what it reads. */
  | { readonly multipleOf: number }
  /** This length once the list has it, and 0 before. It reads only one element. */
  | { readonly reaches: number };

export const readList = (list: ArrayLike<unknown>, query: WatchedQuery): number => {
  if (query === 'count') return list.length;
  if ('multipleOf' in query) return list.length - (list.length % query.multipleOf);
  return list[query.reaches - 1] === undefined ? 0 : query.reaches;
};

/** Returns the result of a query on a list of the given length. */
export const resultAt = (length: number, query: WatchedQuery): number => readList(new Uint8Array(length), query);
