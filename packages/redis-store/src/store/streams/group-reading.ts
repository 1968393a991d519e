import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { Failure, type Reply } from '../reply.js';
import type { ConsumerGroup, PendingEntry } from './consumer-group.js';
import { plus } from './counters.js';
import { changeGroup, noKeyOrGroup } from './group-commands.js';
import { after, BAD_ID, idText, parseId, type StreamId } from './ids.js';
import { advance } from './progress.js';
import { parseReadOptions, type ReadOptions } from './reading.js';
import { entriesThatFit, entryBytes, entryReply } from './replies.js';
import { Stream, type StreamEntry } from './stream.js';

type Words = readonly string[];

const LAST_ID_NOT_ALLOWED = new Failure(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);

/** Returns the entries that have not been delivered to the group yet, as many as fit in a reply. */
const newEntries = (stream: Stream, { last }: ConsumerGroup, most: number, room: number): readonly StreamEntry[] => {
  const next = after(last);
  return next === undefined ? [] : entriesThatFit(stream.entries(stream.countBefore(next)), most, room);
};

/** Delivers new entries to the consumer. Unless NOACK is given, they stay pending until it acknowledges them. */
const giveNew = (keys: Keyspace, stream: Stream, group: ConsumerGroup, entries: readonly StreamEntry[], reading: ReadOptions): Reply => {
  const { consumer } = reading.group!;
  for (const { id } of entries) {
    advance(group, stream, id);
    if (!reading.settled) group.give({ id, consumer, at: keys.time, deliveries: 1 }, keys.time);
  }
  return entries.map(entryReply);
};

/** A pending entry of a consumer. `entry` is undefined if it has since been deleted from the stream. */
interface PendingDelivery {
  readonly pending: PendingEntry;
  readonly entry: StreamEntry | undefined;
}

/** Returns the consumer's pending entries after an id, as many as fit in a reply. */
const heldEntries = (
  stream: Stream,
  group: ConsumerGroup,
  id: StreamId,
  reading: ReadOptions,
  bytes: number,
): readonly PendingDelivery[] => {
  const { consumer } = reading.group!;
  const from = after(id);
  const found: PendingDelivery[] = [];
  let room = bytes;
  for (const pending of from === undefined ? [] : group.pendingOf(consumer, from)) {
    if (found.length >= (reading.count ?? Number.POSITIVE_INFINITY)) break;
    const entry = stream.find(pending.id);
    room -= entry === undefined ? 0 : entryBytes(entry);
    if (room < 0 && found.length > 0) break;
    found.push({ pending, entry });
  }
  return found;
};

/** Redelivers pending entries. A deleted entry is returned without fields. */
const giveAgain = (keys: Keyspace, group: ConsumerGroup, found: readonly PendingDelivery[]): Reply => {
  for (const { pending, entry } of found)
    if (entry !== undefined) group.give({ ...pending, at: keys.time, deliveries: plus(pending.deliveries, 1) }, keys.time);
  return found.map(({ pending, entry }) => (entry === undefined ? [idText(pending.id), null] : entryReply(entry)));
};

/**
 * `XREADGROUP GROUP name consumer … STREAMS key … >|id …`. Returns null if only new entries were requested and there are none. Streams that
 * do not fit in the reply are omitted.
 */
export const xreadgroup = (keys: Keyspace, args: Words): Reply => {
  const reading = parseReadOptions(args, 'XREADGROUP');
  if (reading instanceof Failure) return reading;
  const { name, consumer } = reading.group!;
  for (const [i, key] of reading.keys.entries()) {
    if (keys.held(Stream, key)?.group(name) === undefined)
      return new Failure(`${noKeyOrGroup(key, name).error} in XREADGROUP with GROUP option`);
    const id = reading.ids[i]!;
    if (id === '$') return LAST_ID_NOT_ALLOWED;
    if (id !== '>' && parseId(id) === undefined) return BAD_ID;
  }
  const found: Reply[] = [];
  let room = MAX_REPLY_BYTES;
  for (const [i, key] of reading.keys.entries()) {
    const id = parseId(reading.ids[i]!);
    const stream = keys.held(Stream, key)!;
    const entries = id === undefined ? newEntries(stream, stream.group(name)!, reading.count ?? Number.POSITIVE_INFINITY, room) : [];
    const held = id === undefined ? [] : heldEntries(stream, stream.group(name)!, id, reading, room);
    const isFirst = room === MAX_REPLY_BYTES;
    for (const entry of [...entries, ...held.map(({ entry }) => entry)]) room -= entry === undefined ? 0 : entryBytes(entry);
    if (room < 0 && !isFirst) break;
    const isNothing = id === undefined && entries.length === 0;
    const given = changeGroup(
      keys,
      key,
      name,
      (group, own) => {
        group.see(consumer, keys.time);
        return id === undefined ? giveNew(keys, own, group, entries, reading) : giveAgain(keys, group, held);
      },
      // A read that finds nothing must not wake blocked clients.
      isNothing ? 'quietly' : 'telling',
    );
    if (!isNothing) found.push([key, given]);
  }
  return found.length === 0 ? null : found;
};

/** `XACK key group id …`. Returns the number of these ids that were pending. */
export const xack = (keys: Keyspace, [key, name, ...texts]: Words): Reply => {
  if (keys.held(Stream, key!)?.group(name!) === undefined) return 0;
  const ids = texts.map((text) => parseId(text));
  if (ids.includes(undefined)) return BAD_ID;
  return changeGroup(keys, key!, name!, (group) => ids.filter((id) => group.settle(id!)).length, 'quietly');
};
