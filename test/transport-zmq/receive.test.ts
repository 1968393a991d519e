import { silentLogger } from '@synod/core';
import { expect, test } from 'vitest';
import type { Pull } from 'zeromq';
import { receive } from '../../packages/transport-zmq/src/receive.js';

test.each([
  [128, false],
  [129, true],
  [8_192, true],
  [8_193, false],
])('a frame of %i bytes is copied out of the read buffer: %s', async (length, isCopied) => {
  const message = Buffer.alloc(length, 'synod');
  const socket = { closed: false, receive: async () => [message] };
  const frames: Uint8Array[] = [];
  const deliver = (frame: Uint8Array): void => {
    frames.push(frame);
    socket.closed = true;
  };
  await receive(socket as unknown as Pull, ([frame]) => frame, deliver, silentLogger);
  expect(frames.map((frame) => [message.equals(frame), frame.buffer !== message.buffer, frame.buffer.byteLength])).toEqual([
    [true, isCopied, length],
  ]);
});
