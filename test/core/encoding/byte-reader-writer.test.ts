import { expect, test } from 'vitest';
import { ByteReader, ByteWriter, MalformedError } from '../../../packages/core/src/encoding/byte-reader-writer.js';

test('a blob read from a Buffer is a plain Uint8Array', () => {
  const text = new ByteReader(Buffer.from([0, 0, 0, 2, 104, 105])).blob();
  expect([text.constructor, `${text}`]).toEqual([Uint8Array, '104,105']);
});

test('a nested reader ends where its blob ends', () => {
  const outer = new ByteReader(Uint8Array.of(0, 0, 0, 2, 7, 8, 9, 9, 9, 9));
  const inner = outer.nested();
  expect([inner.u8(), inner.peek(), inner.remaining, outer.remaining]).toEqual([7, Uint8Array.of(8), 1, 4]);
  expect(() => inner.u32()).toThrow(MalformedError);
  expect(() => outer.nested()).toThrow(MalformedError);
});

test('more names than the cache holds are all read correctly', () => {
  const names = Array.from({ length: 600 }, (_, i) => [`n${i}`, `n${i}`, '']).flat();
  const writer = new ByteWriter(5 * names.length);
  for (const name of names) writer.ascii(name);
  const reader = new ByteReader(writer.bytes);
  expect(names.map(() => reader.ascii())).toEqual(names);
});

test('an index is a whole number of up to 53 bits', () => {
  const read = (value: number): number => {
    const writer = new ByteWriter(8);
    writer.f64(value);
    return new ByteReader(writer.bytes).index();
  };
  for (const value of [0, 2 ** 31 - 1, 2 ** 31, 2 ** 32 + 1, 2 ** 53 - 1]) expect(read(value)).toBe(value);
  for (const value of [-1, 0.5, 2 ** 53, Number.NaN]) expect(() => read(value)).toThrow(MalformedError);
});
