import { expect, test } from 'vitest';
import { digestKey } from '../../../packages/durable-actors/src/encoding/idempotency-key.js';
import { encodeValue } from '../../../packages/durable-actors/src/encoding/values.js';

const keyWith = (value: unknown) => digestKey('Account/ada', 'topUp', 'request-17', encodeValue('arguments', [value]));
const mapOf = (object: object) => new Map(Object.entries(object));

const VALUES = [
  ...[1, '1', 1n, null, undefined, 'null', Number.NaN, true, '\ud800', '\ud801', new Date(1), new Date(2)],
  ...[[], {}, [1, 2], [2, 1], ['1,2'], { a: 1 }, { a: 2 }, { b: 1 }, [['a', 1]], mapOf({ a: 1 }), mapOf({ a: 2 }), new Set([1, 2])],
  ...[Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3).buffer, Uint8Array.of(4).buffer, Float64Array.of(1)],
];

test('different arguments have different digests', () => {
  expect(new Set(VALUES.map((value) => keyWith(value).argsDigest)).size).toBe(VALUES.length);
});

test('the digest ignores the order of properties, map entries and set items, and the encoding', () => {
  expect(keyWith({ a: [{ x: 1, y: 2 }], b: 3 })).toEqual(keyWith(Object.assign(Object.create(null), { b: 3, a: [{ y: 2, x: 1 }] })));
  expect(keyWith([mapOf({ a: 1, b: 2 }), new Set([1, 2])])).toEqual(keyWith([mapOf({ b: 2, a: 1 }), new Set([2, 1])]));
});

test('the stored digests do not change', () => {
  expect(keyWith(VALUES)).toEqual({ id: 'V32XDfASZ936Wcx456Yy9s', argsDigest: 'wOuCUKiSFRbUJuoATY2S5f' });
});

/** Returns an array that contains another one twice at each level, beside a `Map`, which rules out JSON. */
const sharedTree = (levels: number): unknown[] => {
  let tree: unknown = 7;
  for (let i = 0; i < levels; i++) tree = [tree, tree];
  return [new Map(), tree];
};

test('a shared object has the digest of its copies', () => {
  expect(keyWith(sharedTree(5))).toEqual(keyWith([new Map(), JSON.parse(JSON.stringify(sharedTree(5)[1]))]));
});
