import * as fc from 'fast-check';

/** One key of each type. The bitmap is long enough to be paged. */
export const SETUP: readonly (readonly string[])[] = `
  MSET s hello-world n 10 t yellow-sword
  SETBIT b 40000 1
  HSET h a 1 b 2 c 3
  RPUSH l a b c a b c a
  SADD set a b c d
  ZADD z 1 a 2 b 3 c 4 d 5 e
  ZADD lex 0 a 0 b 0 c 0 d
  XADD x 1-1 f 1
  XADD x 2-0 f 2
  XADD x 2-1 f 3
  XADD x 5-0 f 4
  XGROUP CREATE x g 0
  XREADGROUP GROUP g me COUNT 3 STREAMS x >`
  .trim()
  .split('\n')
  .map((line) => line.trim().split(' '));

/** Every place where a command takes a number (`#`), a score bound (`%`) or a stream id (`@`). Alternatives are separated by `|`. */
export const TEMPLATES: readonly string[] = `
  SET n #; SET s v EX|PX|EXAT|PXAT #; SETEX s # v; PSETEX s # v; GETEX s EX|PX|EXAT|PXAT #; INCR n; DECR n; INCRBY n #; DECRBY n #; INCRBYFLOAT n #
  GETRANGE s|b # #; SUBSTR s # #; SETRANGE s|b|new # xy; APPEND b|n #; LCS s t IDX MINMATCHLEN #
  SETBIT s|b|new # 0|1; SETBIT s 3 #; GETBIT s|b #; BITCOUNT s|b # #; BITCOUNT s|b # # BIT|BYTE; BITPOS s #; BITPOS s|b 0|1 #; BITPOS s|b 0|1 # # BIT|BYTE
  BITFIELD s|b|new OVERFLOW WRAP|SAT|FAIL INCRBY i1|u7|i33|u63|i64 0|5|4093 #; BITFIELD s|b|new SET i9|u63|i64 # #; BITFIELD_RO s|b|new GET i9|u63|i64 #
  HSET h a #; HINCRBY h a #; HINCRBYFLOAT h a #; HRANDFIELD h|none #; HRANDFIELD h # WITHVALUES; HSCAN h 0 COUNT #; HSCAN h #
  EXPIRE s #; PEXPIRE s #; EXPIREAT s #; PEXPIREAT s #; SCAN 0 COUNT #; SCAN #; MOVE s #; COPY s new DB #; SWAPDB # #; MEMORY USAGE s SAMPLES #
  SORT l|z ALPHA LIMIT # #; SORT_RO l|z BY nosort LIMIT # # ASC|DESC; SORT l|z ALPHA LIMIT # # STORE new; SORT numbers; RPUSH numbers #
  LPOP l|none #; RPOP l #; LRANGE l # #; LTRIM l # #; LINDEX l #; LSET l # v; LREM l # a; LPOS l a RANK|COUNT|MAXLEN #; LPOS l a RANK # COUNT # MAXLEN #
  LMPOP # l LEFT; LMPOP 1 l RIGHT COUNT #; BLMPOP # 1 l LEFT; BLMPOP 0 # l LEFT COUNT #; BLPOP l #; BRPOP l #; BRPOPLPUSH l new #; BLMOVE l new LEFT RIGHT #
  SPOP none #; SPOP set #; SRANDMEMBER set|none #; SSCAN set 0 COUNT #; SSCAN set #; SINTERCARD # set set; SINTERCARD 2 set set LIMIT #
  ZADD z # a|f; ZADD z GT|LT|XX|NX CH # a|f; ZADD z INCR # a|f; ZINCRBY z # a|f; ZCOUNT z % %; ZRANGE z # # WITHSCORES; ZRANGE z # # REV; ZREVRANGE z # #
  ZRANGE z % % BYSCORE LIMIT # #; ZRANGE z +inf -inf BYSCORE REV LIMIT # #; ZRANGE z 0 -1 LIMIT # #; ZRANGE lex - + BYLEX LIMIT # #
  ZRANGEBYSCORE z % %; ZRANGEBYSCORE z -inf +inf LIMIT # #; ZREVRANGEBYSCORE z % % LIMIT # #; ZRANGEBYLEX lex - + LIMIT # #; ZREVRANGEBYLEX lex + - LIMIT # #
  ZREMRANGEBYRANK z # #; ZREMRANGEBYSCORE z % %; ZPOPMIN z #; ZPOPMAX z #; BZPOPMIN z #; BZPOPMAX z #; ZMPOP # z MIN; ZMPOP 1 z MAX COUNT #; BZMPOP # # z MIN COUNT #
  ZRANDMEMBER z|none #; ZRANDMEMBER z # WITHSCORES; ZSCAN z 0 COUNT #; ZSCAN z #; ZRANGESTORE new z # #; ZRANGESTORE new z # # REV; ZRANGESTORE new z % % BYSCORE LIMIT # #
  ZUNION # z lex; ZUNION 2 z lex WEIGHTS # # WITHSCORES; ZINTER 2 z lex WEIGHTS # # AGGREGATE SUM|MIN|MAX WITHSCORES; ZDIFF # z lex; ZINTERCARD # z lex; ZINTERCARD 2 z lex LIMIT #
  ZUNIONSTORE new 2 z lex WEIGHTS # #; ZINTERSTORE new 2 z lex WEIGHTS # #; ZDIFFSTORE new # z lex
  XADD x @ f v; XADD x #-* f v; XADD x MAXLEN # 9-9 f v; XADD x MINID @ 9-9 f v; XTRIM x MAXLEN #; XTRIM x MINID @; XTRIM x MAXLEN ~ 9 LIMIT #; XDEL x @
  XRANGE x @ @; XRANGE x (@ + COUNT #; XREVRANGE x (@ -; XREVRANGE x + @ COUNT #; XREAD COUNT # STREAMS x @; XREAD BLOCK # STREAMS x 0
  XREADGROUP GROUP g me COUNT # STREAMS x >; XREADGROUP GROUP g me BLOCK # STREAMS x @; XACK x g @; XPENDING x g @ @ #; XPENDING x g IDLE # - + 0 me
  XCLAIM x g you 0 @ JUSTID; XCLAIM x g you # 9-9; XCLAIM x g you 0 1-1 IDLE|TIME|RETRYCOUNT #; XCLAIM x g you 0 1-1 LASTID @; XAUTOCLAIM x g you 0 @ COUNT #
  XGROUP SETID x g @; XGROUP SETID x g 0 ENTRIESREAD #; XGROUP CREATE x other @ ENTRIESREAD #; XSETID x @; XSETID x @ ENTRIESADDED # MAXDELETEDID @; XINFO STREAM x FULL COUNT #
  EVAL return(#KEYS) # a b; EVAL_RO return(#KEYS) # a b; EVALSHA 0000000000000000000000000000000000000000 #; EVALSHA_RO 0000000000000000000000000000000000000000 #`
  .trim()
  .split(/\s*[;\n]\s*/);

/** The commands that take no number. */
export const WITHOUT_NUMBERS: readonly string[] = `
  GET GETDEL MGET MSET STRLEN SETNX MSETNX GETSET DELEX BITOP HSETNX HMSET HGET HMGET HGETALL HKEYS HVALS HDEL HLEN HEXISTS HSTRLEN
  DEL EXISTS TTL PTTL EXPIRETIME PEXPIRETIME PERSIST TYPE UNLINK TOUCH RENAME RENAMENX KEYS RANDOMKEY OBJECT TIME DBSIZE FLUSHALL FLUSHDB DEBUG SCRIPT
  LPUSH LPUSHX RPUSHX LLEN LINSERT RPOPLPUSH LMOVE SADD SREM SCARD SMEMBERS SISMEMBER SMISMEMBER SMOVE SUNION SINTER SDIFF SUNIONSTORE SINTERSTORE SDIFFSTORE
  ZREM ZSCORE ZMSCORE ZCARD ZRANK ZREVRANK ZLEXCOUNT ZREMRANGEBYLEX XLEN`
  .trim()
  .split(/\s+/);

const nearPowers = fc
  .tuple(fc.constantFrom(31n, 32n, 53n, 54n, 60n, 62n, 63n, 64n), fc.bigInt(-2n, 2n), fc.constantFrom(1n, 1n, -1n))
  .map(([power, offset, sign]) => String(sign * (2n ** power + offset)));

export const UNUSUAL = [
  ...[
    '10000000000000000',
    '10000000000000008',
    '-10000000000000000',
    '40000',
    '5000',
    '511',
    '512',
    '1700000000000',
    '1234567890123456789',
  ],
  ...[
    '0.5',
    '-1.5',
    '19.99',
    '1.0',
    '.5',
    '5.',
    '1e2',
    '1e16',
    '1e19',
    '1e21',
    '1.5e-6',
    '1e-7',
    '1e308',
    '1e400',
    '-1e400',
    '1e-400',
    '5e-324',
  ],
  ...['inf', '-inf', '+inf', 'Infinity', 'nan', '-0', '+1', '01', '0x10', '0x1.8p1', '', ' 1', '1 ', '1e', '9'.repeat(30)],
];

export const NUMBER: fc.Arbitrary<string> = fc.oneof(
  { weight: 4, arbitrary: fc.integer({ min: -8, max: 8 }).map(String) },
  { weight: 3, arbitrary: nearPowers },
  { weight: 3, arbitrary: fc.constantFrom(...UNUSUAL) },
);

const PLACEHOLDERS: Readonly<Record<string, fc.Arbitrary<string>>> = {
  '#': NUMBER,
  '%': fc.tuple(fc.constantFrom('', '('), NUMBER).map((parts) => parts.join('')),
  '@': fc.array(NUMBER, { minLength: 1, maxLength: 2 }).map((parts) => parts.join('-')),
};

const wordOf = (word: string): fc.Arbitrary<string> => {
  const [, before, placeholder, after] = /^(\(?)([#%@])(-\*|)$/.exec(word) ?? [];
  return placeholder === undefined ? fc.constantFrom(...word.split('|')) : PLACEHOLDERS[placeholder]!.map((text) => before + text + after);
};

/** Commands of the form of a template. */
export const commandsLike = (template: string): fc.Arbitrary<string[]> => fc.tuple(...template.split(' ').map(wordOf));
