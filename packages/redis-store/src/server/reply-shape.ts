import { MAX_REPLY_BYTES } from '../store/limits.js';
import { Failure, REPLY_TOO_LARGE, type Reply } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import { DoubleReply, MapReply, NULL_ARRAY, PairsReply, type ServerReply, SetReply } from './resp.js';

type Words = readonly string[];
type Shape = (replies: readonly Reply[], args: Words) => ServerReply;

/** Groups a flat array of alternating names and values into pairs. */
const paired = (
  words: readonly Reply[],
  value: (word: Reply) => ServerReply = (word) => word,
): readonly (readonly [Reply, ServerReply])[] =>
  Array.from({ length: words.length >> 1 }, (_, i) => [words[2 * i]!, value(words[2 * i + 1]!)] as const);

const double = (score: Reply): ServerReply => (typeof score === 'string' ? new DoubleReply(score) : score);

const withScores = (words: readonly Reply[]): ServerReply => new PairsReply(paired(words, double));
const scoresIfAsked: Shape = (words, args) => (args.slice(2).some((word) => /^WITHSCORES$/i.test(word)) ? withScores(words) : words);
/** Shapes the reply of ZPOPMIN and ZPOPMAX. Without a count, the member and its score are returned flat, not as a nested pair. */
const popped: Shape = (words, args) => (args.length > 1 ? withScores(words) : words.map((word, i) => (i === 1 ? double(word) : word)));
const poppedFirst: Shape = ([key, pairs]) => [
  key!,
  (pairs as readonly Reply[][]).map(([member, score]): ServerReply => [member!, double(score!)]),
];
const ranked: Shape = ([rank, score]) => [rank!, double(score!)];
const set: Shape = (members) => new SetReply(members);

/** Converts a reply of XINFO into a map, including the nested groups and consumers. */
const facts = (words: readonly Reply[]): MapReply =>
  new MapReply(
    paired(words).map(([name, value]) =>
      (name === 'groups' || name === 'consumers') && Array.isArray(value)
        ? ([name, (value as Reply[][]).map(facts)] as const)
        : [name, value],
    ),
  );

/** For each command, the conversion of the store's array reply into the richer RESP3 types. */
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

/** Commands whose empty result is a null array rather than a null string, if they have more than the given number of arguments. */
const NULL_ARRAY_COMMANDS: ReadonlyMap<string, number> = new Map([
  ...['LMPOP', 'BLMPOP', 'ZMPOP', 'BZMPOP', 'BLPOP', 'BRPOP', 'BZPOPMIN', 'BZPOPMAX', 'XREAD', 'XREADGROUP'].map(
    (name) => [name, 0] as const,
  ),
  ...['LPOP', 'RPOP'].map((name) => [name, 1] as const),
  ...['ZRANK', 'ZREVRANK'].map((name) => [name, 2] as const),
]);

/** Commands whose string reply is a single score. */
const SCORE_COMMANDS: ReadonlySet<string> = new Set(['ZSCORE', 'ZINCRBY', 'ZADD']);

const SCRIPT_COMMANDS: ReadonlySet<string> = new Set(['EVAL', 'EVALSHA']);

/**
 * Prefix of the error for an oversized reply within a script. The replicated text, which is fixed across versions, claims that nothing
 * happened, but that holds only for the one command.
 */
const TOO_LARGE_IN_SCRIPT = `${REPLY_TOO_LARGE.error} script:`;

const ofScript = (failure: Failure): Failure =>
  failure.error.startsWith(TOO_LARGE_IN_SCRIPT)
    ? new Failure(
        `ERR reply too large: the script has asked for more than ${MAX_REPLY_BYTES >> 20} MiB with one command, and what it wrote before stays.` +
          ` script:${failure.error.slice(TOO_LARGE_IN_SCRIPT.length)}`,
      )
    : failure;

/** True if `shapeReply` may change the store's reply to this call. */
export const hasShape = ({ command: { name } }: Call): boolean =>
  SHAPES.has(name) || NULL_ARRAY_COMMANDS.has(name) || SCORE_COMMANDS.has(name) || SCRIPT_COMMANDS.has(name);

/** Converts the store's reply to a call into the RESP types that the client expects. An error remains an error. */
export const shapeReply = ({ command, args }: Call, reply: Reply): ServerReply => {
  if (reply === null) return args.length > (NULL_ARRAY_COMMANDS.get(command.name) ?? Number.POSITIVE_INFINITY) ? NULL_ARRAY : null;
  if (reply instanceof Failure) return SCRIPT_COMMANDS.has(command.name) ? ofScript(reply) : reply;
  if (typeof reply === 'string') return SCORE_COMMANDS.has(command.name) ? new DoubleReply(reply) : reply;
  return Array.isArray(reply) ? (SHAPES.get(command.name)?.(reply, args) ?? reply) : reply;
};
