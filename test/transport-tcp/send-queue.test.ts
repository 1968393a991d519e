import { expect, test } from 'vitest';
import { FrameReader } from '../../packages/transport-tcp/src/frame-reader.js';
import { SegmentedFrame } from '../../packages/transport-tcp/src/segmented-frame.js';
import { FRAGMENT_BYTES, SendQueue } from '../../packages/transport-tcp/src/send-queue.js';

const noise = (length: number): Buffer => Buffer.from(Uint8Array.from({ length }, (_, i) => (i * 7 + (i >> 8)) & 255));
const word = (text: string): Buffer => Buffer.from(text);

/** Returns a queue with a manual clock, and the frames that a reader decodes from its output. */
const queued = () => {
  const clock = { now: 0 };
  const queue = new SendQueue(() => clock.now);
  const reader = new FrameReader();
  reader.setLimit(100 * FRAGMENT_BYTES);
  const decoded: Buffer[] = [];
  const step = (): boolean => {
    const next = queue.next();
    if (next === undefined) return false;
    for (const piece of next instanceof Uint8Array ? [next] : next)
      for (const frame of reader.read(Buffer.from(piece))) decoded.push(Buffer.from(frame));
    return true;
  };
  const all = (): void => {
    while (step());
    queue.dropSent();
  };
  return { clock, queue, decoded, step, all };
};

test('contiguous and segmented frames arrive unchanged', () => {
  const { queue, decoded, all } = queued();
  const large = noise(5 * FRAGMENT_BYTES + 3);
  const inPieces = new SegmentedFrame([word('head'), large, word('tail')]);
  const sent = [word('small'), large, word('between'), noise(FRAGMENT_BYTES)];
  for (const frame of [...sent, inPieces]) queue.push(frame);
  expect([queue.length, queue.bytes]).toEqual([5, sent.reduce((sum, { length }) => sum + length, inPieces.length)]);
  all();
  expect(decoded.map(({ length }) => length)).toEqual([...sent.map(({ length }) => length), inPieces.length]);
  for (const [i, frame] of [...sent, Buffer.concat(inPieces.pieces)].entries()) expect(Buffer.compare(decoded[i]!, frame)).toBe(0);
  expect([queue.length, queue.bytes]).toEqual([0, 0]);
});

test('small frames overtake a large frame only after its transfer has been slow', () => {
  const { clock, queue, decoded, step, all } = queued();
  queue.push(noise(4 * FRAGMENT_BYTES));
  step();
  queue.push(word('heartbeat'));
  queue.push(noise(2 * FRAGMENT_BYTES));
  queue.push(word('another'));
  step();
  expect(decoded).toEqual([]);
  clock.now = 1_000;
  step();
  step();
  expect(decoded.map(String)).toEqual(['heartbeat', 'another']);
  all();
  expect(decoded.slice(2).map(({ length }) => length)).toEqual([4 * FRAGMENT_BYTES, 2 * FRAGMENT_BYTES]);
});

test('takeAll() returns a partly sent frame whole', () => {
  const { queue, step } = queued();
  const large = noise(3 * FRAGMENT_BYTES);
  queue.push(large);
  queue.push(word('next'));
  step();
  const [first, ...others] = queue.takeAll();
  expect([first?.length, others, queue.length, queue.bytes]).toEqual([large.length, [word('next')], 0, 0]);
});
