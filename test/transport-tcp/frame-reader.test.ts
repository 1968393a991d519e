import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameReader } from '../../packages/transport-tcp/src/frame-reader.js';
import { fragmentHeader, HEARTBEAT_MARKER, prefix, WireError } from '../../packages/transport-tcp/src/wire.js';
import { FIRST_SEED } from '../support/tier.js';
import { framed } from './support.js';

const noise = (length: number): Buffer => Buffer.from(Uint8Array.from({ length }, (_, i) => i * 7));
const word = (text: string): Buffer => Buffer.from(text);

const readAll = (reader: FrameReader, chunks: readonly Buffer[]): Buffer[] =>
  chunks.flatMap((chunk) => [...reader.read(chunk)].map((frame) => Buffer.from(frame)));

test('frames are decoded unchanged, however the stream is split into chunks', async () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 });
  const cuts = fc.array(fc.nat(3_000), { maxLength: 40 });
  await fc.assert(
    fc.property(frames, cuts, (sent, at) => {
      const stream = Buffer.concat(sent.flatMap((frame) => [framed(frame), prefix(HEARTBEAT_MARKER)]));
      const places = [0, ...at.filter((place) => place < stream.length).sort((a, b) => a - b), stream.length];
      const chunks = places.slice(1).map((end, i) => stream.subarray(places[i], end));
      expect(readAll(new FrameReader(), chunks)).toEqual(sent.map((frame) => Buffer.from(frame)));
    }),
    { seed: FIRST_SEED },
  );
});

test('a frame that arrives in one chunk is not copied', () => {
  const chunk = framed('whole', 'too');
  expect([...new FrameReader().read(chunk)].every(({ buffer }) => buffer === chunk.buffer)).toBe(true);
});

test('a first frame above 1 KiB, and any frame above 1 GiB, is a protocol error', () => {
  expect(() => [...new FrameReader().read(prefix(1_025))]).toThrow(WireError);
  const later = new FrameReader();
  later.setLimit(5_000);
  expect(() => [...later.read(prefix(1024 ** 3 + 1))]).toThrow(WireError);
});

test('a frame over the limit is skipped and its neighbours are decoded, at every chunk size', () => {
  const stream = framed('before', new Uint8Array(50), new Uint8Array(51), 'between', new Uint8Array(500), 'after');
  for (let size = 1; size <= stream.length; size++) {
    const reader = new FrameReader();
    let tooLong = 0;
    reader.setLimit(50, () => tooLong++);
    const chunks = Array.from({ length: Math.ceil(stream.length / size) }, (_, i) => stream.subarray(i * size, (i + 1) * size));
    expect(readAll(reader, chunks).map(String)).toEqual(['before', '\0'.repeat(50), 'between', 'after']);
    expect(tooLong).toBe(2);
  }
});

test('fragments are reassembled around other frames and heartbeats, at every chunk size', () => {
  const [large, between] = [noise(90), word('between')];
  const part = (start: number, end: number): Buffer[] => [fragmentHeader(90, start, end), large.subarray(start, end)];
  const stream = Buffer.concat([
    ...part(0, 40),
    prefix(HEARTBEAT_MARKER),
    prefix(between.length),
    between,
    ...part(40, 41),
    ...part(41, 90),
  ]);
  for (let size = 1; size <= stream.length; size++) {
    const reader = new FrameReader();
    reader.setLimit(90);
    const decoded: Buffer[] = [];
    for (let at = 0; at < stream.length; at += size)
      for (const frame of reader.read(stream.subarray(at, at + size))) decoded.push(Buffer.from(frame));
    expect(decoded).toEqual([between, large]);
  }
});

test('a fragmented frame over the limit is discarded, and reported once', () => {
  const reader = new FrameReader();
  let tooLong = 0;
  reader.setLimit(50, () => tooLong++);
  const stream = Buffer.concat([
    fragmentHeader(90, 0, 40),
    noise(40),
    prefix(2),
    word('ok'),
    fragmentHeader(90, 40, 90),
    noise(50),
    prefix(2),
    word('go'),
  ]);
  for (let at = 0; at < stream.length; at += 7)
    for (const frame of reader.read(stream.subarray(at, at + 7))) expect(['ok', 'go']).toContain(Buffer.from(frame).toString());
  expect(tooLong).toBe(1);
});

test.each([
  ['does not start where the previous one ended', [fragmentHeader(90, 0, 1), noise(1), fragmentHeader(90, 2, 3)]],
  ['declares a different frame length', [fragmentHeader(90, 0, 1), noise(1), fragmentHeader(80, 1, 2)]],
  ['extends beyond its frame', [fragmentHeader(90, 0, 91)]],
  ['has no bytes', [fragmentHeader(90, 0, 0)]],
])('a fragment that %s is a protocol error', (_, stream) => {
  const reader = new FrameReader();
  reader.setLimit(100);
  expect(() => [...reader.read(Buffer.concat(stream))]).toThrow(WireError);
});
