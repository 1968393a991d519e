import { entries } from '@synod/core';
import { expect, test } from 'vitest';
import { firstDifference } from '../../../../packages/core/src/replication/divergence/first-difference.js';
import { byTier } from '../../../support/tier.js';

const found = (one: unknown, other: unknown): string | undefined => {
  const difference = firstDifference(one, other);
  return difference && `${difference.path}: ${difference.one} | ${difference.other}`;
};

test.each([
  ['a part of an object in an array', { scores: [{ who: 'ada' }] }, { scores: [{ who: 'bob' }] }, '.scores[0].who: "ada" | "bob"'],
  ['an item too many', { list: [1, 2] }, { list: [1] }, '.list[1]: 2 | nothing'],
  ['a key that is missing', {}, { 'a b': { n: [1, 'x'] } }, '["a b"]: nothing | { n: [1, "x"] }'],
  ['a value in a Map', new Map([['k', 1]]), new Map([['k', 2]]), '.get("k"): 1 | 2'],
  ['an entry', entries({ k: { n: 1 } }), entries({ k: { n: 2 } }), '.get("k").n: 1 | 2'],
  ['a member of a Set', { s: new Set([1, 2]) }, { s: new Set([1, 3]) }, '.s[…]: 2 | nothing'],
  ['an object in a Set', new Set([{ n: 1 }]), new Set([{ n: 2 }]), '[…].n: 1 | 2'],
  ['a key that is an object', new Map([[{ n: 1 }, 0]]), new Map([[{ n: 2 }, 0]]), '.get([object Object]).n: 1 | 2'],
  ['a date', new Date(0), new Date(1), ': 1970-01-01T00:00:00.000Z | 1970-01-01T00:00:00.001Z'],
  ['a byte', new Uint8Array([1, 2]), new Uint8Array([1, 3]), '[1]: 2 | 3'],
  ['a number in a typed array', { a: new Float64Array([0.5]) }, { a: new Float64Array([1.5]) }, '.a[0]: 0.5 | 1.5'],
  ['the kind of a collection', { a: [] }, { a: {} }, '.a: [] | {}'],
  ['a sign', { n: 0 }, { n: -0 }, '.n: 0 | -0'],
  ['only the order of keys', { b: 1, a: 2 }, { a: 2, b: 1 }, ': in the order b, a | in the order a, b'],
  ['a value, and the order of keys before it', { o: { b: 1, a: 2 }, n: 1 }, { o: { a: 2, b: 1 }, n: 2 }, '.n: 1 | 2'],
])('the first difference is %s', (_, one, other, expected) => {
  expect(found(one, other)).toBe(expected);
});

test('no difference is found between a value and an equal copy', () => {
  const value = () => ({
    list: [1, undefined, 'x'],
    map: new Map([[{ k: 1 }, new Set(['a', { b: 2 }])]]),
    at: new Date(5),
    none: Number.NaN,
    u: undefined,
  });
  expect(found(value(), value())).toBeUndefined();
});

test('cyclic values are compared completely', () => {
  const own = (last: number) => {
    const value: { self?: unknown; last: number } = { last: 0 };
    value.self = value;
    value.last = last;
    return value;
  };
  expect(found(own(1), own(1))).toBeUndefined();
  expect(found(own(1), own(2))).toBe('.last: 1 | 2');
});

test('long parts are shortened, and stay in one line', () => {
  const difference = firstDifference({ a: 'x'.repeat(500) }, { a: '\n\u2028' });
  expect(difference?.one).toHaveLength(81);
  expect(difference?.other).toBe('"\\n\\u2028"');
  const many = Object.fromEntries(Array.from({ length: byTier(100_000, 400000) }, (_, i) => [`k${i}`, i]));
  expect(firstDifference({ many }, {})?.one.length).toBeLessThan(100);
});
