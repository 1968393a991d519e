import { MAX_REPLY_BYTES } from '../store/limits.js';
import { Failure, pairsOf, REPLY_TOO_LARGE, type Reply, type Words } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import { DoubleReply, MapReply, NULL_ARRAY, PairsReply, type ServerReply, SetReply } from './resp-encoder.js';

type Shape = (replies: readonly Reply[], args: Words) => ServerReply;

const double = (score: Reply): ServerReply => (typeof score === 'string' ? new DoubleReply(score) : score);

const withScores = (words: readonly Reply[]): ServerReply =>
  new PairsReply(pairsOf(words).map(([member, score]) => [member, double(score)]));
/** Returns the shape of a command whose options start at the argument `firstOption`. */
const scoresIfAsked =
  (firstOption: (args: Words) => number): Shape =>
  (words, args) =>
    args.slice(firstOption(args)).some((word) => /^WITHSCORES$/i.test(word)) ? withScores(words) : words;
/** Shapes the reply of ZPOPMIN and ZPOPMAX. Without a count, the member and its score are returned flat, not as a nested pair. */
const popped: Shape = (words, args) => (args.length > 1 ? withScores(words) : words.map((word, i) => (i === 1 ? double(word) : word)));
const poppedFirst: Shape = ([key, pairs]) => [
  key!,
  (pairs as readonly Reply[][]).map(([member, score]): ServerReply => [member!, double(score!)]),
];
const ranked: Shape = ([rank, score]) => [rank!, double(score!)];
const set: Shape = (members) => new SetReply(members);

/** Converts a reply of XINFO into a map, including the nested groups and consumers. */
const xinfoMap = (words: readonly Reply[]): MapReply =>
  new MapReply(
    pairsOf(words).map(([name, value]) =>
      (name === 'groups' || name === 'consumers') && Array.isArray(value)
        ? ([name, (value as Reply[][]).map(xinfoMap)] as const)
        : [name, value],
    ),
  );

/** By command name, the function that converts the store's plain array reply into a RESP3 type such as a map or a set. */
const SHAPES: ReadonlyMap<string, Shape> = new Map<string, Shape>([
  ['HGETALL', (words) => new MapReply(pairsOf(words))],
  ['LCS', (reply) => new MapReply(pairsOf(reply))],
  ['HRANDFIELD', (words, args) => (args.length > 2 ? new PairsReply(pairsOf(words)) : words)],
  ...['SMEMBERS', 'SUNION', 'SINTER', 'SDIFF', 'SPOP'].map((name) => [name, set] as const),
  ...['ZRANGE', 'ZREVRANGE', 'ZRANGEBYSCORE', 'ZREVRANGEBYSCORE'].map((name) => [name, scoresIfAsked(() => 3)] as const),
  ['ZRANDMEMBER', (words, args) => (args.length > 2 ? withScores(words) : words)],
  ...['ZUNION', 'ZINTER', 'ZDIFF'].map((name) => [name, scoresIfAsked(([keyCount]) => 1 + Number(keyCount))] as const),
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
  [
    'XINFO',
    (reply, [word]) => (/^STREAM$/i.test(word!) ? xinfoMap(reply) : /^HELP$/i.test(word!) ? reply : (reply as Reply[][]).map(xinfoMap)),
  ],
]);

/** Commands whose empty result is a null array rather than a null string, if they have more than the given number of arguments. */
const NULL_ARRAY_COMMANDS: ReadonlyMap<string, number> = new Map([
  ...['LMPOP', 'BLMPOP', 'ZMPOP', 'BZMPOP', 'BLPOP', 'BRPOP', 'BZPOPMIN', 'BZPOPMAX', 'XREAD', 'XREADGROUP'].map(
    (name) => [name, 0] as const,
  ),
  ...['LPOP', 'RPOP'].map((name) => [name, 1] as const),
  ...['ZRANK', 'ZREVRANK'].map((name) => [name, 2] as const),
]);

/** The sorted-set commands whose string reply is a single score, which RESP3 clients receive as a double. */
const SCORE_COMMANDS: ReadonlySet<string> = new Set(['ZSCORE', 'ZINCRBY', 'ZADD']);

const SCRIPT_COMMANDS: ReadonlySet<string> = new Set(['EVAL', 'EVALSHA']);

/**
 * Prefix of the error that the store gives when a command in a script has too large a reply. The server rewords it, because it wrongly says
 * that nothing happened although the script's earlier writes remain, and the store's own text must stay the same across releases.
 */
const TOO_LARGE_IN_SCRIPT = `${REPLY_TOO_LARGE.error} script:`;

const scriptFailure = (failure: Failure): Failure =>
  failure.error.startsWith(TOO_LARGE_IN_SCRIPT)
    ? new Failure(
        `ERR reply too large: the script requested more than ${MAX_REPLY_BYTES >> 20} MiB with one command. Its earlier writes are not rolled back.` +
          ` script:${failure.error.slice(TOO_LARGE_IN_SCRIPT.length)}`,
      )
    : failure;

/** True if `shapeReply` may change the store's reply to this call. */
export const hasShape = ({ command: { name } }: Call): boolean =>
  SHAPES.has(name) || NULL_ARRAY_COMMANDS.has(name) || SCORE_COMMANDS.has(name) || SCRIPT_COMMANDS.has(name);

/** Converts the store's reply to a call into the RESP types that the client expects. An error remains an error. */
export const shapeReply = ({ command, args }: Call, reply: Reply): ServerReply => {
  if (reply === null) return args.length > (NULL_ARRAY_COMMANDS.get(command.name) ?? Number.POSITIVE_INFINITY) ? NULL_ARRAY : null;
  if (reply instanceof Failure) return SCRIPT_COMMANDS.has(command.name) ? scriptFailure(reply) : reply;
  if (typeof reply === 'string') return SCORE_COMMANDS.has(command.name) ? new DoubleReply(reply) : reply;
  return Array.isArray(reply) ? (SHAPES.get(command.name)?.(reply, args) ?? reply) : reply;
};
