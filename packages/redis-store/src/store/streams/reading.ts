import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR, type Words } from '../reply.js';
import { after, BAD_ID, parseId } from './ids.js';
import { entriesThatFit, entryBytes, entryReply } from './replies.js';
import { Stream } from './stream.js';

export interface ReadOptions {
  /** The COUNT option: the max number of entries to return from each stream; undefined for no limit. */
  readonly count: number | undefined;
  /** The BLOCK timeout in ms: 0 waits indefinitely, and undefined does not block. */
  readonly block: number | undefined;
  /** The group and consumer of XREADGROUP; undefined for XREAD. */
  readonly group: { readonly name: string; readonly consumer: string } | undefined;
  /** True if XREADGROUP was given NOACK, so that the consumer need not acknowledge the entries that it receives. */
  readonly settled: boolean;
  readonly keys: Words;
  readonly ids: Words;
}

const groupOnlyOptionError = (option: string): Failure =>
  new Failure(`ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);
const NO_GROUP = new Failure('ERR Missing GROUP option for XREADGROUP');
const NEW_ID_NEEDS_GROUP = new Failure(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

/** Parses `[GROUP name consumer] [COUNT n] [BLOCK ms] [NOACK] STREAMS key … id …`. */
export const parseReadOptions = (words: Words, command: 'XREAD' | 'XREADGROUP'): ReadOptions | Failure => {
  const grouped = command === 'XREADGROUP';
  let group: ReadOptions['group'];
  let [count, block, noAck, at] = [undefined as number | undefined, undefined as number | undefined, false, 0];
  for (; at < words.length && !/^STREAMS$/i.test(words[at]!); at++) {
    const option = words[at]!.toUpperCase();
    const left = words.length - at - 1;
    if (/^(COUNT|BLOCK)$/.test(option) && left > 0) {
      const value = parseInteger(words[++at]!);
      if (value === undefined) return option === 'COUNT' ? NOT_AN_INTEGER : new Failure('ERR timeout is not an integer or out of range');
      if (value < 0 && option === 'BLOCK') return new Failure('ERR timeout is negative');
      if (option === 'BLOCK') block = Number(value);
      else count = value > 0 ? Number(value) : undefined;
    } else if (option === 'GROUP' && left > 1) {
      if (!grouped) return groupOnlyOptionError(option);
      group = { name: words[at + 1]!, consumer: words[at + 2]! };
      at += 2;
    } else if (option === 'NOACK') {
      if (!grouped) return groupOnlyOptionError(option);
      noAck = true;
    } else return SYNTAX_ERROR;
  }
  const rest = words.slice(at + 1);
  if (rest.length === 0) return SYNTAX_ERROR;
  if (rest.length % 2 !== 0)
    return new Failure(
      `ERR Unbalanced '${command.toLowerCase()}' list of streams: for each stream key an ID or '${grouped ? '>' : '$'}' must be specified.`,
    );
  if (grouped && group === undefined) return NO_GROUP;
  const half = rest.length / 2;
  return { count, block, group, settled: noAck, keys: rest.slice(0, half), ids: rest.slice(half) };
};

/**
 * Implements XREAD: returns the entries after the given ids, as many as fit in a reply, or null if there are none. `$` is the current last
 * id, so it yields nothing.
 */
export const xread = (keys: Keyspace, args: Words): Reply => {
  const options = parseReadOptions(args, 'XREAD');
  if (options instanceof Failure) return options;
  const found: Reply[] = [];
  let bytesLeft = MAX_REPLY_BYTES;
  for (const [i, key] of options.keys.entries()) {
    const text = options.ids[i]!;
    const id = parseId(text);
    if (id === undefined && text !== '$') return text === '>' ? NEW_ID_NEEDS_GROUP : BAD_ID;
    const stream = keys.collection(Stream, key);
    const next = id && after(id);
    if (stream === undefined || next === undefined) continue;
    const from = stream.countBefore(next);
    if (from === stream.size) continue;
    const entries = entriesThatFit(stream.entries(from), options.count ?? Number.POSITIVE_INFINITY, bytesLeft);
    for (const entry of entries) bytesLeft -= entryBytes(entry);
    if (bytesLeft < 0 && found.length > 0) break;
    found.push([key, entries.map(entryReply)]);
  }
  return found.length === 0 ? null : found;
};
