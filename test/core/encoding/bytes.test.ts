import { expect, test } from 'vitest';
import { ByteReader } from '../../../packages/core/src/encoding/byte-reader-writer.js';

test('what is read from a Buffer is plain bytes, as from any other transport or storage', () => {
  const text = new ByteReader(Buffer.from([0, 0, 0, 2, 104, 105])).blob();
  expect([text.constructor, `${text}`]).toEqual([Uint8Array, '104,105']);
});
