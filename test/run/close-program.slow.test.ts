import { type EventEmitter, once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import { connect, createSecureServer } from 'node:http2';
import { get as getSecurely } from 'node:https';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import fastify from 'fastify';
import { expect, onTestFinished, test, vi } from 'vitest';
import { closeProgram } from '../../packages/run/src/close-program.js';
import { type Served, workOf } from '../../packages/run/src/served.js';

const LONG_TIMEOUT_MS = 600_000;

/** Returns the function that stops the program, and resolves with its warnings. */
const serve = async (served: Served, pendingCalls = () => ({}), hasRunningTurns = () => false) => {
  const work = workOf(served);
  await Promise.all(work.map(({ ready }) => ready()));
  return async (timeoutMs = LONG_TIMEOUT_MS): Promise<string> => {
    const warn = vi.fn();
    await closeProgram({ pendingCalls, hasRunningTurns }, Promise.resolve(work), timeoutMs, {
      debug: () => {},
      info: () => {},
      warn,
      error: warn,
    });
    return warn.mock.calls.join();
  };
};

const send = (server: Server, path = '/') => {
  const request = get({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, path }).on('error', () => {});
  onTestFinished(() => void request.destroy());
  return request;
};

test.each(['http', 'fastify', 'a wrapped server'])('a response of %s that has ended is sent in full', async (variant) => {
  const body = Buffer.alloc(32e6, 7);
  const app = variant === 'fastify' ? fastify().get('/', async () => body) : undefined;
  await app?.listen({ port: 0, host: '127.0.0.1' });
  const server = app?.server ?? createServer((_, response) => response.end(body)).listen(0, '127.0.0.1');
  if (!server.listening) await once(server, 'listening');
  const wrapper = { httpServer: server, close: () => server.close() };
  const stop = await serve(variant === 'a wrapped server' ? wrapper : (app ?? server));
  const [response] = await once(send(server), 'response');
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  expect((await buffer(response)).length).toBe(body.length);
  expect(await stopped).toBe('');
});

test('an HTTP/2 server that allows HTTP/1 sends the responses of both in full', async () => {
  const body = Buffer.alloc(16e6, 7);
  // A pre-shared key needs no certificate.
  const [psk, tls] = [Buffer.alloc(32, 9), { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const];
  const server = createSecureServer({ ...tls, allowHTTP1: true, pskCallback: () => psk }, (_, response) => response.end(body));
  const stop = await serve(server.listen(0, '127.0.0.1'));
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const options = { ...tls, pskCallback: () => ({ psk, identity: 'test' }), checkServerIdentity: () => undefined };
  const session = connect(url, options);
  const stream = session.request();
  const [[response]] = await Promise.all([once(getSecurely(url, options), 'response'), once(stream, 'response')]);
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  expect([(await buffer(response)).length, (await buffer(stream)).length]).toEqual([body.length, body.length]);
  session.close();
  expect(await stopped).toBe('');
});

test('a pool closes after the last request, and functions and wrapped servers close before it', async () => {
  const closed: string[] = [];
  const server = createServer().listen(0, '127.0.0.1');
  const stop = await serve([
    { close: () => closed.push('pool') },
    server,
    () => closed.push('function'),
    { address: () => null, close: () => closed.push('ws') } as Served,
  ]);
  const request = send(server);
  const [, response] = await once(server, 'request');
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  response.end(closed.join());
  expect(await text((await once(request, 'response'))[0])).toBe('ws,function');
  await stopped;
  expect(closed).toEqual(['ws', 'function', 'pool']);
});

test.each(['ends', 'starts', 'continues'])('a resource causes one warning if a turn %s while it closes', async (change) => {
  let isRunning = change !== 'starts';
  class Pool {
    close() {
      isRunning = change !== 'ends';
    }
  }
  const stop = await serve(new Pool(), undefined, () => isRunning);
  expect((await stop()).match(/Pool\.close\(\) while turns.*?If actors use it/g)).toHaveLength(1);
});

test('servers and functions close without a warning while turns are running', async () => {
  const stop = await serve([createServer().listen(0, '127.0.0.1'), () => {}], undefined, () => true);
  expect(await stop()).toBe('');
});

test('a resource closes without a warning if the turns end with their requests', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  const stop = await serve([server, { close: () => {} }], undefined, () => !response.writableEnded);
  send(server).on('response', (received) => received.resume());
  const [, response] = await once(server, 'request');
  const stopped = stop();
  await expect.poll(() => server.listening).toBe(false);
  response.end();
  expect(await stopped).toBe('');
});

test('a request that hangs is named without its query, and the pool is still closed', async () => {
  const [server, close] = [createServer().listen(0, '127.0.0.1'), vi.fn()];
  const stop = await serve([server, { close }]);
  send(server, '/export?key=secret');
  await once(server, 'request');
  expect(await stop(20)).toMatch(/waited for the request GET \/export\. End .* Object\.close\(\) runs only after .* return \(\) => object/);
  expect(close).toHaveBeenCalledOnce();
  server.closeAllConnections();
  await once(server, 'close');
});

test('background calls do not delay the stop of a server without clients', async () => {
  const stop = await serve(createServer().listen(0, '127.0.0.1'), () => ({ shop: 1 }));
  expect(await stop()).toBe('');
});

test('a loop of calls that a resource ends does not use up the timeout', async () => {
  const close = vi.fn();
  const stop = await serve([{ address: () => null, close: () => {} } as Served, { close }], () => ({ jobs: 1 }));
  expect(await stop(8000)).toMatch(/^stops waiting for calls to jobs after 2000 ms[^,]*$/);
  expect(close).toHaveBeenCalledOnce();
});

test('a ws server with its own port ends its clients, whose close handlers may await other work before a call', async () => {
  const { WebSocket, WebSocketServer } = createRequire(new URL('../../examples/chat/', import.meta.url))('ws');
  const steps: string[] = [];
  let rooms = 0;
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket: EventEmitter) =>
    socket.on('close', async () => {
      await sleep(50);
      rooms++;
      await sleep(400);
      rooms--;
      steps.push('left');
    }),
  );
  await once(server, 'listening');
  const stop = await serve([server, { close: () => steps.push('pool') }], () => ({ rooms }));
  await once(new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`), 'open');
  expect(await stop()).toBe('');
  expect(steps).toEqual(['left', 'pool']);
});
