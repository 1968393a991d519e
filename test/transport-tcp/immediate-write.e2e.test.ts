import { Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connected, freePeers, started } from './support.js';

test.each([100, 100_000])('a frame of %i bytes is written before send returns, because the sender may block next', async (size) => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  await started('b', { listen: peers.b, peers });
  await connected(a, 'b');
  const write = vi.spyOn(Socket.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  a.transport.send('b', new Uint8Array(size));
  expect(write.mock.calls.reduce((bytes, [chunk]) => bytes + chunk.length, 0)).toBe(4 + size);
  expect((write.mock.contexts[0] as Socket).writableCorked).toBe(0);
});
