import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteWriter, sizeOfAscii, sizeOfBlob } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { ChunkWriter, MIN_ZERO_COPY_BYTES } from '../../../packages/core/src/encoding/chunk-writer.js';

type Part = { readonly size: number; write(writer: ByteWriter): void };

const blobOf = (length: number): Uint8Array => new Uint8Array(length).fill(length % 251);
const parts = fc.array(
  fc.oneof(
    fc.nat(255).map((value): Part => ({ size: 1, write: (writer) => writer.u8(value) })),
    fc.nat().map((value): Part => ({ size: 4, write: (writer) => writer.u32(value) })),
    fc.double().map((value): Part => ({ size: 8, write: (writer) => writer.f64(value) })),
    fc.stringMatching(/^[a-z]{0,200}$/).map((text): Part => ({ size: sizeOfAscii(text), write: (writer) => writer.ascii(text) })),
    fc
      .constantFrom(0, 3, 900, 5_000, MIN_ZERO_COPY_BYTES - 1, MIN_ZERO_COPY_BYTES, MIN_ZERO_COPY_BYTES + 7)
      .map(blobOf)
      .map((bytes): Part => ({ size: sizeOfBlob(bytes), write: (writer) => writer.blob(bytes) })),
  ),
  { maxLength: 40 },
);

test('the chunks contain the same bytes as ByteWriter writes, and large blobs are not copied', async () => {
  await fc.assert(
    fc.property(parts, (written) => {
      const [whole, chunked] = [new ByteWriter(written.reduce((sum, { size }) => sum + size, 0)), new ChunkWriter()];
      for (const part of written) {
        part.write(whole);
        part.write(chunked);
        expect(chunked.length).toBe(whole.length);
      }
      expect(Buffer.compare(Buffer.concat(chunked.chunks), whole.bytes)).toBe(0);
    }),
    { numRuns: 50 },
  );
  const large = blobOf(MIN_ZERO_COPY_BYTES);
  const writer = new ChunkWriter();
  writer.u8(1);
  writer.blob(large);
  expect(writer.chunks[1]).toBe(large);
});
