import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { Failure, type Reply, type Words } from '../reply.js';
import type { ConsumerGroup, PendingEntry } from './consumer-group.js';
import { plus } from './counter-arithmetic.js';
import { changeGroup, noKeyOrGroup } from './group-commands.js';
import { advance } from './group-lag.js';
import { after, BAD_ID, idText, parseId, type StreamId } from './ids.js';
import { parseReadOptions, type ReadOptions } from './reading.js';
import { entriesThatFit, entryBytes, entryReply } from './replies.js';
import { Stream, type StreamEntry } from './stream.js';

const LAST_ID_NOT_ALLOWED = new Failure(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);

/** Returns the entries that have not been delivered to the group yet, as many as fit in a reply. */
const newEntries = (stream: Stream, { last }: ConsumerGroup, maxCount: number, bytesLeft: number): readonly StreamEntry[] => {
  const next = after(last);
  return next === undefined ? [] : entriesThatFit(stream.entries(stream.countBefore(next)), maxCount, bytesLeft);
};

/** Delivers new entries to the consumer. Unless NOACK is given, they stay pending until it acknowledges them. */
const deliverNew = (keys: Keyspace, stream: Stream, group: ConsumerGroup, entries: readonly StreamEntry[], options: ReadOptions): Reply => {
  const { consumer } = options.group!;
  for (const { id } of entries) {
    advance(group, stream, id);
    if (!options.settled) group.assignPending({ id, consumer, at: keys.time, deliveries: 1 }, keys.time);
  }
  return entries.map(entryReply);
};

/** A pending entry of a consumer. `entry` is undefined if it has since been deleted from the stream. */
interface PendingDelivery {
  readonly pending: PendingEntry;
  readonly entry: StreamEntry | undefined;
}

/** Returns the consumer's pending entries after an id, as many as fit in a reply. */
const pendingEntries = (
  stream: Stream,
  group: ConsumerGroup,
  id: StreamId,
  options: ReadOptions,
  bytes: number,
): readonly PendingDelivery[] => {
  const { consumer } = options.group!;
  const from = after(id);
  const found: PendingDelivery[] = [];
  let bytesLeft = bytes;
  for (const pending of from === undefined ? [] : group.pendingOf(consumer, from)) {
    if (found.length >= (options.count ?? Number.POSITIVE_INFINITY)) break;
    const entry = stream.find(pending.id);
    bytesLeft -= entry === undefined ? 0 : entryBytes(entry);
    if (bytesLeft < 0 && found.length > 0) break;
    found.push({ pending, entry });
  }
  return found;
};

/**
 * Delivers a consumer's unacknowledged entries again, and increments their delivery counts. An entry that was deleted from the stream is
 * returned without fields.
 */
const redeliver = (keys: Keyspace, group: ConsumerGroup, found: readonly PendingDelivery[]): Reply => {
  for (const { pending, entry } of found)
    if (entry !== undefined) group.assignPending({ ...pending, at: keys.time, deliveries: plus(pending.deliveries, 1) }, keys.time);
  return found.map(({ pending, entry }) => (entry === undefined ? [idText(pending.id), null] : entryReply(entry)));
};

/**
 * `XREADGROUP GROUP name consumer … STREAMS key … >|id …`. Returns null if only new entries were requested and there are none. Streams that
 * do not fit in the reply are omitted.
 */
export const xreadgroup = (keys: Keyspace, args: Words): Reply => {
  const options = parseReadOptions(args, 'XREADGROUP');
  if (options instanceof Failure) return options;
  const { name, consumer } = options.group!;
  for (const [i, key] of options.keys.entries()) {
    if (keys.collection(Stream, key)?.group(name) === undefined)
      return new Failure(`${noKeyOrGroup(key, name).error} in XREADGROUP with GROUP option`);
    const id = options.ids[i]!;
    if (id === '$') return LAST_ID_NOT_ALLOWED;
    if (id !== '>' && parseId(id) === undefined) return BAD_ID;
  }
  const found: Reply[] = [];
  let bytesLeft = MAX_REPLY_BYTES;
  for (const [i, key] of options.keys.entries()) {
    const id = parseId(options.ids[i]!);
    const stream = keys.collection(Stream, key)!;
    const entries = id === undefined ? newEntries(stream, stream.group(name)!, options.count ?? Number.POSITIVE_INFINITY, bytesLeft) : [];
    const pendingDeliveries = id === undefined ? [] : pendingEntries(stream, stream.group(name)!, id, options, bytesLeft);
    const isFirst = bytesLeft === MAX_REPLY_BYTES;
    for (const entry of [...entries, ...pendingDeliveries.map(({ entry }) => entry)])
      bytesLeft -= entry === undefined ? 0 : entryBytes(entry);
    if (bytesLeft < 0 && !isFirst) break;
    const isEmptyRead = id === undefined && entries.length === 0;
    const delivered = changeGroup(
      keys,
      key,
      name,
      (group, own) => {
        group.touchConsumer(consumer, keys.time);
        return id === undefined ? deliverNew(keys, own, group, entries, options) : redeliver(keys, group, pendingDeliveries);
      },
      // If XREADGROUP found no entries, update the consumer group without waking the clients that are blocked on this stream.
      isEmptyRead ? 'quietly' : 'telling',
    );
    if (!isEmptyRead) found.push([key, delivered]);
  }
  return found.length === 0 ? null : found;
};

/** Implements `XACK key group id …`: acknowledges delivered stream entries, and returns how many of them were still unacknowledged. */
export const xack = (keys: Keyspace, [key, name, ...texts]: Words): Reply => {
  if (keys.collection(Stream, key!)?.group(name!) === undefined) return 0;
  const ids = texts.map((text) => parseId(text));
  if (ids.includes(undefined)) return BAD_ID;
  return changeGroup(keys, key!, name!, (group) => ids.filter((id) => group.removePending(id!)).length, 'quietly');
};
