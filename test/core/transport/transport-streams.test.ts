import { silentLogger } from '@synod/core';
import { TransportStreams } from '@synod/core/transport';
import { expect, test } from 'vitest';

const delivered = (frame: Uint8Array): Uint8Array => {
  const streams = new TransportStreams('test', silentLogger);
  const frames: Uint8Array[] = [];
  streams.inbound$.subscribe((each) => frames.push(each));
  streams.deliver(frame);
  return frames[0]!;
};

const viewOf = (frameBytes: number, bufferBytes: number): Buffer => Buffer.alloc(bufferBytes, 'synod').subarray(3, 3 + frameBytes);

test.each([
  [200, 8_192],
  [30_000, 65_536],
  [70_000, 135_000],
])('a frame of %i bytes does not keep a buffer of %i alive', (frameBytes, bufferBytes) => {
  const view = viewOf(frameBytes, bufferBytes);
  const frame = delivered(view);
  expect([view.equals(frame), Buffer.isBuffer(frame), frame.buffer.byteLength]).toEqual([true, true, frameBytes]);
});

test.each([
  [200, 240],
  [60_000, 65_536],
])('a frame of %i bytes in a buffer of %i is not copied', (frameBytes, bufferBytes) => {
  const view = viewOf(frameBytes, bufferBytes);
  expect(delivered(view).buffer === view.buffer).toBe(true);
});
