import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { Failure, NO_SUCH_KEY, NOT_AN_INTEGER, type Reply, Status, SYNTAX_ERROR, type Words, wrongArity } from '../reply.js';
import type { ConsumerGroup } from './consumer-group.js';
import { noGroup, noKeyOrGroup } from './group-commands.js';
import { lagOf } from './group-lag.js';
import { FIRST_ID, idText, isBefore, parseBound } from './ids.js';
import { entriesReply, entryReply, firstOf } from './replies.js';
import { Stream } from './stream.js';

/** Flattens an object into alternating names and values. */
const flat = (fields: Readonly<Record<string, Reply>>): Reply => Object.entries(fields).flat();

const pendingSummary = (group: ConsumerGroup): Reply => {
  if (group.size === 0) return [0, null, null, null];
  const withPending = group.consumers().filter(([, { pending }]) => pending > 0);
  return [
    group.size,
    idText(group.pendingAt(0)!.id),
    idText(group.pendingAt(group.size - 1)!.id),
    withPending.map(([name, { pending }]) => [name, String(pending)]),
  ];
};

/** `XPENDING key group [[IDLE ms] first last count [consumer]]`. Reports the unacknowledged entries. */
export const xpending = (keys: Keyspace, [key, name, ...words]: Words): Reply => {
  const hasIdle = /^IDLE$/i.test(words[0] ?? '');
  const [first, last, amount, consumer, ...rest] = words.slice(hasIdle ? 2 : 0);
  if (rest.length > 0 || (words.length > 0 && amount === undefined)) return SYNTAX_ERROR;
  const [minIdleMs, maxCount] = [hasIdle ? parseInteger(words[1]!) : 0, amount === undefined ? 0 : parseInteger(amount)];
  if (minIdleMs === undefined || maxCount === undefined) return NOT_AN_INTEGER;
  const [from, to] = [parseBound(first ?? '-', 'first'), parseBound(last ?? '+', 'last')];
  if (from instanceof Failure) return from;
  if (to instanceof Failure) return to;
  const group = keys.collection(Stream, key!)?.group(name!);
  if (group === undefined) return noKeyOrGroup(key!, name!);
  if (amount === undefined) return pendingSummary(group);
  const found: Reply[] = [];
  for (const pending of consumer === undefined ? group.pending(from) : group.pendingOf(consumer, from)) {
    if (found.length >= maxCount || isBefore(to, pending.id)) break;
    const idle = keys.time - pending.at;
    if (idle < minIdleMs) continue;
    found.push([idText(pending.id), pending.consumer, idle, pending.deliveries]);
  }
  return found;
};

/** Returns the XINFO fields of the stream itself. The radix tree sizes are estimates: Redis keeps about 100 entries per node. */
const streamFields = (stream: Stream): Readonly<Record<string, Reply>> => ({
  length: stream.size,
  'radix-tree-keys': Math.ceil(stream.size / 100),
  'radix-tree-nodes': Math.ceil(stream.size / 100) + 1,
  'last-generated-id': idText(stream.last),
  'max-deleted-entry-id': idText(stream.deleted),
  'entries-added': stream.added,
  'recorded-first-entry-id': idText(stream.first),
});

const streamInfo = (stream: Stream): Reply => {
  const [first, last] = [stream.at(0), stream.at(stream.size - 1)];
  return flat({
    ...streamFields(stream),
    groups: stream.groupCount,
    'first-entry': first === undefined ? null : entryReply(first),
    'last-entry': last === undefined ? null : entryReply(last),
  });
};

/** Builds the reply of XINFO STREAM FULL, with up to `maxCount` items in each list of entries. */
const fullStreamInfo = (stream: Stream, maxCount: number): Reply => {
  const entries = entriesReply(stream.entries(0, Math.min(stream.size, maxCount)), maxCount);
  if (entries instanceof Failure) return entries;
  return flat({
    ...streamFields(stream),
    entries,
    groups: stream.groups().map(([name, group]) => fullGroupInfo(name, group, stream, maxCount)),
  });
};

const fullGroupInfo = (name: string, group: ConsumerGroup, stream: Stream, maxCount: number): Reply => {
  const pending = firstOf(group.pending(FIRST_ID), maxCount).map(({ id, consumer, at, deliveries }) => [
    idText(id),
    consumer,
    at,
    deliveries,
  ]);
  const consumers = group.consumers().map(([consumer, { seenAt, activeAt = -1, pending: count }]) =>
    flat({
      ...{ name: consumer, 'seen-time': seenAt, 'active-time': activeAt, 'pel-count': count },
      pending: firstOf(group.pendingOf(consumer, FIRST_ID), maxCount).map(({ id, at, deliveries }) => [idText(id), at, deliveries]),
    }),
  );
  return flat({
    ...{ name, 'last-delivered-id': idText(group.last), 'entries-read': group.read ?? null, lag: lagOf(group, stream) },
    ...{ 'pel-count': group.size, pending, consumers },
  });
};

const groupsOf = (stream: Stream): Reply =>
  stream.groups().map(([name, group]) =>
    flat({
      ...{ name, consumers: group.consumerCount, pending: group.size, 'last-delivered-id': idText(group.last) },
      ...{ 'entries-read': group.read ?? null, lag: lagOf(group, stream) },
    }),
  );

const consumersOf = (group: ConsumerGroup, now: number): Reply =>
  group
    .consumers()
    .map(([name, { pending, seenAt, activeAt }]) =>
      flat({ name, pending, idle: now - seenAt, inactive: activeAt === undefined ? -1 : now - activeAt }),
    );

const HELP = ['XINFO STREAM <key> [FULL [COUNT <count>]]', 'XINFO GROUPS <key>', 'XINFO CONSUMERS <key> <group>'].map(
  (line) => new Status(line),
);

/** `XINFO STREAM key [FULL [COUNT n]]|GROUPS key|CONSUMERS key group`. */
export const xinfo = (keys: Keyspace, [word, key, ...words]: Words): Reply => {
  const subcommand = word!.toUpperCase();
  if (subcommand === 'HELP') return key === undefined ? HELP : wrongArity('xinfo|help');
  const unknown = new Failure(`ERR unknown subcommand or wrong number of arguments for '${word!.slice(0, 128)}'. Try XINFO HELP.`);
  if (key === undefined) return unknown;
  const stream = keys.collection(Stream, key);
  if (stream === undefined) return NO_SUCH_KEY;
  if (subcommand === 'GROUPS' && words.length === 0) return groupsOf(stream);
  if (subcommand === 'CONSUMERS' && words.length === 1) {
    const group = stream.group(words[0]!);
    return group === undefined ? noGroup(key, words[0]!) : consumersOf(group, keys.time);
  }
  if (subcommand !== 'STREAM') return unknown;
  if (words.length === 0) return streamInfo(stream);
  const [full, option, amount = '10', ...rest] = words;
  if (!/^FULL$/i.test(full!) || rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || words.length < 3))) return unknown;
  const count = parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  return fullStreamInfo(stream, count < 0 ? 10 : Number(count) || Number.POSITIVE_INFINITY);
};
