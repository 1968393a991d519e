import { expect, test } from 'vitest';
import { FrameReader } from '../../packages/transport-tcp/src/frame-reader.js';
import { FRAGMENT_BYTES, SendQueue } from '../../packages/transport-tcp/src/send-queue.js';
import { fragmentHeader, HEARTBEAT_MARKER, prefix, SegmentedFrame, WireError } from '../../packages/transport-tcp/src/wire.js';

const noise = (length: number): Buffer => Buffer.from(Uint8Array.from({ length }, (_, i) => (i * 7 + (i >> 8)) & 255));
const word = (text: string): Buffer => Buffer.from(text);

/** A queue by a clock that is set, and what its other end hears of it. */
const queued = (takesParts: boolean) => {
  const clock = { now: 0 };
  const queue = new SendQueue(() => clock.now);
  queue.acceptsFragments = takesParts;
  const reader = new FrameReader();
  reader.setLimit(100 * FRAGMENT_BYTES);
  const heard: Buffer[] = [];
  const step = (): boolean => {
    const next = queue.next();
    if (next === undefined) return false;
    for (const piece of next instanceof Uint8Array ? [next] : next)
      for (const frame of reader.read(Buffer.from(piece))) heard.push(Buffer.from(frame));
    return true;
  };
  const all = (): void => {
    while (step());
    queue.dropSent();
  };
  return { clock, queue, heard, step, all };
};

test.each([false, true])('frames arrive as they were, in one piece or in several, in parts (%s) or not', (takesParts) => {
  const { queue, heard, all } = queued(takesParts);
  const large = noise(5 * FRAGMENT_BYTES + 3);
  const inPieces = new SegmentedFrame([word('head'), large, word('tail')]);
  const sent = [word('small'), large, word('between'), noise(FRAGMENT_BYTES)];
  for (const frame of [...sent, inPieces]) queue.push(frame);
  expect([queue.length, queue.bytes]).toEqual([5, sent.reduce((sum, { length }) => sum + length, inPieces.length)]);
  all();
  expect(heard.map(({ length }) => length)).toEqual([...sent.map(({ length }) => length), inPieces.length]);
  for (const [i, frame] of [...sent, Buffer.concat(inPieces.pieces)].entries()) expect(Buffer.compare(heard[i]!, frame)).toBe(0);
  expect([queue.length, queue.bytes]).toEqual([0, 0]);
});

test('small frames overtake a large frame only after it has taken long', () => {
  const { clock, queue, heard, step, all } = queued(true);
  queue.push(noise(4 * FRAGMENT_BYTES));
  step();
  queue.push(word('heartbeat'));
  queue.push(noise(2 * FRAGMENT_BYTES));
  queue.push(word('another'));
  step();
  expect(heard).toEqual([]);
  clock.now = 1_000;
  step();
  step();
  expect(heard.map(String)).toEqual(['heartbeat', 'another']);
  all();
  expect(heard.slice(2).map(({ length }) => length)).toEqual([4 * FRAGMENT_BYTES, 2 * FRAGMENT_BYTES]);
});

test('a frame of which a part has left is kept whole for another connection', () => {
  const { queue, step } = queued(true);
  const large = noise(3 * FRAGMENT_BYTES);
  queue.push(large);
  queue.push(word('next'));
  step();
  const [first, ...others] = queue.takeAll();
  expect([first?.length, others, queue.length, queue.bytes]).toEqual([large.length, [word('next')], 0, 0]);
});

test('parts come out as one frame, however the stream is cut, with others and heartbeats between them', () => {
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
    const heard: Buffer[] = [];
    for (let at = 0; at < stream.length; at += size)
      for (const frame of reader.read(stream.subarray(at, at + size))) heard.push(Buffer.from(frame));
    expect(heard).toEqual([between, large]);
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
  ['does not go on where the last one ended', [fragmentHeader(90, 0, 1), noise(1), fragmentHeader(90, 2, 3)]],
  ['belongs to another length', [fragmentHeader(90, 0, 1), noise(1), fragmentHeader(80, 1, 2)]],
  ['goes beyond its frame', [fragmentHeader(90, 0, 91)]],
  ['has no bytes', [fragmentHeader(90, 0, 0)]],
])('a part that %s ends the connection', (_, stream) => {
  const reader = new FrameReader();
  reader.setLimit(100);
  expect(() => [...reader.read(Buffer.concat(stream))]).toThrow(WireError);
});
