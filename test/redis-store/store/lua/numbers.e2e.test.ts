import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { byTier, FIRST_SEED } from '../../../support/tier.js';
import { ReferenceRedis } from '../../support/reference-redis.js';
import { Replica } from '../../support/store.js';

const ROUNDS = byTier(100, 1000);

let redis: ReferenceRedis;
beforeAll(async () => {
  redis = await ReferenceRedis.start();
});
afterAll(() => redis.stop());

const NUMBER = fc.oneof(
  fc.integer({ min: -4, max: 12 }).map(String),
  fc
    .tuple(fc.constantFrom(31, 32, 33, 40, 52, 53, 62), fc.integer({ min: -3, max: 3 }), fc.constantFrom(1, 1, -1))
    .map(([power, offset, sign]) => String(sign * (2 ** power + offset))),
  fc.constantFrom('0.1', '2.5', '-1.5', '19.99', '0.125', '1700000000000', '1700000000000.25', '100000000000005', '1.5e-6', '1e15', "'3'"),
);

/** Converting these to an integer is undefined in C. The store gives the results of x86-64. */
const OUT_OF_RANGE = process.arch === 'x64' ? fc.constantFrom('9223372036854775808', '1e19', '-1e19', '1e300', 'math.huge') : NUMBER;

const some = (...words: readonly string[]): fc.Arbitrary<string> => fc.constantFrom(...words);
const joined = (...parts: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> => fc.tuple(...parts).map((words) => words.join(''));

const PARTS: Readonly<Record<string, fc.Arbitrary<string>>> = {
  N: fc.oneof({ weight: 9, arbitrary: NUMBER }, { weight: 1, arbitrary: OUT_OF_RANGE }).map((text) => `(${text})`),
  // Small, or small in its low 32 bits.
  SMALL: joined(some('-1', '0', '1', '2', '3', '5'), some('', ' + 4294967296', ' - 8589934592')),
  CONVERSION: joined(
    some('', '-', '+', ' ', '#', '0', '-0', '+0', '#0'),
    some('', '3', '22'),
    some('', '', '.', '.0', '.15'),
    some(...'diouxX'),
  ),
  DIGITS: joined(
    some('', '-', ' ', '0x'),
    some('0', '11', 'ffffffffff', 'zzzzzzzz', '777777777777777', 'f'.repeat(17), '1'.repeat(40), ''),
  ),
  BASE: some('2', '8', '10', '16', '36', '37', '4294967312'),
  FIELD: joined(some('', '<', '>', '!', '!4>b'), some(...'bBhHlLTiIfd', 'i3', 'I6', 'i8', 'I16')),
};

const EXPRESSIONS = `
  string.format('%CONVERSION %% %s %CONVERSION', N, 'x', N)
  string.format('%.3f %g %d', N, N)
  ('%d'):format(N)
  tonumber('DIGITS', BASE)
  bit.tobit('DIGITS'), 'DIGITS' + 0
  ('abcdefgh'):sub(N, N)
  ('abcdefgh'):byte(N, N)
  ('abcabc'):find('b', N)
  ('abcabc'):match('b()', N)
  ('aaaa'):gsub('a', 'b', N)
  ('ab'):rep(SMALL)
  string.char(SMALL + 66, N)
  select(N, 'a', 'b', 'c')
  unpack({1, 2, 3}, SMALL, SMALL)
  table.concat({1, 2, 3}, ',', SMALL, SMALL)
  table.remove({1, 2, 3}, N)
  (function(t) table.insert(t, SMALL, 9) return t end)({1, 2, 3})
  math.ldexp(1, SMALL)
  math.randomseed(N), math.random(), math.random(1000), math.random(N), math.random(N, N)
  bit.tobit(N), bit.band(N, N), bit.lshift(N, N), bit.tohex(N)
  tostring(N), N .. '', cjson.encode({N + 0})
  (function(j) j.encode_number_precision(2) return j.encode({N + 0}) end)(cjson.new())
  cmsgpack.pack(N), cmsgpack.unpack(cmsgpack.pack(N))
  struct.pack('FIELDFIELD', N, N), struct.size('FIELDxFIELD')
  struct.unpack('FIELDFIELD', ('\\1\\254\\3\\64'):rep(9), SMALL)
  struct.pack('i33', N), struct.size('!3')
  struct.pack('by', N)
  struct.unpack('>Hc0sc2', struct.pack('>Hc0sc2', 3, 'abc', 'de', 'fgh'), SMALL)
  redis.call('SET', 'k', N), tonumber(redis.call('GET', 'k')), redis.REDIS_VERSION_NUM >= 0x070200 and redis.call('GET', 'k') or 'older'
  (function() local n = 0 for i = N, N, N do n = n + 1 if n == 3 then return i end end return n end)()`
  .trim()
  .split(/\n\s*/);

const instancesOf = (expression: string): fc.Arbitrary<string> =>
  joined(...expression.split(/(\bN\b|SMALL|CONVERSION|DIGITS|BASE|FIELD)/).map((part) => PARTS[part] ?? fc.constant(part)));

/** Returns each value as an integer reply and as a string, so that neither large integers nor fractions are lost. */
const scriptOf = (expression: string): string =>
  `local function all(...) local values = {...} for i = 1, select('#', ...) do local v = values[i]
    values[i] = type(v) == 'number' and {tostring(v), v < 9e18 and v > -9e18 and v} or v or false end return values end return all(${expression})`;

const withoutHash = (reply: unknown): unknown => (typeof reply === 'string' ? reply.replace(/ script: \w{40}.*/, '') : reply);

test.each(EXPRESSIONS)('%s gives the values of Redis, translated and interpreted', async (template) => {
  const replica = new Replica();
  const expression = redis.isOlder ? template.replace('0x070200', '0x7fffff') : template;
  const instances = await fc.sample(instancesOf(expression), { seed: FIRST_SEED, numRuns: ROUNDS });
  const replies = await Promise.all(instances.map((instance) => redis.send('EVAL', scriptOf(instance), '0')));
  for (const [i, instance] of instances.entries()) {
    const script = scriptOf(instance);
    const real = withoutHash(replies[i]);
    // The translator declines scripts that name `_G`.
    const ours = [script, `local _ = _G ${script}`].map((source) => withoutHash(replica.run('EVAL', source, 0)));
    expect(ours, instance).toEqual([real, real]);
  }
});
