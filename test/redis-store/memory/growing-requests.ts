import type { Random } from '../support/random-commands.js';

export type Words = readonly (string | number)[];

/** Number of keys of each type. */
const KEYS = 12;
const TYPES = ['text', 'list', 'set', 'zset', 'hash', 'stream'] as const;

/** Generates the requests of the memory fuzzer: commands, transactions and scripts that grow the data in every way that the store offers. */
export class GrowingRequests {
  #counter = 0;

  constructor(private readonly random: Random) {}

  /** Returns the commands of one request, which a client sends as a pipeline. */
  next(): readonly Words[] {
    const several = (): Words[] => Array.from({ length: 1 + this.random(4) }, () => this.#pick([this.#copy, this.#copy, this.#script])());
    return this.#pick<() => Words[]>([
      () => [this.#add()],
      () => [this.#add(), this.#add(), this.#copy()],
      () => [this.#script()],
      () => [this.#read()],
      several,
      () => [['MULTI'], this.#add(), ...several(), ['EXEC']],
    ])();
  }

  /** Returns a command that only removes data, which must work however full the store is. */
  removal(): Words {
    const key = this.#key(this.#pick(TYPES));
    return this.#pick<Words>([
      ['DEL', key, this.#key(this.#pick(TYPES))],
      ['EVAL', "return redis.call('UNLINK', KEYS[1])", 1, key],
      ['PEXPIRE', key, 1 + this.random(2000)],
      ['LTRIM', this.#key('list'), this.#size(2000), -1],
      ['ZREMRANGEBYRANK', this.#key('zset'), 0, this.#size(2000)],
      ['XTRIM', this.#key('stream'), 'MAXLEN', this.#size(2000)],
    ]);
  }

  /** Returns a command that carries its data. */
  readonly #add = (): Words => {
    const [count, bytes] = this.#pick([
      [this.#size(10_000), 8],
      [this.#size(100), this.#size(15_000)],
      [1, this.#size(1_500_000)],
    ]) as [number, number];
    const values = Array.from({ length: count }, () => String(this.#counter++).padEnd(bytes, 'x'));
    return this.#pick<() => Words>([
      () => ['MSET', ...values.flatMap((value) => [`session:${this.#counter++}`, value])],
      () => ['SET', this.#key('text'), values[0]!],
      () => ['APPEND', this.#key('text'), values[0]!],
      () => ['RPUSH', this.#key('list'), ...values],
      () => ['SADD', this.#key('set'), ...values],
      () => ['ZADD', this.#key('zset'), ...values.flatMap((value, i) => [i, value])],
      () => ['HSET', this.#key('hash'), ...values.flatMap((value) => [this.#counter++, value])],
      () => ['XADD', this.#key('stream'), '*', ...values.flatMap((value) => ['field', value])],
    ])();
  };

  /** Returns a short command that may allocate much. */
  readonly #copy = (): Words => {
    const type = this.#pick(TYPES);
    const [sets, zsets] = [this.#keys('set'), this.#keys('zset')];
    return this.#pick<Words>([
      ['COPY', this.#key(type), this.#key(type), 'REPLACE'],
      ['SETRANGE', this.#key('text'), this.#size(4_000_000), 'x'],
      ['SETBIT', `bitmap:${this.#counter++}`, this.#size(32_000_000), 1],
      ['BITOP', 'NOT', this.#key('text'), this.#key('text')],
      [this.#pick(['SUNIONSTORE', 'SDIFFSTORE', 'SINTERSTORE']), this.#key('set'), ...sets],
      [this.#pick(['ZUNIONSTORE', 'ZDIFFSTORE', 'ZINTERSTORE']), this.#key('zset'), zsets.length, ...zsets],
      ['ZUNIONSTORE', this.#key('zset'), sets.length, ...sets],
      ['ZRANGESTORE', this.#key('zset'), this.#key('zset'), 0, -1],
      ['SORT', this.#key('list'), 'BY', 'nosort', ...sets.flatMap(() => ['GET', '#']), 'STORE', this.#key('list')],
      ['XGROUP', 'CREATE', this.#key('stream'), `group:${this.random(KEYS)}`, 0, 'MKSTREAM'],
      ['XREADGROUP', 'GROUP', `group:${this.random(KEYS)}`, `consumer:${this.#counter++}`, 'STREAMS', this.#key('stream'), '>'],
    ]);
  };

  /** Returns a read whose temporary results may be large. */
  readonly #read = (): Words => {
    const zsets = this.#keys('zset');
    return this.#pick<Words>([
      ['ZUNION', zsets.length, ...zsets],
      ['SUNION', ...this.#keys('set')],
      ['SORT_RO', this.#key('list'), 'ALPHA', 'GET', 'session:*'],
      ['MGET', ...new Array<string>(this.#size(20_000)).fill(this.#key('text'))],
    ]);
  };

  readonly #script = (): Words => {
    const name = "ARGV[1] .. ':' .. i";
    const body = this.#pick([
      `redis.call('SET', 'session:' .. ${name}, value)`,
      `redis.call('SETRANGE', 'session:' .. ${name}, 100 * #value, 'x')`,
      `redis.call('RPUSH', '${this.#key('list')}', value)`,
      `redis.pcall('ZADD', '${this.#key('zset')}', i, ${name})`,
      `redis.call('HSET', 'user:' .. ${name}, 'name', value)`,
      `redis.call('XADD', '${this.#key('stream')}', '*', 'field', value)`,
      `redis.call('COPY', '${this.#key('set')}', 'copy:' .. ${name})`,
      `redis.call('SUNIONSTORE', 'temporary', '${this.#key('set')}') redis.call('DEL', 'temporary')`,
      `redis.call('SET', 'temporary', value) redis.call('EXPIRE', 'temporary', 100)`,
    ]);
    // The last two openings make Redis run the script although memory is full.
    const opening = this.#pick(['', '', "redis.call('DEL', 'none') ", '#!lua flags=allow-oom\n']);
    const source = `${opening}local value = string.rep('x', ARGV[3]) for i = 1, ARGV[2] do ${body} end`;
    return ['EVAL', source, 0, this.#counter++, this.#size(10_000), this.#size(20_000)];
  };

  /** Returns a number from 1 to `max`. All orders of magnitude are equally likely. */
  #size(max: number): number {
    return Math.round(max ** (this.random(1001) / 1000));
  }

  #key(type: string): string {
    return `${type}:${this.random(KEYS)}`;
  }

  #keys(type: string): string[] {
    return Array.from({ length: 1 + this.random(4) }, () => this.#key(type));
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.random(choices.length)]!;
  }
}
