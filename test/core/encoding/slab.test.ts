import { expect, test } from 'vitest';
import { ByteWriter } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { MAX_SLAB_MESSAGE_BYTES, Slab } from '../../../packages/core/src/encoding/slab.js';

test('messages from a slab do not overlap, and its buffers double up to their limit', () => {
  const slab = new Slab(1024);
  const messages = Array.from({ length: 40 }, (_, i) => {
    const writer = new ByteWriter(100, slab);
    for (let word = 0; word < 25; word++) writer.u32(0x0101_0101 * (i + 1));
    return writer.bytes;
  });
  expect(messages).toEqual(messages.map((_, i) => new Uint8Array(100).fill(i + 1)));
  const buffers = new Set(messages.map(({ buffer }) => buffer));
  expect(Array.from(buffers, ({ byteLength }) => byteLength)).toEqual([100, 200, 400, 800, 1024, 1024, 1024]);
});

test('a large message gets its own buffer', () => {
  const { bytes } = new ByteWriter(MAX_SLAB_MESSAGE_BYTES + 1, new Slab(4096));
  expect(bytes.buffer.byteLength).toBe(bytes.length);
});
