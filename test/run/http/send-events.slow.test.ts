import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { connect, createServer as createHttp2Server } from 'node:http2';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import type { Readable } from 'node:stream';
import { getRequestListener } from '@hono/node-server';
import { RefusedError } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { sendEvents } from '@synod/run';
import fastify from 'fastify';
import { Hono } from 'hono';
import { BehaviorSubject, concat, NEVER, of, Subject, take, throwError } from 'rxjs';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startSingleNode } from '../../support/virtual-cluster.js';

type Arguments = [events: Parameters<typeof sendEvents>[1], options?: NonNullable<Parameters<typeof sendEvents>[2]>];
type Open = (path?: string, headers?: Record<string, string>) => Promise<{ headers: Record<string, unknown>; body: Readable }>;

const START = 'retry: 1000\n\n';
const RESET = 'id:\nevent: reset\ndata: null\n\n';
const tick = (seconds: number) => vi.advanceTimersByTime(1000 * seconds);
beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

const listen = async (server: Server): Promise<string> => {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

const serve = async (listener: RequestListener): Promise<{ server: Server; open: Open }> => {
  const server = createServer(listener);
  const origin = await listen(server);
  const open: Open = async (path = '/', headers = {}) => {
    const [body] = (await once(get(origin + path, { headers }), 'response')) as [IncomingMessage];
    onTestFinished(() => void body.destroy());
    return { headers: body.headers, body: body.on('error', () => {}) };
  };
  return { server, open };
};

const SERVERS: Record<string, (...args: Arguments) => Promise<{ server: Server; open: Open }>> = {
  'node:http': (...args) => serve((_, response) => sendEvents(response, ...args)),
  Express: (...args) => {
    const app = createRequire(import.meta.url)('express')();
    return serve(app.get('/', (_: unknown, response: ServerResponse) => sendEvents(response, ...args)));
  },
  Fastify: async (...args) => {
    const app = fastify();
    await app.get('/', (_, reply) => sendEvents(reply.hijack().raw, ...args)).ready();
    return serve(app.routing);
  },
  Hono: (...args) => {
    const app = new Hono().get('/', (c) => sendEvents(c.req.raw, ...args));
    return serve(getRequestListener(app.fetch, { overrideGlobalObjects: false }));
  },
  'node:http2': async (...args) => {
    const server = createHttp2Server((_, response) => sendEvents(response, ...args));
    const session = connect(await listen(server));
    onTestFinished(() => session.destroy());
    const open: Open = async (path = '/', headers = {}) => {
      const body = session.request({ ':path': path, ...headers }).on('error', () => {});
      return { headers: (await once(body, 'response'))[0], body };
    };
    return { server, open };
  },
};

/** Returns a function that reads on until the text includes `end`, or else until the stream ends. */
const readerOf = ({ body }: { body: Readable }) => {
  const chunks = body.setEncoding('utf8')[Symbol.asyncIterator]();
  let text = '';
  return async (end?: string): Promise<string> => {
    while (end === undefined || !text.includes(end)) {
      const { done, value } = await chunks.next();
      if (done) break;
      text += value;
    }
    return text;
  };
};

describe.each(Object.entries(SERVERS))('with %s', (name, start) => {
  test('values arrive as JSON, an idle stream gets comments, and a visitor who leaves is unsubscribed', async () => {
    const values$ = new BehaviorSubject<unknown>('a\n\nevent: b\r');
    const page = await (await start(values$)).open();
    expect(page.headers).toMatchObject({
      'content-type': 'text/event-stream',
      'cache-control': 'no-store, no-transform',
      'x-accel-buffering': 'no',
    });
    const read = readerOf(page);
    await read('b\\r"\n\n');
    tick(15);
    values$.next(undefined);
    expect(await read('null\n\n')).toBe(`${START}data: "a\\n\\nevent: b\\r"\n\n:\n\ndata: null\n\n`);
    page.body.destroy();
    await vi.waitUntil(() => !values$.observed, 30_000);
  });

  test('an error before or after the first event ends the stream with its status, and without its message', async () => {
    const [errors, bug, outage] = [[] as unknown[], new Error('secret'), new RefusedError('UNAVAILABLE', 'secret')];
    const textOf = async (events: Arguments[0]) =>
      readerOf(await (await start(events, { onError: (error) => errors.push(error) })).open())();
    const failure = (status: number): string => `event: failure\ndata: {"status":${status}}\n\n`;
    const throwBug = (): never => {
      throw bug;
    };
    expect(await textOf(throwBug)).toBe(`${START}retry: 30000\n${failure(500)}`);
    expect(
      await textOf(
        concat(
          of(1),
          throwError(() => outage),
        ),
      ),
    ).toBe(`${START}data: 1\n\n${failure(503)}`);
    expect(await textOf(of(globalThis))).toContain(failure(500));
    expect(errors).toEqual([bug, outage, expect.any(TypeError)]);
  });

  test('any cursor returns unchanged, and the header takes precedence over the URL', async () => {
    const cursor = 'a b\n\ndata: 1\r\0é%41';
    const { open } = await start((after) => of({ cursor, entry: after }));
    const text = await readerOf(await open())();
    const id = /^id: (.*)$/m.exec(text)![1]!;
    expect(text).toBe(`${START}id: ${id}\ndata: null\n\n`);
    const resumed = `${START}id: ${id}\ndata: ${JSON.stringify(cursor)}\n\n`;
    expect(await readerOf(await open(`/?lastEventId=${encodeURIComponent(id)}`))()).toBe(resumed);
    expect(await readerOf(await open('/?lastEventId=old', { 'last-event-id': id }))()).toBe(resumed);
  });

  test('an Observable is unsubscribed once a reader is 1 MiB behind', async () => {
    const values$ = new Subject<string>();
    const page = await (await start(values$)).open();
    let count = 0;
    for (; values$.observed && count < 1000; count++) values$.next('x'.repeat(100_000));
    expect(count).toBeLessThan(100);
    expect((await readerOf(page)()).split('data: ')).toHaveLength(count);
  });

  test('an iterator waits for its reader, and ends if the reader stays blocked', async () => {
    let [count, isEnded] = [0, false];
    const { open } = await start(async function* () {
      try {
        for (;;) yield { cursor: `${count++}`, entry: 'x'.repeat(100_000) };
      } finally {
        isEnded = true;
      }
    });
    await readerOf(await open())('id: 20\n');
    for (; !isEnded; await new Promise(setImmediate)) tick(1);
    expect(count).toBeLessThan(500);
  });

  test('a stream ends when its server closes', async () => {
    const stopping = new AbortController();
    const { server, open } = await start(NEVER, { signal: stopping.signal });
    const read = readerOf(await open());
    if (name === 'Hono') stopping.abort();
    else server.close();
    tick(1);
    expect(await read()).toBe(START);
  });
});

test('a page that reconnects to a closing server does not keep it open', async () => {
  const { server, open } = await SERVERS['node:http2']!(NEVER);
  await open();
  vi.spyOn(server, 'listening', 'get').mockReturnValue(false);
  const read = readerOf(await open());
  tick(1);
  expect(await read()).toBe(START);
  const { headers } = sendEvents(new Request('http://localhost/'), of(1), { signal: AbortSignal.abort() });
  expect(headers.get('connection')).toBe('close');
});

test('the first stream of a server ends if that server is already closing', async () => {
  const { server, open } = await serve((_, response) => {
    server.close();
    sendEvents(response, NEVER);
  });
  const read = readerOf(await open());
  tick(1);
  expect(await read()).toBe(START);
});

test('a server that never listens keeps its streams', async () => {
  const values$ = new Subject<number>();
  const server = createServer((_, response) => sendEvents(response, values$));
  const visit = get(await listen(createTcpServer((socket) => server.emit('connection', socket))));
  onTestFinished(() => void visit.on('error', () => {}).destroy());
  await once(visit, 'response');
  tick(3);
  expect(values$.observed).toBe(true);
});

test("the Maps, Sets and bigints of an actor's state arrive with their contents", async () => {
  class Cart extends DurableActor {
    state = { items: new Map<string, Set<number>>(), cents: 0n };
    add(): void {
      this.state.items.set('pens', new Set([1, 2]));
      this.state.cents = 2n ** 60n;
    }
  }
  vi.useRealTimers();
  const shop = durableActors({ actors: { Cart } });
  const carts = (await startSingleNode(shop)).of(shop).Cart;
  await carts('ada').add();
  const text = await sendEvents(new Request('http://localhost/'), carts.state$('ada').pipe(take(1))).text();
  expect(text).toBe(`${START}data: {"items":[["pens",[1,2]]],"cents":"${2n ** 60n}"}\n\n`);
});

test("a failure has the status of the application's own code, and only a 500 is logged", async () => {
  const log = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  const missing$ = throwError(() => Object.assign(new Error('secret'), { code: 'NO_ITEM' }));
  const textOf = (options: Arguments[1]) => sendEvents(new Request('http://localhost/'), missing$, options).text();
  expect([await textOf({ ownCodes: { NO_ITEM: 404 } }), log.mock.calls.length]).toEqual([expect.stringContaining('{"status":404}'), 0]);
  expect([await textOf({}), log.mock.calls.length]).toEqual([expect.stringContaining('{"status":500}'), 1]);
});

test('a visitor who has left before the call is never subscribed', async () => {
  const values$ = new Subject<number>();
  const server = createServer();
  const visit = get(await listen(server)).on('error', () => {});
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
  visit.destroy();
  await once(response, 'close');
  sendEvents(response, values$);
  expect(values$.observed).toBe(false);
});

test('a Fetch response releases its source if it is aborted or never read, and HEAD subscribes to nothing', async () => {
  const [aborted$, unread$, head$, visitor] = [new Subject(), new Subject(), new Subject(), new AbortController()];
  sendEvents(new Request('http://localhost/', { signal: visitor.signal }), aborted$);
  sendEvents(new Request('http://localhost/'), unread$);
  sendEvents(new Request('http://localhost/', { method: 'HEAD' }), head$);
  visitor.abort();
  tick(1);
  expect([aborted$.observed, unread$.observed, head$.observed]).toEqual([false, true, false]);
  tick(60);
  await vi.waitUntil(() => !unread$.observed, 30_000);
});

test('wrong arguments are refused', () => {
  const refusal = expect.objectContaining({ code: 'BAD_OPTION' });
  expect(() => sendEvents(new Request('http://localhost/'), (async function* () {})() as never)).toThrow(refusal);
  expect(() => sendEvents({ headers: {} } as never, NEVER)).toThrow(refusal);
});

describe('a history', () => {
  class Room extends DurableActor {
    posts = history<string>(this, 'posts');
    post(text: string): void {
      this.posts.append(text);
    }
  }
  const chat = durableActors({ actors: { Room } });
  const start = async () => {
    vi.useRealTimers();
    const rooms = (await startSingleNode(chat)).of(chat).Room;
    await rooms('lobby').post('one');
    const { open } = await SERVERS['node:http']!((after) => rooms.history('lobby', 'posts', { after }));
    return { rooms, open };
  };
  const withoutIds = (text: string): string => text.replace(/^id: .+\n/gm, '');

  test.each(['17', 'abc-1', '%', '%0A%0Adata: 1', 'f'.repeat(8000)])('starts over after the unusable cursor %#', async (id) => {
    const text = await readerOf(await (await start()).open('/', { 'last-event-id': id }))('"one"\n\n');
    expect(withoutIds(text)).toBe(`${START}${RESET}data: "one"\n\n`);
  });

  test('starts over when its actor is deleted', async () => {
    const { rooms, open } = await start();
    const read = readerOf(await open());
    await read('"one"');
    await rooms.delete('lobby');
    await read(RESET);
    await rooms('lobby').post('two');
    expect(withoutIds(await read('"two"\n\n'))).toBe(`${START}data: "one"\n\n${RESET}data: "two"\n\n`);
  });

  test('that fails without a cursor does not start over', async () => {
    const gone$ = throwError(() => new RefusedError('HISTORY_RESET', ''));
    const text = await sendEvents(new Request('http://localhost/?lastEventId=1'), () => gone$).text();
    expect(text).toBe(`${START}${RESET}event: failure\ndata: {"status":410}\n\n`);
  });
});
