import { type Integer, parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_VALUE_BYTES } from '../limits.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR, VALUE_TOO_LARGE, type Words, wrongArity } from '../reply.js';
import { after, BAD_ID, idText, isBefore, parseBound, parseId, type StreamId } from './ids.js';
import { entriesReply } from './replies.js';
import { Stream } from './stream.js';
import { parseStreamOptions, parseTrimStrategy, surplus, trim } from './trimming.js';

const ID_NOT_INCREASING = new Failure('ERR The ID specified in XADD is equal or smaller than the target stream top item');
const ID_IS_ZERO = new Failure('ERR The ID specified in XADD must be greater than 0-0');
const EXHAUSTED = new Failure('ERR The stream has exhausted the last possible ID, unable to add more items');

/** The id requested for a new entry: `*`, `ms-*`, or a complete id. */
type RequestedId = StreamId | { readonly ms: Integer | undefined };

const AUTO_ID: RequestedId = { ms: undefined };

const parseRequestedId = (text: string): RequestedId | Failure => {
  if (text === '*') return AUTO_ID;
  const explicitMs = /^([^-]+)-\*$/.exec(text)?.[1];
  const id = parseId(explicitMs ?? text);
  if (id === undefined) return BAD_ID;
  if (explicitMs !== undefined) return { ms: id.ms };
  return id.ms === 0 && id.seq === 0 ? ID_IS_ZERO : id;
};

/**
 * Returns the id for a new stream entry, or an error if it would not be greater than the last id. `now` is the replicated clock (log time),
 * in ms.
 */
const nextId = (requested: RequestedId, { last }: Stream, now: number): StreamId | Failure => {
  if ('seq' in requested) return isBefore(last, requested) ? requested : ID_NOT_INCREASING;
  const { ms = isBefore(last, { ms: now, seq: 0 }) ? now : last.ms } = requested;
  if (ms === last.ms) {
    const next = after(last) ?? EXHAUSTED;
    // An explicit `ms-*` must not overflow into the next millisecond.
    return next instanceof Failure || requested.ms === undefined || next.ms === ms ? next : ID_NOT_INCREASING;
  }
  return ms > last.ms ? { ms, seq: 0 } : ID_NOT_INCREASING;
};

/** `XADD key [NOMKSTREAM] [MAXLEN|MINID …] id name value …`. */
export const xadd = (keys: Keyspace, words: Words): Reply => {
  const key = words[0];
  const options = parseStreamOptions(words);
  if (options instanceof Failure) return options;
  const id = words[options.end];
  const fields = words.slice(options.end + 1);
  const requested = id === undefined ? BAD_ID : parseRequestedId(id);
  if (requested === BAD_ID) return BAD_ID;
  if (options.problem !== undefined) return options.problem;
  if (fields.length === 0 || fields.length % 2 !== 0) return wrongArity('xadd');
  if (requested instanceof Failure) return requested;
  if (fields.reduce((sum, { length }) => sum + length, 0) > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  const stream = keys.collection(Stream, key!);
  if (stream === undefined && !options.creates) return null;
  const next = nextId(requested, stream ?? new Stream({}), keys.time);
  if (next instanceof Failure) return next;
  keys.change(Stream, key!, (own) => {
    own.add({ id: next, fields });
    if (options.trimming !== undefined) trim(own, options.trimming);
  });
  return idText(next);
};

export const xtrim = (keys: Keyspace, words: Words): Reply => {
  const key = words[0];
  const trimming = parseTrimStrategy(words);
  if (trimming instanceof Failure) return trimming;
  const stream = keys.collection(Stream, key!);
  if (stream === undefined || surplus(stream, trimming) === 0) return 0;
  return keys.change(Stream, key!, (own) => trim(own, trimming));
};

export const xlen = (keys: Keyspace, [key]: Words): Reply => keys.collection(Stream, key!)?.size ?? 0;

export const xdel = (keys: Keyspace, [key, ...texts]: Words): Reply => {
  if (keys.collection(Stream, key!) === undefined) return 0;
  const ids = texts.map((text) => parseId(text));
  if (ids.includes(undefined)) return BAD_ID;
  return keys.change(Stream, key!, (stream) => {
    let deleted = 0;
    for (const id of ids as StreamId[]) {
      const index = stream.countBefore(id);
      const found = stream.at(index);
      if (found === undefined || isBefore(id, found.id)) continue;
      stream.removeAt(index);
      if (isBefore(stream.deleted, id)) stream.deleted = id;
      deleted++;
    }
    return deleted;
  });
};

/** Returns the implementation of `XRANGE key first last [COUNT n]` or XREVRANGE, which list a stream's entries between two ids. */
const rangeCommand =
  (reversed: boolean) =>
  (keys: Keyspace, [key, ...words]: Words): Reply => {
    const [one, other, option, amount, ...rest] = words;
    const [first, last] = reversed ? [other!, one!] : [one!, other!];
    const [from, to] = [parseBound(first, 'first'), parseBound(last, 'last')];
    if (from instanceof Failure) return from;
    if (to instanceof Failure) return to;
    if (rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || amount === undefined))) return SYNTAX_ERROR;
    const maxCount = amount === undefined ? Number.POSITIVE_INFINITY : parseInteger(amount);
    if (maxCount === undefined) return NOT_AN_INTEGER;
    const stream = keys.collection(Stream, key!);
    if (stream === undefined) return [];
    if (maxCount <= 0) return null;
    const exclusiveEnd = after(to);
    const span = [stream.countBefore(from), exclusiveEnd === undefined ? stream.size : stream.countBefore(exclusiveEnd)] as const;
    return entriesReply(reversed ? stream.backwards(...span) : stream.entries(...span), Number(maxCount));
  };

export const xrange = rangeCommand(false);
export const xrevrange = rangeCommand(true);
