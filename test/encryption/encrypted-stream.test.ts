import { randomBytes } from 'node:crypto';
import { decryptedStream, encryptedStream } from '@synod/encryption';
import { decryptedIfEncrypted } from '@synod/encryption/internal';
import { expect, test } from 'vitest';
import { pieces } from '../support/storage.js';
import { decryptByHand } from './decrypt-by-hand.js';

const CHUNK_BYTES = 64 * 1024;
const keys = { current: 'one', keys: { one: randomBytes(32) } };

const collect = async (stream: AsyncIterable<Uint8Array>): Promise<Buffer[]> => {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(Buffer.from(chunk));
  return chunks;
};

const encrypt = (chunks: Uint8Array[]): Promise<Buffer[]> => collect(encryptedStream(chunks, keys));
const decrypt = (chunks: Uint8Array[]): Promise<Buffer[]> => collect(decryptedStream(chunks, keys));
const split = (bytes: Buffer, size: number): Buffer[] =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));

test('a stream consists of length-prefixed, numbered chunks and an end marker', async () => {
  const frames = await encrypt(pieces('first', '', 'second'));
  const associatedData = ['part 0 of the stream', 'part 1 of the stream', 'the end, part 2 of the stream'];
  expect(frames.map((frame) => frame.readUInt32BE())).toEqual(frames.map(({ length }) => length - 4));
  expect(frames.map((frame, i) => decryptByHand(frame.subarray(4), keys.keys.one, String(associatedData[i])).text)).toEqual([
    'first',
    'second',
    '',
  ]);
});

test.each([
  [0, []],
  [1, [1]],
  [CHUNK_BYTES, [CHUNK_BYTES]],
  [2 * CHUNK_BYTES + 1, [CHUNK_BYTES, CHUNK_BYTES, 1]],
])('%i bytes are encrypted in chunks of %j bytes, and are decrypted however the ciphertext is split', async (length, sizes) => {
  const plain = randomBytes(length);
  const ciphertext = Buffer.concat(await encrypt([plain]));
  for (const size of [length > 1 ? 5000 : 1, ciphertext.length]) {
    const chunks = await decrypt(split(ciphertext, size));
    expect(chunks.map((chunk) => chunk.length)).toEqual(sizes);
    expect(Buffer.concat(chunks).equals(plain)).toBe(true);
  }
});

test('a stream that is truncated at any length is refused', async () => {
  const ciphertext = Buffer.concat(await encrypt(pieces('first', 'second')));
  for (let length = 0; length < ciphertext.length; length++)
    await expect(decrypt([ciphertext.subarray(0, length)]), `length ${length}`).rejects.toMatchObject({ code: 'STREAM_TRUNCATED' });
});

test.each([
  ['reordered chunks', [1, 0, 2], 'WRONG_KEY'],
  ['a missing first chunk', [1, 2], 'WRONG_KEY'],
  ['a missing last chunk', [0, 2], 'WRONG_KEY'],
  ['a repeated chunk', [0, 0, 1, 2], 'WRONG_KEY'],
  ['a chunk after its end', [0, 1, 2, 0], 'STREAM_TRUNCATED'],
  ['a byte after its end', [0, 1, 2, 3], 'STREAM_TRUNCATED'],
])('a stream with %s is refused', async (_, order, code) => {
  const frames = [...(await encrypt(pieces('first', 'second'))), Buffer.of(0)];
  await expect(decrypt(order.map((i) => frames[i] as Buffer))).rejects.toMatchObject({ code });
});

test('a stream that is not encrypted is refused after its first four bytes', async () => {
  await expect(decrypt(pieces('text'))).rejects.toMatchObject({ code: 'NOT_ENCRYPTED' });
});

test('decryptedIfEncrypted asks for the key that a stream names, and leaves other data unchanged', async () => {
  const ciphertext = Buffer.concat(await encrypt(pieces('first')));
  const asked: string[] = [];
  const keyNamed = (name: string): Uint8Array => {
    asked.push(name);
    return keys.keys.one;
  };
  for (const chunks of [split(ciphertext, 1), pieces('fir', 'st')])
    expect(String(Buffer.concat(await collect(decryptedIfEncrypted('it', chunks, keyNamed))))).toBe('first');
  expect(asked).toEqual(['one']);
});
