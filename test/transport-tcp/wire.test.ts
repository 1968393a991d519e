import fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameReader } from '../../packages/transport-tcp/src/frame-reader.js';
import { HEARTBEAT_MARKER, prefix, readHello, WireError, writeHello } from '../../packages/transport-tcp/src/wire.js';
import { framed } from './support.js';

const readAll = (reader: FrameReader, chunks: readonly Buffer[]): Buffer[] =>
  chunks.flatMap((chunk) => [...reader.read(chunk)].map((frame) => Buffer.from(frame)));

test('frames come out as they went in, however the stream is cut', () => {
  const frames = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 });
  const cuts = fc.array(fc.nat(3_000), { maxLength: 40 });
  fc.assert(
    fc.property(frames, cuts, (sent, at) => {
      const stream = Buffer.concat(sent.flatMap((frame) => [framed(frame), prefix(HEARTBEAT_MARKER)]));
      const places = [0, ...at.filter((place) => place < stream.length).sort((a, b) => a - b), stream.length];
      const chunks = places.slice(1).map((end, i) => stream.subarray(places[i], end));
      expect(readAll(new FrameReader(), chunks)).toEqual(sent.map((frame) => Buffer.from(frame)));
    }),
  );
});

test('a frame that came in one piece is not copied', () => {
  const chunk = framed('whole', 'too');
  expect([...new FrameReader().read(chunk)].every(({ buffer }) => buffer === chunk.buffer)).toBe(true);
});

test('before the hello no more than a hello is taken, and never what is longer than any frame', () => {
  expect(() => [...new FrameReader().read(prefix(1_025))]).toThrow(WireError);
  const later = new FrameReader();
  later.setLimit(5_000);
  expect(() => [...later.read(prefix(1024 ** 3 + 1))]).toThrow(WireError);
});

test('of a frame over the limit nothing is kept, and those around it come out, however the stream is cut', () => {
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

test('a hello tells who it is to those of the same cluster and version alone', () => {
  const cluster = 'our shop\nin two lines';
  for (const hello of [
    { node: 'a', kind: 'node' } as const,
    { node: 'shop', kind: 'client' } as const,
    { node: 'a', kind: 'node', takesParts: true } as const,
  ])
    expect(readHello(writeHello(hello, cluster), cluster)).toEqual(hello);
  expect(() => readHello(writeHello({ node: 'a', kind: 'node' }, 'another'), cluster)).toThrow('another cluster');
  expect(() => readHello(writeHello({ node: 'a b', kind: 'node' }, cluster), cluster)).toThrow('no valid node id');
  expect(() => readHello(Buffer.from('synod-tcp/1\na\nour shop'), cluster)).toThrow('does not speak synod-tcp/2');
  expect(() => writeHello({ node: 'a', kind: 'node' }, 'x'.repeat(1_024))).toThrow('use a shorter one');
});

test('what later versions say of their kind behind it does not matter', () => {
  expect(readHello(Buffer.from('synod-tcp/2\nshop\nclient of another colour\ntest'), 'test')).toEqual({ node: 'shop', kind: 'client' });
});
