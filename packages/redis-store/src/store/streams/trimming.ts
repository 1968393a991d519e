import { parseInteger } from '../integers.js';
import { Failure, NOT_AN_INTEGER, SYNTAX_ERROR } from '../reply.js';
import { BAD_ID, parseId, type StreamId } from './ids.js';
import type { Stream } from './stream.js';

/** What is to stay of a stream: the last entries, or those from an id on. At most so many others go. */
export interface Trimming {
  readonly keep: number | StreamId;
  readonly most: number;
}

/** What stands before the id of XADD, or behind the key of XTRIM. */
export interface StreamOptions {
  readonly trimming: Trimming | undefined;
  /** Whether there may be a new stream. */
  readonly creates: boolean;
  /** The place of the first word behind it. */
  readonly end: number;
  /** What is wrong with all of it together. */
  readonly problem: Failure | undefined;
}

const incompatible = (what: string): Failure => new Failure(`ERR syntax error, ${what}`);

/**
 * `MAXLEN|MINID [=|~] threshold`, `LIMIT n` and `NOMKSTREAM` behind the key, in any order. With `~` Redis may leave more than asked for. Here that is exact too.
 */
export const parseStreamOptions = (words: readonly string[]): StreamOptions | Failure => {
  let keep: number | StreamId | undefined;
  let most: number | undefined;
  let creates = true;
  let about = false;
  let at = 1;
  for (; at < words.length && words[at] !== '*'; at++) {
    const option = words[at]!.toUpperCase();
    if (option === 'NOMKSTREAM') creates = false;
    else if (at + 1 === words.length) break;
    else if (option === 'LIMIT') {
      const limit = parseInteger(words[++at]!);
      if (limit === undefined) return NOT_AN_INTEGER;
      if (limit < 0) return new Failure('ERR The LIMIT argument must be >= 0.');
      most = Number(limit);
    } else if (option === 'MAXLEN' || option === 'MINID') {
      if (keep !== undefined) return incompatible('MAXLEN and MINID options at the same time are not compatible');
      about = words[at + 1] === '~';
      if (at + 2 < words.length && (about || words[at + 1] === '=')) at++;
      const threshold = words[++at]!;
      const length = option === 'MAXLEN' ? parseInteger(threshold) : 0;
      if (length === undefined) return NOT_AN_INTEGER;
      if (length < 0) return new Failure('ERR The MAXLEN argument must be >= 0.');
      keep = option === 'MAXLEN' ? Number(length) : parseId(threshold);
      if (keep === undefined) return BAD_ID;
    } else break;
  }
  const trimming = keep === undefined ? undefined : { keep, most: most || Number.POSITIVE_INFINITY };
  const missing = keep === undefined && most !== 0 ? 'specifying a trimming strategy' : 'the special ~ option';
  const problem = most === undefined || about ? undefined : incompatible(`LIMIT cannot be used without ${missing}`);
  return { trimming, creates, end: at, problem };
};

/** What XTRIM names, which has to be something and nothing more. */
export const parseTrimming = (words: readonly string[]): Trimming | Failure => {
  const options = parseStreamOptions(words);
  if (options instanceof Failure) return options;
  if (options.end < words.length || !options.creates) return SYNTAX_ERROR;
  return options.problem ?? options.trimming ?? incompatible('XTRIM must be called with a trimming strategy');
};

/** How many entries go, from the first on. */
export const surplus = (stream: Stream, { keep, most }: Trimming): number =>
  Math.min(most, typeof keep === 'number' ? Math.max(0, stream.size - keep) : stream.countBefore(keep));

/** Returns how many went. */
export const trim = (stream: Stream, trimming: Trimming): number => {
  const count = surplus(stream, trimming);
  for (let i = 0; i < count; i++) stream.removeAt(0);
  return count;
};
