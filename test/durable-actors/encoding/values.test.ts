import { expect, test } from 'vitest';
import { decodeValue, encodeValue, MAX_VALUE_BYTES } from '../../../packages/durable-actors/src/encoding/values.js';

const doubled = (times: number): unknown => Array.from({ length: times }).reduce((inner) => [inner, inner], 1);

test.each([
  ['bytes', () => new Uint8Array(7e7)],
  ['a buffer in a Map', () => new Map([[1, new ArrayBuffer(7e7)]])],
  ['a string', () => 'x'.repeat(7e7)],
  ['a sparse array', () => new Array(1e9)],
  ['arrays that each hold the next twice', () => doubled(40)],
])('the refusal of %s far above the limit names that limit', (_, create) => {
  const message = expect.stringMatching(/^arguments of more than \d+ bytes, but the limit is 131072\./);
  expect(() => encodeValue('arguments', [create()], MAX_VALUE_BYTES)).toThrow(expect.objectContaining({ code: 'TOO_LARGE', message }));
});

test('an object that occurs many times counts once', () => {
  const rows = Array(1000).fill({ text: 'x'.repeat(10_000) });
  expect(decodeValue(encodeValue('state', rows, MAX_VALUE_BYTES))).toHaveLength(1000);
});
