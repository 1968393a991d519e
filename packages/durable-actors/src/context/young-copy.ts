/*
 * When V8 resizes a `Map` or `Set`, the previous table keeps its entries and points to the next one. Once one table is in the old
 * generation, this chain keeps every short-lived entry alive until the next full collection, which takes up to a fifth of the CPU time.
 * A collection of pending work is therefore replaced at each tick by a copy, whose tables die young.
 */

/** Entries that accumulate beyond this number live long anyway, so a copy would only cost time. */
const MAX_COPIED_ENTRIES = 4096;

export const youngCopyOfMap = <Key, Value>(map: Map<Key, Value>): Map<Key, Value> => (map.size > MAX_COPIED_ENTRIES ? map : new Map(map));

export const youngCopyOfSet = <Value>(set: Set<Value>): Set<Value> => (set.size > MAX_COPIED_ENTRIES ? set : new Set(set));
