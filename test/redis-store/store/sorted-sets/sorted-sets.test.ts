import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { byTier, FIRST_SEED } from '../../../support/tier.js';
import { Replica } from '../../support/store.js';

const run = (replica: Replica, line: string): unknown => replica.run(...(line.split(' ') as [string, ...string[]]));

test('members are ordered by score, then by their bytes', () => {
  const replica = new Replica();
  replica.run('ZADD', 'z', 2, 'b', 1, 'c', 2, 'B', 2, 'a', '-inf', 'first', 2, '\xff');
  expect(run(replica, 'ZRANGE z 0 -1')).toEqual(['first', 'c', 'B', 'a', 'b', '\xff']);
  expect(run(replica, 'ZRANGEBYSCORE z (1 +inf LIMIT 1 2')).toEqual(['a', 'b']);
  expect(run(replica, 'ZREVRANGEBYSCORE z 2 1 WITHSCORES LIMIT 3 9')).toEqual(['B', '2', 'c', '1']);
  expect(['ZPOPMIN z', 'ZPOPMAX z', 'ZCARD z', 'ZRANK z b', 'ZREVRANK z b'].map((line) => run(replica, line))).toEqual([
    ...[['first', '-inf'], ['\xff', '2'], 4, 3, 0],
  ]);
});

test('ZADD changes only what its options allow', () => {
  const replica = new Replica();
  const lines = [
    'ZADD z 5 a',
    'ZADD z NX 9 a',
    'ZADD z GT CH 4 a',
    'ZADD z GT CH 6 a',
    'ZADD z XX 1 b',
    'ZADD z INCR 2 a',
    'ZADD z NX GT 1 a',
  ];
  expect(lines.map((line) => run(replica, line))).toEqual([
    ...[1, 0, 0, 1, 0, '8'],
    '(error) ERR GT, LT, and/or NX options at the same time are not compatible',
  ]);
});

test('a large sorted set behaves like a sorted array, also in frozen views', async () => {
  const change = fc.tuple(fc.nat(200), fc.integer({ min: -5, max: 5 }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(change, { minLength: 100, maxLength: 600 }), (changes) => {
      const replica = new Replica();
      const model = new Map<string, number>();
      for (const [i, [n, score, adds]] of changes.entries()) {
        if (adds || i < 100) replica.run('ZADD', 'z', score, `m${n}`);
        else replica.run('ZREM', 'z', `m${n}`);
        if (adds || i < 100) model.set(`m${n}`, score);
        else model.delete(`m${n}`);
      }
      const expected = [...model].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1)).map(([member]) => member);
      const pieces = replica.machine.snapshot();
      expect(replica.run('ZRANGE', 'z', 0, -1)).toEqual(expected);
      for (const [rank, member] of expected.entries()) if (rank % 17 === 0) expect(replica.run('ZRANK', 'z', member)).toBe(rank);
      replica.run('ZREMRANGEBYRANK', 'z', 0, -1);
      const copy = new Replica();
      copy.machine.restore(pieces);
      expect(copy.run('ZRANGE', 'z', 0, -1)).toEqual(expected);
    }),
    { seed: FIRST_SEED, numRuns: byTier(20, 80) },
  );
});
