import { expect, test } from 'vitest';
import { copyOf, fingerprint, hash } from '../../../packages/core/src/specification/state-helpers.js';

test('values of different types, signs and magnitudes have different fingerprints', () => {
  const scalars = [undefined, null, false, true, 0, 1, -1, 7, 0.5, 2 ** 32, 2 ** 36 + 1, Infinity, -Infinity, '', '0', 'ab', 'ba'];
  const values = [...scalars, [], {}, [[]], [0], [0, 0], [0, 1], [1, 0], [[0], 1], [0, [1]], { 0: 0 }, { a: 0, b: 1 }, { a: 1, b: 0 }];
  expect(new Set(values.map(fingerprint)).size).toBe(values.length);
});

test('100,000 similar states have different fingerprints', () => {
  const states = Array.from({ length: 100_000 }, (_, i) => ({ a: { x: i % 10, y: [(i >> 4) % 100] }, b: { x: Math.floor(i / 10) } }));
  expect(new Set(states.map(fingerprint)).size).toBe(states.length);
});

test('a fingerprint ignores field order and undefined fields', () => {
  expect(fingerprint({ a: 1, b: 'x', c: undefined })).toBe(fingerprint({ b: 'x', a: 1 }));
});

test('caching does not change a fingerprint, and does not hide a change to an unfrozen object', () => {
  const state = { shared: Object.freeze({ votes: [1, 2] }), counts: { a: 1 } };
  const before = fingerprint(state);
  hash(state, true);
  expect(fingerprint(state)).toBe(before);
  state.counts.a++;
  expect(fingerprint(state)).toBe(fingerprint({ shared: { votes: [1, 2] }, counts: { a: 2 } }));
});

test('a copy shares only frozen objects with the original', () => {
  const state = { shared: Object.freeze({ a: 1 }), list: [{ b: 2 }] };
  const copy = copyOf(state);
  expect(copy).toEqual(state);
  expect(copy.shared).toBe(state.shared);
  expect(copy.list[0]).not.toBe(state.list[0]);
});
