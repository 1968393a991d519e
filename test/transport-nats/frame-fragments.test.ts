import { expect, onTestFinished, test, vi } from 'vitest';
import { FrameAssembler, FrameSplitter, isFragmentLabel } from '../../packages/transport-nats/src/frame-fragments.js';

const frameOf = (first: number, length = 10): Uint8Array => Uint8Array.from({ length }, (_, i) => first + i);
const split = (frame: Uint8Array, splitter = new FrameSplitter()) => {
  const fragments = [];
  for (const outgoing = splitter.begin(frame); !outgoing.isSent;) fragments.push(outgoing.next(4) as { label: string; data: Uint8Array });
  return fragments;
};
const assemble = (fragments: ReturnType<typeof split>, assembler = new FrameAssembler(10)) =>
  fragments.flatMap(({ label, data }) => assembler.add(label, data) ?? []);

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

test.each([
  [64, 10],
  [4096, 1_000_000],
])('only the newest %i incomplete frames are kept, if a frame may have %i bytes', (count, maxFrameBytes) => {
  const splitter = new FrameSplitter();
  const frames = Array.from({ length: count + 1 }, (_, i) => split(frameOf(i), splitter));
  const fragments = [...frames.map(([first]) => first!), ...frames.flatMap((rest) => rest.slice(1))];
  expect(assemble(fragments, new FrameAssembler(maxFrameBytes))).toEqual(frames.map((_, i) => frameOf(i)).slice(1));
});

test('a frame without a fragment for a minute is discarded when the next one begins', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [assembler, abandoned] = [new FrameAssembler(10), split(frameOf(0))];
  assemble(abandoned.slice(0, 1), assembler);
  vi.advanceTimersByTime(60_000);
  expect(assemble([...split(frameOf(20)), ...abandoned.slice(1)], assembler)).toEqual([frameOf(20)]);
});

test('a node of 0.14 reads the labels, and takes the frames of one splitter for those of different senders', () => {
  const splitter = new FrameSplitter();
  const senders = [0, 20].map((first) => /^_SYNOD_FRAGMENT\.(\w+)\.\d+\.10\.4$/.exec(split(frameOf(first), splitter)[1]!.label)![1]);
  expect(senders[0]).not.toBe(senders[1]);
});

test('the fragments of a node of 0.14 give their frames', () => {
  const fragmentsOf = (number: number) =>
    split(frameOf(number)).map(({ data }, i) => ({ label: `_SYNOD_FRAGMENT.0a1b.${number}.10.${4 * i}`, data }));
  expect(assemble([...fragmentsOf(0), ...fragmentsOf(1)])).toEqual([frameOf(0), frameOf(1)]);
});

test('an ordinary reply subject is no label', () => {
  expect([split(frameOf(0))[0]!.label, '_INBOX.a.1.2.3'].map(isFragmentLabel)).toEqual([true, false]);
});
