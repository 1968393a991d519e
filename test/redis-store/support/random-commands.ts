/** A seeded generator of integers from 0 up to `below`. */
export type Random = (below: number) => number;

export const setupCommands = (seed: number): Random => {
  let state = seed | 0;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below;
  };
};

/** The values of each placeholder. Each word of a command below is a placeholder or a literal. */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  key: ['a', 'b', 'c', 'd'],
  value: [
    '',
    '1',
    '-7',
    'x',
    'hello',
    '\0\xff',
    '12.5',
    '9223372036854775806',
    '007',
    'a longer value, which is not held as a number at all',
  ],
  field: ['f', 'g', 'h', '1'],
  integer: ['0', '1', '-1', '5', '-3', '100', '9223372036854775807', 'x', '', '1.5'],
  // These use a separate key: Redis rounds binary fractions next to large numbers, whereas the store uses exact decimals.
  float: ['0.1', '-2.5', '3', '2e0', 'x', '', '.5'],
  text: ['x', ''],
  // Far enough that nothing expires while the test runs.
  seconds: ['1000', '5000', '0', '-1', 'x', '9223372036854775807'],
  unix: ['99999999999', '1', '-1', 'x', '9223372036854775807'],
  // Redis counts a key that was set with a past expiry time until it is accessed.
  future: ['99999999999', 'x', '0'],
  pattern: ['*', 'a*', '[ab]', '?', 'zz'],
  // Keywords, which may be misplaced.
  option: ['NX', 'XX', 'GET', 'KEEPTTL', 'EX', 'PX', '1000000', 'PERSIST', 'REPLACE', 'nonsense'],
  compare: ['NX', 'XX', 'GT', 'LT', 'nonsense'],
  member: ['a', 'b', 'c', 'd', 'e', '', '1', '22', '\xff'],
  place: ['0', '1', '2', '-1', '-2', '7', '-9', 'x'],
  count: ['0', '1', '2', '5', '-1', 'x'],
  end: ['LEFT', 'RIGHT', 'nonsense'],
  score: ['0', '1', '2', '-1.5', '3e2', 'inf', '-inf', 'x', '1.25'],
  bound: ['0', '1', '(1', '-inf', '+inf', '(2', '300', 'x', '-1.5'],
  lexical: ['-', '+', '[a', '(a', '[c', '(d', 'x'],
  limit: ['LIMIT', 'WITHSCORES', '0', '1', '2', '-1'],
  adding: ['NX', 'XX', 'GT', 'LT', 'CH', 'INCR'],
  id: ['1', '2-1', '2-5', '3-*', '5-0', '9-1', '0-0', 'x', '12-3'],
  from: ['-', '+', '1', '2-1', '(2-1', '5', '(9-1', 'x', '2'],
  bit: ['0', '1', '2', 'x'],
  trim: ['MAXLEN', 'MINID', 'LIMIT', '=', '3', '5-0', '0'],
};

const TEMPLATES = `
GET key|SET key value|SET key value|SET key value option|SET key value option option|SET key value EX seconds|SET key value EX seconds option
SET key value EXAT future|GETDEL key|MGET key key key|MSET key value key value|DEL key key|EXISTS key key|INCR key|INCRBY key integer|DECR key
DECRBY key integer|APPEND key value|STRLEN key|TTL key|PTTL key|EXPIRE key seconds|EXPIRE key seconds|EXPIREAT key unix compare
PERSIST key|TYPE key|DBSIZE|KEYS pattern|EXPIREAT key unix|EXPIRETIME key|SETEX key seconds value|SETNX key value|GETSET key value
GETEX key|GETEX key option|GETEX key EX seconds|MSETNX key value key value|UNLINK key key|TOUCH key key
RENAME key key|RENAMENX key key|GETRANGE key integer integer|SUBSTR key integer integer|SETRANGE key integer value|INCRBYFLOAT n float|INCRBYFLOAT key text|GET n|DEL n
COPY key key|COPY key key option|OBJECT ENCODING key
HSET key field value|HSET key field value field value|HSET h field value field value|HSETNX key field value|HMSET key field value|HGET key field
HGET h field|HMGET h field field|HGETALL h|HGETALL key|HDEL key field|HDEL h field field|HLEN key|HEXISTS h field|HKEYS h|HVALS h
HSTRLEN h field|HINCRBY key field integer|HINCRBY h field integer|HINCRBYFLOAT h point float|HSCAN h 0|HSCAN h 0 MATCH pattern COUNT integer
LPUSH l member|RPUSH l member member|LPUSH l member member member|RPUSH key member|LPUSHX l member|RPUSHX m member|LPOP l|RPOP l|LPOP l count|RPOP l count
LLEN l|LRANGE l place place|LRANGE l 0 -1|LTRIM l place place|LINDEX l place|LSET l place member|LREM l count member|LINSERT l BEFORE member member
LINSERT l AFTER member member|LPOS l member|LPOS l member RANK place|LPOS l member RANK place COUNT count|LPOS l member COUNT count MAXLEN count
RPOPLPUSH l m|RPOPLPUSH l l|LMOVE l m end end|LMPOP 2 m l end|LMPOP 2 m l end COUNT count|BLPOP m l 0.001|BRPOP l 0.001|COPY l m|RENAME m l|DEL l|TYPE l
SADD s member|SADD s member member member|SADD t member member|SADD key member|SREM s member member|SCARD s|SMEMBERS s|SISMEMBER s member
SMISMEMBER s member member|SMOVE s t member|SUNION s t|SINTER s t|SDIFF s t|SUNIONSTORE u s t|SINTERSTORE s s t|SDIFFSTORE t t s|SINTERCARD 2 s t
SINTERCARD 2 s t LIMIT count|DEL s|COPY s t REPLACE|SSCAN s 0|OBJECT ENCODING s
ZADD z score member|ZADD z score member score member|ZADD z score member score member score member|ZADD z adding score member|ZADD z adding adding score member
ZADD key score member|ZINCRBY z score member|ZREM z member member|ZSCORE z member|ZMSCORE z member member|ZCARD z|ZRANK z member
ZREVRANK z member|ZCOUNT z bound bound|ZLEXCOUNT y lexical lexical|ZRANGE z place place|ZRANGE z 0 -1 WITHSCORES|ZREVRANGE z place place WITHSCORES
ZRANGE z bound bound BYSCORE|ZRANGE z bound bound BYSCORE REV LIMIT count count|ZRANGE y lexical lexical BYLEX|ZRANGE y lexical lexical BYLEX REV
ZRANGEBYSCORE z bound bound|ZRANGEBYSCORE z bound bound WITHSCORES LIMIT count count|ZREVRANGEBYSCORE z bound bound|ZREVRANGEBYSCORE z bound bound LIMIT count count
ZRANGEBYLEX y lexical lexical|ZRANGEBYLEX y lexical lexical LIMIT count count|ZREVRANGEBYLEX y lexical lexical|ZREMRANGEBYRANK z place place
ZREMRANGEBYSCORE z bound bound|ZREMRANGEBYLEX y lexical lexical|ZPOPMIN z|ZPOPMAX z|ZPOPMIN z count|ZPOPMAX z count|BZPOPMIN y z 0.001|BZPOPMAX z 0.001
ZADD y 0 member 0 member|ZADD y 0 member|ZRANGE z place place limit limit limit|DEL z|COPY z v REPLACE|ZSCAN z 0
XADD x id f value|XADD x id f value g value|XADD x trim trim trim id f value|XADD x MAXLEN count id f value|XADD x NOMKSTREAM id f value
XADD w id f value|XLEN x|XRANGE x from from|XRANGE x - +|XRANGE x from from COUNT count|XREVRANGE x from from|XREVRANGE x + - COUNT count|XDEL x id id
XTRIM x MAXLEN count|XTRIM x MINID id|XREAD STREAMS x id|XREAD COUNT count STREAMS x w id id|XREAD STREAMS x w 0 $|DEL x|COPY x w REPLACE|XADD key id f value
XGROUP CREATE x team id|XGROUP CREATE x team $ MKSTREAM|XGROUP SETID x team id|XGROUP SETID x team id ENTRIESREAD count|XGROUP DESTROY x team
XGROUP CREATECONSUMER x team field|XGROUP DELCONSUMER x team field|XREADGROUP GROUP team field COUNT count STREAMS x >|XREADGROUP GROUP team field STREAMS x >
XREADGROUP GROUP team field COUNT count STREAMS x id|XREADGROUP GROUP team field NOACK STREAMS x >|XACK x team id id|XPENDING x team
XCLAIM x team field 0 id id|XCLAIM x team field 0 id FORCE JUSTID|XCLAIM x team field 0 id RETRYCOUNT count LASTID id|XAUTOCLAIM x team field 0 from COUNT count
XINFO GROUPS x|XSETID x id|XSETID x id ENTRIESADDED count MAXDELETEDID id
ZUNION 2 z y WITHSCORES|ZINTER 2 z s WITHSCORES|ZDIFF 2 z y|ZUNIONSTORE v 2 z s WEIGHTS score score|ZINTERSTORE v 2 z y AGGREGATE MAX|ZDIFFSTORE v 2 z y
ZINTERCARD 2 z y LIMIT count|ZRANGESTORE v z place place|ZRANGESTORE v z bound bound BYSCORE|ZMPOP 2 v z MIN|ZMPOP 1 z MAX COUNT count
SETBIT key place bit|GETBIT key place|BITCOUNT key|BITCOUNT key place place|BITCOUNT key place place BIT|BITPOS key bit|BITPOS key bit place
BITPOS key bit place place BIT|BITOP AND key key key|BITOP NOT key key|BITOP XOR key key key|LCS key key|LCS key key LEN|LCS key key IDX WITHMATCHLEN
SORT l|SORT l ALPHA DESC|SORT l ALPHA LIMIT place count|SORT l ALPHA GET # GET *|SORT z ALPHA|SORT z BY nosort DESC LIMIT place count|SORT s ALPHA STORE m|SORT key
TYPE h|COPY h key REPLACE|RENAME key h|DEL h|PEXPIREAT key unix compare
`
  .trim()
  .split(/[|\n]/)
  .map((line) => line.split(' '));

export const randomCommand = (random: Random): readonly [string, ...string[]] => {
  const pick = <T>(from: readonly T[]): T => from[random(from.length)]!;
  const [name, ...words] = pick(TEMPLATES);
  return [name!, ...words.map((word) => (WORDS[word] === undefined ? word : pick(WORDS[word])))];
};
