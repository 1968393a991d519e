import { once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import fastify from 'fastify';
import { expect, onTestFinished, test, vi } from 'vitest';
import { closeProgram } from '../../packages/run/src/close-program.js';
import { type Served, workOf } from '../../packages/run/src/served.js';

const LONG_TIMEOUT_MS = 600_000;

/** Returns the function that stops the program, and resolves with its warnings. */
const serve = async (served: Served, pendingCalls = () => ({})) => {
  const work = workOf(served);
  await Promise.all(work.map(({ ready }) => ready()));
  return async (timeoutMs = LONG_TIMEOUT_MS): Promise<string> => {
    const warn = vi.fn();
    await closeProgram({ pendingCalls }, Promise.resolve(work), timeoutMs, { debug: () => {}, info: () => {}, warn, error: warn });
    return warn.mock.calls.join();
  };
};

const send = (server: Server, path = '/') => {
  const request = get({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, path }).on('error', () => {});
  onTestFinished(() => void request.destroy());
  return request;
};

test.each(['http', 'fastify'])('a response of %s that has ended is sent in full', async (variant) => {
  const body = Buffer.alloc(32e6, 7);
  const app = variant === 'fastify' ? fastify().get('/', async () => body) : undefined;
  await app?.listen({ port: 0, host: '127.0.0.1' });
  const server = app?.server ?? createServer((_, response) => response.end(body)).listen(0, '127.0.0.1');
  const stop = await serve(app ?? server);
  const [response] = await once(send(server), 'response');
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  expect((await buffer(response)).length).toBe(body.length);
  expect(await stopped).toBe('');
});

test('a pool closes after the last request, and functions and wrapped servers close before it', async () => {
  const closed: string[] = [];
  const server = createServer().listen(0, '127.0.0.1');
  const stop = await serve([
    { close: () => closed.push('pool') },
    server,
    () => closed.push('function'),
    { httpServer: server, close: () => closed.push('io') } as Served,
  ]);
  const request = send(server);
  const [, response] = await once(server, 'request');
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  response.end(closed.join());
  expect(await text((await once(request, 'response'))[0])).toBe('io,function');
  await stopped;
  expect(closed).toEqual(['io', 'function', 'pool']);
});

test('a request that hangs is named without its query, and the pool is still closed', async () => {
  const [server, close] = [createServer().listen(0, '127.0.0.1'), vi.fn()];
  const stop = await serve([server, { close }]);
  send(server, '/export?key=secret');
  await once(server, 'request');
  expect(await stop(20)).toMatch(/waited for the request GET \/export$/);
  expect(close).toHaveBeenCalledOnce();
  server.closeAllConnections();
  await once(server, 'close');
});

test('background calls do not delay the stop of a server without clients', async () => {
  const stop = await serve(createServer().listen(0, '127.0.0.1'), () => ({ shop: 1 }));
  expect(await stop()).toBe('');
});
