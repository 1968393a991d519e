import { MAX_REPLY_BYTES } from '../store/limits.js';
import { Failure, REPLY_TOO_LARGE, type Reply } from '../store/reply.js';
import type { Call } from '../store/request.js';
import { type DoorReply, DoubleReply, MapReply, NO_ARRAY, PairsReply, SetReply } from './resp.js';

type Words = readonly string[];
type Shape = (replies: readonly Reply[], args: Words) => DoorReply;

/** Names and values, one after the other, as pairs. */
const paired = (words: readonly Reply[], value: (word: Reply) => DoorReply = (word) => word): readonly (readonly [Reply, DoorReply])[] =>
  Array.from({ length: words.length >> 1 }, (_, i) => [words[2 * i]!, value(words[2 * i + 1]!)] as const);

const double = (score: Reply): DoorReply => (typeof score === 'string' ? new DoubleReply(score) : score);

const withScores = (words: readonly Reply[]): DoorReply => new PairsReply(paired(words, double));
const scoresIfAsked: Shape = (words, args) => (args.slice(2).some((word) => /^WITHSCORES$/i.test(word)) ? withScores(words) : words);
/** A lone member is no pair within an array. */
const popped: Shape = (words, args) => (args.length > 1 ? withScores(words) : words.map((word, i) => (i === 1 ? double(word) : word)));
const poppedFirst: Shape = ([key, pairs]) => [
  key!,
  (pairs as readonly Reply[][]).map(([member, score]): DoorReply => [member!, double(score!)]),
];
const ranked: Shape = ([rank, score]) => [rank!, double(score!)];
const set: Shape = (members) => new SetReply(members);

/** What XINFO tells: names with values, and among these groups and consumers, of whom the same is told. */
const facts = (words: readonly Reply[]): MapReply =>
  new MapReply(
    paired(words).map(([name, value]) =>
      (name === 'groups' || name === 'consumers') && Array.isArray(value)
        ? ([name, (value as Reply[][]).map(facts)] as const)
        : [name, value],
    ),
  );

/** What a client gets of replies for which RESP3 has more than the store says. */
const SHAPES: ReadonlyMap<string, Shape> = new Map<string, Shape>([
  ['HGETALL', (words) => new MapReply(paired(words))],
  ['LCS', (told) => new MapReply(paired(told))],
  ['HRANDFIELD', (words, args) => (args.length > 2 ? new PairsReply(paired(words)) : words)],
  ...['SMEMBERS', 'SUNION', 'SINTER', 'SDIFF', 'SPOP'].map((name) => [name, set] as const),
  ...['ZRANGE', 'ZREVRANGE', 'ZRANGEBYSCORE', 'ZREVRANGEBYSCORE'].map((name) => [name, scoresIfAsked] as const),
  ['ZRANDMEMBER', (words, args) => (args.length > 2 ? withScores(words) : words)],
  ...['ZUNION', 'ZINTER', 'ZDIFF'].map((name) => [name, scoresIfAsked] as const),
  ...['ZMPOP', 'BZMPOP'].map((name) => [name, poppedFirst] as const),
  ...['ZRANK', 'ZREVRANK'].map((name) => [name, ranked] as const),
  ['ZPOPMIN', popped],
  ['ZPOPMAX', popped],
  ['ZMSCORE', (scores) => scores.map(double)],
  ...['BZPOPMIN', 'BZPOPMAX'].map(
    (name) => [name, (words: readonly Reply[]) => words.map((word, i) => (i === 2 ? double(word) : word))] as const,
  ),
  ...['XREAD', 'XREADGROUP'].map(
    (name) => [name, (streams: readonly Reply[]) => new MapReply(streams as readonly (readonly [Reply, Reply])[], 'nested')] as const,
  ),
  ['XINFO', (told, [word]) => (/^STREAM$/i.test(word!) ? facts(told) : /^HELP$/i.test(word!) ? told : (told as Reply[][]).map(facts))],
]);

/** Those that answer, where there is nothing, that there is no array: if they have more words than these. */
const ARRAYS: ReadonlyMap<string, number> = new Map([
  ...['LMPOP', 'BLMPOP', 'ZMPOP', 'BZMPOP', 'BLPOP', 'BRPOP', 'BZPOPMIN', 'BZPOPMAX', 'XREAD', 'XREADGROUP'].map(
    (name) => [name, 0] as const,
  ),
  ...['LPOP', 'RPOP'].map((name) => [name, 1] as const),
  ...['ZRANK', 'ZREVRANK'].map((name) => [name, 2] as const),
]);

/** Those that answer a score alone. */
const SCORES: ReadonlySet<string> = new Set(['ZSCORE', 'ZINCRBY', 'ZADD']);

const SCRIPTS: ReadonlySet<string> = new Set(['EVAL', 'EVALSHA']);

/** In the log it says that nothing happened, as in all versions: that is true of the command alone. */
const TOO_LARGE_WITHIN = `${REPLY_TOO_LARGE.error} script:`;

const ofScript = (failure: Failure): Failure =>
  failure.error.startsWith(TOO_LARGE_WITHIN)
    ? new Failure(
        `ERR reply too large: the script has asked for more than ${MAX_REPLY_BYTES >> 20} MiB with one command, and what it wrote before stays.` +
          ` script:${failure.error.slice(TOO_LARGE_WITHIN.length)}`,
      )
    : failure;

/** Whether `shaped` may change what the store answers. */
export const hasShape = ({ command: { name } }: Call): boolean =>
  SHAPES.has(name) || ARRAYS.has(name) || SCORES.has(name) || SCRIPTS.has(name);

/** What a client is answered to a call. An error stays one. */
export const shaped = ({ command, args }: Call, reply: Reply): DoorReply => {
  if (reply === null) return args.length > (ARRAYS.get(command.name) ?? Number.POSITIVE_INFINITY) ? NO_ARRAY : null;
  if (reply instanceof Failure) return SCRIPTS.has(command.name) ? ofScript(reply) : reply;
  if (typeof reply === 'string') return SCORES.has(command.name) ? new DoubleReply(reply) : reply;
  return Array.isArray(reply) ? (SHAPES.get(command.name)?.(reply, args) ?? reply) : reply;
};
