import { parseInteger } from '../integers.js';
import { Failure, NOT_AN_INTEGER, SYNTAX_ERROR } from '../reply.js';
import { BAD_ID, parseId, type StreamId } from './ids.js';
import type { Stream } from './stream.js';

/** How to trim a stream: `keep` is the number of newest entries to keep, or the min id. At most `maxRemoved` entries are removed. */
export interface TrimStrategy {
  readonly keep: number | StreamId;
  readonly most: number;
}

export interface StreamOptions {
  readonly trimming: TrimStrategy | undefined;
  /** True if XADD may create the stream when the key does not exist; false with NOMKSTREAM. */
  readonly creates: boolean;
  /** Index of the first command argument after the parsed options. For XADD, that is the new entry's id. */
  readonly end: number;
  /** The error reply if the given XADD or XTRIM options cannot be combined; otherwise undefined. */
  readonly problem: Failure | undefined;
}

const incompatible = (what: string): Failure => new Failure(`ERR syntax error, ${what}`);

/**
 * Parses `MAXLEN|MINID [=|~] threshold`, `LIMIT n` and `NOMKSTREAM` after the key, in any order. With `~`, Redis may keep more entries than
 * requested; this store always trims exactly.
 */
export const parseStreamOptions = (words: readonly string[]): StreamOptions | Failure => {
  let keep: number | StreamId | undefined;
  let maxRemoved: number | undefined;
  let creates = true;
  let isApproximate = false;
  let at = 1;
  for (; at < words.length && words[at] !== '*'; at++) {
    const option = words[at]!.toUpperCase();
    if (option === 'NOMKSTREAM') creates = false;
    else if (at + 1 === words.length) break;
    else if (option === 'LIMIT') {
      const limit = parseInteger(words[++at]!);
      if (limit === undefined) return NOT_AN_INTEGER;
      if (limit < 0) return new Failure('ERR The LIMIT argument must be >= 0.');
      maxRemoved = Number(limit);
    } else if (option === 'MAXLEN' || option === 'MINID') {
      if (keep !== undefined) return incompatible('MAXLEN and MINID options at the same time are not compatible');
      isApproximate = words[at + 1] === '~';
      if (at + 2 < words.length && (isApproximate || words[at + 1] === '=')) at++;
      const threshold = words[++at]!;
      const length = option === 'MAXLEN' ? parseInteger(threshold) : 0;
      if (length === undefined) return NOT_AN_INTEGER;
      if (length < 0) return new Failure('ERR The MAXLEN argument must be >= 0.');
      keep = option === 'MAXLEN' ? Number(length) : parseId(threshold);
      if (keep === undefined) return BAD_ID;
    } else break;
  }
  const trimming = keep === undefined ? undefined : { keep, most: maxRemoved || Number.POSITIVE_INFINITY };
  const missing = keep === undefined && maxRemoved !== 0 ? 'specifying a trimming strategy' : 'the special ~ option';
  const problem = maxRemoved === undefined || isApproximate ? undefined : incompatible(`LIMIT cannot be used without ${missing}`);
  return { trimming, creates, end: at, problem };
};

/** Parses the arguments of XTRIM, which must be a trimming strategy and nothing else. */
export const parseTrimStrategy = (words: readonly string[]): TrimStrategy | Failure => {
  const options = parseStreamOptions(words);
  if (options instanceof Failure) return options;
  if (options.end < words.length || !options.creates) return SYNTAX_ERROR;
  return options.problem ?? options.trimming ?? incompatible('XTRIM must be called with a trimming strategy');
};

/** Returns the number of leading entries that trimming would remove. */
export const surplus = (stream: Stream, { keep, most: maxRemoved }: TrimStrategy): number =>
  Math.min(maxRemoved, typeof keep === 'number' ? Math.max(0, stream.size - keep) : stream.countBefore(keep));

/** Trims a stream, and returns the number of entries removed. */
export const trim = (stream: Stream, trimming: TrimStrategy): number => {
  const count = surplus(stream, trimming);
  for (let i = 0; i < count; i++) stream.removeAt(0);
  return count;
};
