import { pairsOf } from '../store/reply.js';
import type { Command, Endpoint, Value } from './endpoint.js';

type Entry = readonly [id: string, fields: readonly string[]];
type Pending = readonly [id: string, consumer: string, idleMs: string, deliveries: string];

interface Group {
  readonly name: string;
  readonly lastDelivered: string;
  readonly entriesRead: string | undefined;
  readonly consumers: readonly string[];
  readonly pending: readonly Pending[];
}

export interface StreamValue {
  readonly entries: readonly Entry[];
  readonly lastId: string;
  /** Number of entries ever added to the stream; undefined for Redis before version 7. */
  readonly entriesAdded: string | undefined;
  /** The highest id that was deleted from the stream; undefined for Redis before version 7. */
  readonly maxDeletedId: string | undefined;
  readonly groups: readonly Group[];
}

const MAX_ID_PART = 2n ** 64n - 1n;

const partsOf = (id: string): readonly [bigint, bigint] => id.split('-').map(BigInt) as [bigint, bigint];

const compareIds = (a: string, b: string): number => {
  const [[aTime, aSequence], [bTime, bSequence]] = [partsOf(a), partsOf(b)];
  return Number(aTime - bTime || aSequence - bSequence);
};

/**
 * Returns the smallest stream id above `id`, or undefined if there is none. The next page of a range starts there, because exclusive ranges
 * need Redis 6.2.
 */
const idAfter = (id: string): string | undefined => {
  const [time, sequence] = partsOf(id);
  if (sequence < MAX_ID_PART) return `${time}-${sequence + 1n}`;
  return time < MAX_ID_PART ? `${time + 1n}-0` : undefined;
};

const fieldsOf = (reply: readonly Value[]): Readonly<Record<string, Value>> => Object.fromEntries(pairsOf(reply));

const readRange = async <Item extends Entry | Pending>(from: Endpoint, command: (start: string, count: string) => Command) => {
  const items: Item[] = [];
  for (let start: string | undefined = '-'; start !== undefined;) {
    const first: string = start;
    const page = await from.page<Item[]>((count) => command(first, String(count)));
    items.push(...page);
    start = page.length === 0 ? undefined : idAfter(page.at(-1)![0]);
  }
  return items;
};

const readGroup = async (from: Endpoint, key: string, info: Readonly<Record<string, Value>>): Promise<Group> => {
  const name = info.name as string;
  const consumers = await from.call<Value[][]>('XINFO', 'CONSUMERS', key, name);
  return {
    name,
    lastDelivered: info['last-delivered-id'] as string,
    entriesRead: (info['entries-read'] ?? undefined) as string | undefined,
    consumers: consumers.map((consumer) => fieldsOf(consumer).name as string).sort(),
    pending: await readRange<Pending>(from, (start, count) => ['XPENDING', key, name, start, '+', count]),
  };
};

export const readStream = async (from: Endpoint, key: string): Promise<StreamValue> => {
  // The stream may grow while it is read. Read groups, then entries, then metadata, so that the last id is not below any id that was read.
  const groupInfos = await from.call<Value[][]>('XINFO', 'GROUPS', key);
  const groups = await Promise.all(groupInfos.map((group) => readGroup(from, key, fieldsOf(group))));
  const entries = await readRange<Entry>(from, (start, count) => ['XRANGE', key, start, '+', 'COUNT', count]);
  const info = fieldsOf(await from.call<Value[]>('XINFO', 'STREAM', key));
  return {
    entries,
    lastId: info['last-generated-id'] as string,
    entriesAdded: info['entries-added'] as string | undefined,
    maxDeletedId: info['max-deleted-entry-id'] as string | undefined,
    groups: groups.sort((a, b) => (a.name < b.name ? -1 : 1)),
  };
};

/** Yields the Redis commands that recreate a stream on the target server, with its entries, consumer groups and metadata. */
export function* streamCommands(key: string, stream: StreamValue): Iterable<Command> {
  const { entries, groups } = stream;
  // Create the stream by creating and destroying a temporary consumer group, which is the only way to create one without entries.
  yield ['XGROUP', 'CREATE', key, '', '0', 'MKSTREAM'];
  yield ['XGROUP', 'DESTROY', key, ''];
  // An entry can be pending although it was deleted or trimmed. XCLAIM needs it to exist, so add a temporary placeholder.
  const removed = new Set(groups.flatMap(({ pending }) => pending.map(([id]) => id)));
  for (const [id] of entries) removed.delete(id);
  const placeholders = Array.from(removed, (id): Entry => [id, ['', '']]);
  const all = removed.size === 0 ? entries : [...entries, ...placeholders].sort(([a], [b]) => compareIds(a, b));
  for (const [id, fields] of all) yield ['XADD', key, id, ...fields];
  for (const { name, lastDelivered, entriesRead, consumers, pending } of groups) {
    yield ['XGROUP', 'CREATE', key, name, lastDelivered, 'ENTRIESREAD', entriesRead ?? '-1'];
    for (const consumer of consumers) yield ['XGROUP', 'CREATECONSUMER', key, name, consumer];
    for (const [id, consumer, idleMs, deliveries] of pending)
      yield ['XCLAIM', key, name, consumer, '0', id, 'IDLE', idleMs, 'RETRYCOUNT', deliveries, 'FORCE', 'JUSTID'];
  }
  // Remove the placeholder entries that XCLAIM needed. For those at the stream's start use XTRIM: unlike XDEL, it does not raise the
  // highest deleted id, which XSETID cannot lower to 0-0.
  for (const id of removed) if (entries.length > 0 && compareIds(id, entries[0]![0]) > 0) yield ['XDEL', key, id];
  if (removed.size > 0) yield ['XTRIM', key, 'MAXLEN', String(entries.length)];
  const added = stream.entriesAdded ?? String(all.length);
  yield ['XSETID', key, stream.lastId, 'ENTRIESADDED', added, 'MAXDELETEDID', stream.maxDeletedId ?? '0-0'];
}

/** Returns the data that a copy must preserve exactly: everything except idle times, and counters that older servers lack. */
export const comparableStream = ({ entries, lastId, groups }: StreamValue): unknown => ({
  entries,
  lastId,
  groups: groups.map(({ entriesRead: _, pending, ...group }) => ({
    ...group,
    pending: pending.map(([id, consumer, , deliveries]) => [id, consumer, deliveries]),
  })),
});
