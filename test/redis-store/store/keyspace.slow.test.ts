import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Fingerprint } from '../../../packages/redis-store/src/store/fingerprint.js';
import { GlobMatcher } from '../../../packages/redis-store/src/store/glob-matcher.js';
import { type Item, Trie } from '../../../packages/redis-store/src/store/trie.js';
import { FIRST_SEED } from '../../support/tier.js';
import { call, Replica, scanAll } from '../support/store.js';

interface Entry extends Item {
  readonly value: string;
}

const entry = (key: string, hash: number, value = ''): Entry => ({ key, hash, value });

describe('the trie', () => {
  test('distinguishes keys with equal and nearly equal hashes', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.string({ maxLength: 2 }), fc.constantFrom(0, 1, 2, 3, -1, 1 << 31)), { maxLength: 200 }),
        (pairs) => {
          const trie = new Trie<Entry>();
          const model = new Map<string, Entry>();
          for (const [key, hash] of pairs) {
            const put = entry(key, hash);
            expect(trie.set(put)).toBe(model.get(`${hash} ${key}`));
            model.set(`${hash} ${key}`, put);
          }
          expect(trie.size).toBe(model.size);
          expect(trie.page(0, 1000, 1 << 20).entries).toHaveLength(model.size);
          for (const { key, hash } of model.values()) expect(trie.delete(key, hash)?.key).toBe(key);
          expect(trie.size).toBe(0);
        },
      ),
      { seed: FIRST_SEED },
    );
  });

  test('a frozen view is unaffected by later updates, insertions and deletions', () => {
    const trie = new Trie<Entry>();
    for (let i = 0; i < 1000; i++) trie.set(entry(`k${i}`, Math.imul(i, 0x9e3779b1), 'old'));
    const frozen = trie.freeze();
    for (let i = 0; i < 1000; i += 2) trie.set(entry(`k${i}`, Math.imul(i, 0x9e3779b1), 'new'));
    for (let i = 1; i < 1000; i += 2) trie.delete(`k${i}`, Math.imul(i, 0x9e3779b1));
    trie.set(entry('added', 7));
    const values = [...frozen].map(({ value }) => value);
    expect(values).toHaveLength(1000);
    expect(new Set(values)).toEqual(new Set(['old']));
  });
});

describe('SCAN', () => {
  test('returns every key once while others are added and deleted, and continues at another replica', () => {
    const replica = new Replica();
    const stay = Array.from({ length: 3000 }, (_, i) => `stay${i}`);
    for (const key of stay) replica.run('SET', key, 'x');
    const other = new Replica();
    for (const key of stay.toReversed()) other.run('SET', key, 'x');
    let n = 0;
    const found = scanAll(replica, 7, () => {
      replica.run('SET', `come${n++}`, 'x');
      if (n % 3 === 0) replica.run('DEL', `come${n - 3}`);
    }).filter((key) => key.startsWith('stay'));
    expect(found.sort()).toEqual(stay.toSorted());

    const [cursor, first] = replica.ask('SCAN', 0, 'COUNT', 500) as [string, string[]];
    const rest: string[] = [];
    for (let next = cursor; next !== '0';) {
      const page = other.ask('SCAN', next, 'COUNT', 500) as [string, string[]];
      rest.push(...page[1]);
      next = page[0];
    }
    expect([...first.filter((key) => key.startsWith('stay')), ...rest].sort()).toEqual(stay.toSorted());
  });
});

test('patterns match as Redis matches them', () => {
  const matches: readonly (readonly [string, string, boolean])[] = [
    ['*', '', true],
    ['h?llo', 'hello', true],
    ['h?llo', 'hllo', false],
    ['h*llo', 'hllo', true],
    ['h*llo', 'heeeello', true],
    ['h[ae]llo', 'hallo', true],
    ['h[ae]llo', 'hillo', false],
    ['h[^e]llo', 'hallo', true],
    ['h[^e]llo', 'hello', false],
    ['h[a-c]llo', 'hbllo', true],
    ['h[c-a]llo', 'hbllo', true],
    ['h\\*llo', 'h*llo', true],
    ['h\\*llo', 'hello', false],
    ['[\\]]', ']', true],
    ['[a', 'a', true],
    ['a*b*c', 'axxbxxbc', true],
    ['a*b*c', 'axxbxxcb', false],
    ['\xff*', '\xffx', true],
    ['', 'a', false],
    ['ab', 'abc', false],
  ];
  for (const [pattern, text, expected] of matches)
    expect([pattern, text, new GlobMatcher().matches(pattern, text)]).toEqual([pattern, text, expected]);
});

describe('a snapshot', () => {
  test('comes in chunks of at most 64 KiB, except for values kept as bytes, and restores from chunks of any size', () => {
    const replica = new Replica();
    for (let i = 0; i < 2000; i++) replica.run('SET', `key${i}`, 'v'.repeat(i % 200), ...(i % 3 === 0 ? ['PX', i + 1] : []));
    replica.run('SET', 'large', '\xfe'.repeat(300_000));
    // A read turns the value into a string.
    replica.run('GET', 'large');
    replica.run('SET', 'bytes', '\xfd'.repeat(200_000));
    const pieces = [...replica.machine.snapshot()];
    expect(pieces.length).toBeGreaterThan(5);
    const lengths = pieces.map(({ length }) => length).sort((a, b) => b - a);
    expect(lengths.slice(0, 2)).toEqual([200_000, 64 << 10]);
    const whole = Buffer.concat(pieces);
    for (const size of [7, 1000, whole.length]) {
      const cut = Array.from({ length: Math.ceil(whole.length / size) }, (_, i) => whole.subarray(i * size, (i + 1) * size));
      const copy = new Replica();
      copy.machine.restore(cut);
      expect(copy.digest).toBe(replica.digest);
      expect(copy.machine.deadline()).toBe(replica.machine.deadline());
    }
  });

  test('that is truncated or has another format is refused, and changes nothing', () => {
    const replica = new Replica();
    replica.run('SET', 'k', 'v');
    const pieces = Buffer.concat([...replica.machine.snapshot()]);
    const { digest } = replica;
    expect(() => replica.machine.restore([pieces.subarray(0, pieces.length - 1)])).toThrow('ends early');
    expect(() => replica.machine.restore([Buffer.from('something else, surely')])).toThrow('not a snapshot');
    expect(replica.digest).toBe(digest);
  });

  test('of 200,000 keys comes in small chunks, and contains none of the writes between them', () => {
    const replica = new Replica();
    for (let i = 0; i < 200_000; i += 1000)
      replica.runAll(...Array.from({ length: 1000 }, (_, j) => call('SET', `key:${i + j}`, 'x'.repeat(64))));
    const pieces: Uint8Array[] = [];
    for (const piece of replica.machine.snapshot()) {
      pieces.push(piece.slice());
      replica.run('SET', `key:${(pieces.length * 7919) % 200_000}`, 'y');
    }
    expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(256 * 1024);
    const restored = new Replica();
    restored.machine.restore(pieces);
    const overwritten = pieces.map((_, i) => `key:${((i + 1) * 7919) % 200_000}`);
    expect(restored.run('MGET', ...overwritten)).toEqual(overwritten.map(() => 'x'.repeat(64)));
  });
});

test('MEMORY USAGE grows with the size of the value', () => {
  const replica = new Replica();
  const usage = (): number => replica.run('MEMORY', 'USAGE', 'k') as number;
  for (const [type, ...more] of [
    ['SET', 'x'.repeat(1000)],
    ['RPUSH', 'a', 'b'.repeat(900)],
    ['XADD', '1-1', 'field', 'value'.repeat(200)],
  ] as const) {
    replica.run('DEL', 'k');
    expect(replica.run('MEMORY', 'USAGE', 'k')).toBe(null);
    replica.run(type, 'k', ...more);
    expect(usage()).toBeGreaterThan(900);
    expect(usage()).toBeLessThan(1300);
  }
});

test.each([1023, 1024, 16_384, 40_001])(
  'a text of %i chars has the fingerprint that it gets char by char, as in released versions',
  (length) => {
    const chars = Array.from({ length }, (_, i) => String.fromCharCode((i * 7 + (i >> 8)) & 255));
    const single = new Fingerprint().start('key');
    for (const char of chars) single.feed(char);
    const { a, b } = new Fingerprint().start('key').feed(chars.join(''));
    expect([a, b]).toEqual([single.a, single.b]);
  },
);
