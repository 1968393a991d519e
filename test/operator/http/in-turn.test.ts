import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { inTurn, MAX_PIPELINED_REQUESTS } from '../../../packages/operator/src/http/in-turn.js';

/** Sends `count` requests at once. The last one asks the server to close the connection. */
const pipeline = async (count: number, listener: RequestListener): Promise<Socket> => {
  const server = createServer(inTurn(listener));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const request = 'GET / HTTP/1.1\r\nHost: localhost\r\n';
  socket.write(`${`${request}\r\n`.repeat(count - 1)}${request}Connection: close\r\n\r\n`);
  return socket;
};

test('pipelined requests are answered one at a time', async () => {
  let open = 0;
  const socket = await pipeline(1 + MAX_PIPELINED_REQUESTS, (_, response) => {
    open++;
    response.once('close', () => open--);
    setImmediate(() => response.end(`open: ${open}`));
  });
  expect((await text(socket)).match(/open: \d/g)).toEqual(Array(1 + MAX_PIPELINED_REQUESTS).fill('open: 1'));
});

test('a connection with too many waiting requests is closed, and none of them starts', async () => {
  let started = 0;
  const socket = await pipeline(1000, () => started++);
  await new Promise((resolve) =>
    socket
      .on('error', () => {})
      .on('close', resolve)
      .resume(),
  );
  expect(started).toBe(1);
});
