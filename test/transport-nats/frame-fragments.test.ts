import { expect, test } from 'vitest';
import { FrameAssembler, FrameSplitter, isFragmentLabel } from '../../packages/transport-nats/src/frame-fragments.js';

const frameOf = (first: number, length = 10): Uint8Array => Uint8Array.from({ length }, (_, i) => first + i);
const split = (frame: Uint8Array, splitter = new FrameSplitter()) => [...splitter.split(frame, 4)];
const assemble = (fragments: ReturnType<typeof split>) => {
  const assembler = new FrameAssembler(10);
  return fragments.flatMap(({ label, data }) => assembler.add(label, data) ?? []);
};

test('the interleaved fragments of two senders give both frames', () => {
  const [a, b] = [split(frameOf(0)), split(frameOf(50))];
  expect(assemble(a.flatMap((fragment, i) => [fragment, b[i]!]))).toEqual([frameOf(0), frameOf(50)]);
});

test('a frame with a lost fragment is discarded, and never completed by the next frame', () => {
  const splitter = new FrameSplitter();
  const [a, b, c, d] = [0, 20, 40, 60].map((first) => split(frameOf(first), splitter));
  expect(assemble([a![0]!, ...b!.slice(1), c![0]!, c![2]!, ...d!])).toEqual([frameOf(60)]);
});

test('a frame above the limit is refused once', () => {
  expect(assemble(split(frameOf(0, 11)))).toEqual(['too large']);
});

test('only the newest incomplete frames are kept', () => {
  const frames = Array.from({ length: 33 }, (_, i) => split(frameOf(i)));
  const assembled = assemble([...frames.map(([first]) => first!), ...frames.flatMap((fragments) => fragments.slice(1))]);
  expect(assembled).toEqual(frames.map((_, i) => frameOf(i)).slice(1));
});

test('an ordinary reply subject is no label', () => {
  expect([split(frameOf(0))[0]!.label, '_INBOX.a.1.2.3'].map(isFragmentLabel)).toEqual([true, false]);
});
