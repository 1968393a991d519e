import { msgpack } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkSendable } from '../../../../packages/core/src/replication/values/plain-data-codec.js';
import { decodeIntegers, encodeSmall } from '../../../../packages/core/src/replication/values/small-value-encoder.js';

const packed = (value: unknown): Uint8Array => Uint8Array.from(msgpack().encode(value));

test('a value that the fast path encodes passes validation, and has the bytes of MessagePack', async () => {
  const values = [fc.nat(300), fc.nat(), fc.string(), fc.boolean(), fc.constant(null), fc.constantFrom(-1, 0.5, 'é')];
  let encoded = 0;
  const property = fc.property(
    fc.anything({ values, maxKeys: 3, maxDepth: 2, withMap: true, withNullPrototype: true, withDate: true }),
    (value) => {
      const bytes = encodeSmall(value);
      if (bytes === undefined) return;
      encoded++;
      expect([bytes, checkSendable(value, 'command', undefined, 'exact')]).toEqual([packed(value), false]);
    },
  );
  await fc.assert(property, { numRuns: 300 });
  expect(encoded).toBeGreaterThan(40);
});

test('values at the limits are encoded exactly, or left to MessagePack', () => {
  const tails = [0, 127, 128, 255, 256, 65_535, 65_536, 2 ** 32 - 1, '', 'ab', true, [], {}, { a: {} }, new Array(15).fill(0)];
  for (const tail of tails)
    for (let length = 0; length < 32; length++) {
      const value = ['x'.repeat(31), 'y'.repeat(length), tail];
      expect(encodeSmall(value)).toEqual(packed(value).length <= 64 ? packed(value) : undefined);
    }
});

test('everything that needs validation or another encoding is left out', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const others = [undefined, -0, -1, 0.5, 2 ** 32, 'é', 'x'.repeat(32), new Array(16).fill(0), cycle, [].values(), { toJSON: () => 1 }];
  for (const other of [...others, JSON.parse('{"__proto__":1}'), Object.create({ inherited: 1 }), new Set(), new Uint8Array(1)])
    expect(encodeSmall([other])).toBeUndefined();
});

test('a getter that encodes another value does not disturb the outer one', () => {
  const outer = {
    first: 1,
    get second() {
      encodeSmall(['something', 'else']);
      return 2;
    },
  };
  expect(encodeSmall(outer)).toEqual(packed({ first: 1, second: 2 }));
});

test('a shared one-byte encoding that was modified is not returned again', () => {
  encodeSmall(7)?.fill(8);
  expect([encodeSmall(7), encodeSmall(8)]).toEqual([packed(7), packed(8)]);
});

test('a batch of one value has the bytes of MessagePack', () => {
  for (const value of [0, -0, 300, -1, 0.5, 'ok', 'é', true, null, undefined, 1n])
    expect(Uint8Array.from(msgpack().batch!.encodeAll([value]))).toEqual(packed([value]));
});

test.each([1, 15, 16, 40])('an array of %i integers is decoded, unless it is truncated or followed by more bytes', (length) => {
  const limits = [2 ** 32 - 1, 0, 127, 128, 255, 256, 65_535, 65_536, 2 ** 31];
  const values = Array.from({ length }, (_, i) => limits[i % limits.length]);
  const bytes = packed(values);
  expect(decodeIntegers(bytes)).toEqual(values);
  for (let end = 0; end < bytes.length; end++) expect(decodeIntegers(bytes.subarray(0, end))).toBeUndefined();
  expect(decodeIntegers(Uint8Array.of(...bytes, 0))).toBeUndefined();
  for (const other of [-1, 0.5, 2 ** 32, 'a', null, [1]]) expect(decodeIntegers(packed([...values, other]))).toBeUndefined();
});
