import { hasLegacyRules } from './behaviour-version.js';
import { WrongType } from './entry.js';
import { HashFields } from './hash-fields.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { MAX_REPLY_BYTES } from './limits.js';
import { List } from './lists/list.js';
import { checkAllocation } from './memory/allocation-limit.js';
import { OVERHEAD_BYTES } from './memory/logical-size.js';
import { type StringView, viewOf } from './paged-string.js';
import { Failure, NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, type Words } from './reply.js';
import { SetMembers } from './sets/set-members.js';
import { parseScore } from './sorted-sets/scores.js';
import { SortedSet } from './sorted-sets/sorted-set.js';
import { chargeBytes, chargeReads } from './work-counter.js';
import { limitWork } from './work-limit.js';

interface Order {
  /** The BY pattern, which names each item's sort key; undefined to sort by the item itself. A pattern without `*` disables sorting. */
  readonly by: string | undefined;
  /** The GET patterns, which name the values to return for each item. If empty, the item itself is returned. */
  readonly get: Words;
  readonly skip: number;
  readonly most: number;
  readonly descending: boolean;
  readonly byText: boolean;
  readonly to: string | undefined;
}

const PLAIN: Order = {
  ...{ by: undefined, get: [], skip: 0, most: Number.POSITIVE_INFINITY },
  ...{ descending: false, byText: false, to: undefined },
};

/** Parses the options of SORT: `[BY pattern] [LIMIT offset count] [GET pattern …] [ASC|DESC] [ALPHA] [STORE key]`. */
const parseOrder = (words: Words, mayStore: boolean): Order | Failure => {
  const get: string[] = [];
  let order: Order = { ...PLAIN, get };
  for (let i = 0; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    const left = words.length - i - 1;
    if (option === 'ASC' || option === 'DESC') order = { ...order, descending: option === 'DESC' };
    else if (option === 'ALPHA') order = { ...order, byText: true };
    else if (option === 'BY' && left > 0) order = { ...order, by: words[++i]! };
    else if (option === 'GET' && left > 0) get.push(words[++i]!);
    else if (option === 'STORE' && left > 0 && mayStore) order = { ...order, to: words[++i]! };
    else if (option === 'LIMIT' && left > 1) {
      const [skip, limit] = [parseInteger(words[i + 1]!), parseInteger(words[i + 2]!)];
      if (skip === undefined || limit === undefined) return NOT_AN_INTEGER;
      order = { ...order, skip: Math.max(0, Number(skip)), most: limit < 0 ? Number.POSITIVE_INFINITY : Number(limit) };
      i += 2;
    } else return SYNTAX_ERROR;
  }
  return order;
};

/** Returns the value that a pattern names for an item: `#`, `key_*`, or `key_*->field`. */
const lookUp = (keys: Keyspace, pattern: string, item: string): StringView | null => {
  if (pattern === '#') return item;
  const star = pattern.indexOf('*');
  if (star < 0) return null;
  const arrow = pattern.indexOf('->', star);
  const isField = arrow > 0 && arrow + 2 < pattern.length;
  const key = pattern.slice(0, star) + item + pattern.slice(star + 1, isField ? arrow : undefined);
  const value = keys.get(key)?.value;
  if (isField) return value instanceof HashFields ? (value.get(pattern.slice(arrow + 2)) ?? null) : null;
  return viewOf(value) ?? null;
};

/** Looks up the values that the patterns name for each item. Reading a value may copy it, so their total size is limited as they are read. */
const lookUpAll = (keys: Keyspace, patterns: Words, items: Words): readonly (string | null)[] => {
  let bytes = 0;
  const values: (StringView | null)[] = [];
  for (const item of items)
    for (const pattern of patterns) {
      const value = lookUp(keys, pattern, item);
      bytes += OVERHEAD_BYTES.element + (value?.length ?? 0);
      checkAllocation(bytes);
      values.push(value);
    }
  return textsOf(values);
};

/** A value that is stored in pages (`PagedString`) is assembled only once, even if many items refer to it. */
const textsOf = (views: readonly (StringView | null)[]): readonly (string | null)[] => {
  const assembled = new Map<StringView, string>();
  return views.map((view) => {
    if (view === null || typeof view === 'string') return view;
    return assembled.getOrInsertComputed(view, () => view.slice());
  });
};

/** Returns the items of a list, set or sorted set, in an order that depends only on the state. */
const itemsOf = (keys: Keyspace, key: string): Words => {
  const value = keys.get(key)?.value;
  if (value === undefined) return [];
  if (value instanceof List) return [...value.items()];
  if (value instanceof SetMembers) return value.all().toSorted();
  if (value instanceof SortedSet) return Array.from(value.items(), (item) => item.key);
  throw new WrongType();
};

const compare = <T extends string | number>(one: T, other: T): number => (one < other ? -1 : one > other ? 1 : 0);

const INVALID_SORT_WEIGHT = new Failure("ERR One or more scores can't be converted into double");

const sorted = (keys: Keyspace, items: Words, { by, descending, byText }: Order): Words | Failure => {
  if (by !== undefined) limitWork({ size: 0, bytes: replyWeight(items) + items.length * by.length });
  const weights = by === undefined ? items : lookUpAll(keys, [by], items);
  const bytes = replyWeight(weights);
  if (by !== undefined) limitWork({ size: 0, bytes });
  chargeBytes(bytes);
  checkAllocation(OVERHEAD_BYTES.member * items.length);
  const weighed = items.map((item, i) => ({ item, weight: weights[i] ?? null }));
  const sign = descending ? -1 : 1;
  if (byText) return weighed.sort((one, other) => sign * compare(one.weight ?? '', other.weight ?? '')).map(({ item }) => item);
  const scored = weighed.map(({ item, weight }) => ({
    item,
    score: weight === null || weight === '' ? 0 : parseScore(hasLegacyRules() ? weight : weight.replace(/^[ \t-\r]+/, '')),
  }));
  if (scored.some(({ score }) => score === undefined)) return INVALID_SORT_WEIGHT;
  return scored.sort((one, other) => sign * (compare(one.score!, other.score!) || compare(one.item, other.item))).map(({ item }) => item);
};

const sortCommand =
  (mayStore: boolean) =>
  (keys: Keyspace, [key, ...words]: Words): Reply => {
    const order = parseOrder(words, mayStore);
    if (order instanceof Failure) return order;
    const items = itemsOf(keys, key!);
    chargeReads(items.length * (32 - Math.clz32(items.length) + order.get.length));
    const isSorted = order.by === undefined || order.by.includes('*');
    // If BY disables sorting, sorted sets and lists keep their own order, which DESC reverses.
    const source = order.descending ? keys.get(key!)?.value : undefined;
    const isReversed = source instanceof SortedSet || (source instanceof List && !hasLegacyRules());
    const all = isSorted ? sorted(keys, items, order) : isReversed ? items.toReversed() : items;
    if (all instanceof Failure) return all;
    const { get, skip, most: limit, to } = order;
    const page = all.slice(skip, skip + limit);
    // Limit the work of the GET lookups, each of which hashes a key built from the item and the pattern.
    limitWork({ size: page.length * get.length, bytes: replyWeight(page) * get.length + page.length * replyWeight(get) });
    const replies = get.length === 0 ? page : lookUpAll(keys, get, page);
    if (to === undefined) return replyWeight(replies) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : replies;
    if (get.length > 0) limitWork({ size: replies.length, bytes: replyWeight(replies) });
    checkAllocation(OVERHEAD_BYTES.element * replies.length);
    keys.delete(to);
    if (replies.length > 0)
      keys.change(List, to, (list) => {
        for (const reply of replies) list.insert(list.size, reply ?? '');
      });
    return replies.length;
  };

export const sort = sortCommand(true);
export const sortRo = sortCommand(false);
