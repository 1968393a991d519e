import type { Databases } from '../databases.js';
import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { checkPickCount, randomSample } from '../random-sample.js';
import { NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, type Words } from '../reply.js';
import { memberScanCommand } from '../scan-options.js';
import { membersReply, scoreText } from './scores.js';
import { type ScoredMember, SortedSet } from './sorted-set.js';

export const zrem = (keys: Keyspace, [key, ...members]: Words): Reply => {
  if (keys.collection(SortedSet, key!) === undefined) return 0;
  return keys.change(SortedSet, key!, (set) => members.filter((member) => set.delete(member)).length);
};

export const zcard = (keys: Keyspace, [key]: Words): Reply => keys.collection(SortedSet, key!)?.size ?? 0;

const scoreIn = (set: SortedSet | undefined, member: string): Reply => {
  const score = set?.scoreOf(member);
  return score === undefined ? null : scoreText(score);
};

export const zscore = (keys: Keyspace, [key, member]: Words): Reply => scoreIn(keys.collection(SortedSet, key!), member!);

export const zmscore = (keys: Keyspace, [key, ...members]: Words): Reply => {
  const set = keys.collection(SortedSet, key!);
  return members.map((member) => scoreIn(set, member));
};

/**
 * Returns the implementation of `ZRANK key member [WITHSCORE]` or ZREVRANK, which give a member's position counted from the lowest or
 * highest score.
 */
const rankCommand =
  (from: 'lowest' | 'highest') =>
  (keys: Keyspace, [key, member, word, ...rest]: Words): Reply => {
    if (rest.length > 0 || (word !== undefined && !/^WITHSCORE$/i.test(word))) return SYNTAX_ERROR;
    const set = keys.collection(SortedSet, key!);
    const rank = set?.rankOf(member!);
    if (rank === undefined) return null;
    const position = from === 'lowest' ? rank : set!.size - 1 - rank;
    return word === undefined ? position : [position, scoreIn(set, member!)];
  };

export const zrank = rankCommand('lowest');
export const zrevrank = rankCommand('highest');

/**
 * `ZSCAN key cursor [MATCH pattern] [COUNT n]`. The cursor is a position in the members' hash order, which changes of score do not affect.
 */
export const zscan = memberScanCommand(SortedSet, (entry: ScoredMember) => membersReply([entry], true));

/** `ZRANDMEMBER key [count [WITHSCORES]]`. With a negative count, members may repeat. */
export const zrandmember = (keys: Keyspace, [key, amount, word, ...rest]: Words, databases: Databases): Reply => {
  const count = amount === undefined ? 1 : parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  if (rest.length > 0 || (word !== undefined && !/^WITHSCORES$/i.test(word))) return SYNTAX_ERROR;
  const tooMany = checkPickCount(count, 'members', word !== undefined);
  if (tooMany !== undefined) return tooMany;
  const set = keys.collection(SortedSet, key!);
  if (set === undefined) return amount === undefined ? null : [];
  const picked = randomSample(set, Number(count), databases);
  if (amount === undefined) return picked[0]!.key;
  const replies = membersReply(picked, word !== undefined);
  return replyWeight(replies) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : replies;
};
