import type { ServerResponse } from 'node:http';
import type { Http2ServerResponse } from 'node:http2';
import type { Server } from 'node:net';
import { PassThrough, Readable, type Writable } from 'node:stream';
import { ConfigurationError } from '@synod/core';
import { isObservable, Subject, takeUntil } from 'rxjs';
import { dataFrame, type Events, frames$ } from './event-frames.js';
import { httpStatus } from './http-status.js';

/** `no-transform` turns off compression middleware, and `x-accel-buffering` the buffer of nginx. Both would hold events back. */
const HEADERS = { 'content-type': 'text/event-stream', 'cache-control': 'no-store, no-transform', 'x-accel-buffering': 'no' };
const KEEP_ALIVE_SECONDS = 15;
const MAX_BLOCKED_SECONDS = 60;
const MAX_BLOCKED_SECONDS_AT_SHUTDOWN = 2;
const MAX_UNSENT_BYTES = 1024 * 1024;
/** The browser's delay before it reconnects, normally and after an error that is likely to recur. */
const [RETRY_MS, FAILURE_RETRY_MS] = [1_000, 30_000];

interface SendEventsOptions {
  /** Ends the stream. Abort it at shutdown if a server of Fetch responses runs without `runNode`. */
  readonly signal?: AbortSignal | undefined;
  /** The statuses of the codes that your reads throw, as in `httpStatus`. */
  readonly ownCodes?: Readonly<Record<string, number>> | undefined;
  /** Receives the error that ends the stream. Default: `console.error`, if its status is 500. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/**
 * Sends an Observable, or a history, to a page as server-sent events with JSON data, until either side ends. A history resumes from the
 * header `Last-Event-ID` or the query parameter `lastEventId`, and starts over with the event `reset` if that cursor is unusable. An error
 * ends the stream with the event `failure`, whose data is `{ status }`. Throws `ConfigurationError` (`BAD_OPTION`).
 *
 *     sendEvents(response, watch$(node.of(stock), 'count', item));
 *     sendEvents(response, (after) => rooms.history(name, 'posts', { after }));
 */
export function sendEvents(response: ServerResponse | Http2ServerResponse, events: Events, options?: SendEventsOptions): void;
/** Returns the events as the response to a request of the Fetch API, as in Hono or Next.js. */
export function sendEvents(request: Request, events: Events, options?: SendEventsOptions): Response;
export function sendEvents(
  target: ServerResponse | Http2ServerResponse | Request,
  events: Events,
  options: SendEventsOptions = {},
): Response | undefined {
  if (typeof events !== 'function' && !isObservable(events))
    refuse('the events must be an Observable, or a function such as (after) => Room.history(key, name, { after })');
  if ('writeHead' in target) return void sendToNode(target as ServerResponse, events, options);
  if (typeof target.headers?.get === 'function') return sendToFetch(target, events, options);
  return refuse("the first argument must be Node's response or Fetch's request. Pass reply.hijack().raw in Fastify, and c.req.raw in Hono");
}

const refuse = (problem: string): never => {
  throw new ConfigurationError('BAD_OPTION', `sendEvents: ${problem}`);
};

/** The header takes precedence, because a browser that reconnects repeats its first URL. */
const lastIdOf = (header: unknown, url = ''): string =>
  String(header || (new URLSearchParams(/\?.*/.exec(url)?.[0]).get('lastEventId') ?? ''));

const sendToNode = (response: ServerResponse, events: Events, options: SendEventsOptions): void => {
  const { socket, headers, url, method, httpVersionMajor } = response.req;
  // The visitor has left while the handler awaited something, so no `close` event will follow.
  if (socket.destroyed) return;
  // A connection that outlived its stream would delay the server's close.
  response.writeHead(200, httpVersionMajor === 1 ? { ...HEADERS, connection: 'close' } : HEADERS);
  if (method === 'HEAD') return void response.end();
  const { server } = socket as { server?: Server };
  // Only `listen` sets `_connectionKey`. A server that gets its connections from another process never listens, and is not closing.
  const isClosing = (): boolean => server?.listening === false && '_connectionKey' in server;
  writeEvents(response, events, lastIdOf(headers['last-event-id'], url), options, isClosing);
};

const sendToFetch = (request: Request, events: Events, options: SendEventsOptions): Response => {
  if (request.method === 'HEAD') return new Response(null, { headers: HEADERS });
  // With the smallest buffers, a response that is never read counts as blocked.
  const body = new PassThrough({ highWaterMark: 1 });
  writeEvents(body, events, lastIdOf(request.headers.get('last-event-id'), request.url), options, () => request.signal.aborted);
  // A browser that kept reconnecting through the same connection would keep a closing server open.
  const headers = options.signal?.aborted ? { ...HEADERS, connection: 'close' } : HEADERS;
  return new Response(Readable.toWeb(body), { headers });
};

/** Writes the events until `output` closes. `isClosing` is polled, because a server emits no event when it starts to close. */
const writeEvents = (output: Writable, events: Events, lastId: string, options: SendEventsOptions, isClosing: () => boolean): void => {
  const { signal, ownCodes, onError } = options;
  const ended$ = new Subject<void>();
  let drained: Promise<void> | undefined;
  let onDrain = (): void => {};
  let [seconds, blockedSeconds] = [0, 0];

  const end = (): void => {
    ended$.next();
    if (!output.writableEnded) output.end();
  };
  const write = (text: string): void => {
    if (output.writableEnded || output.writableLength > MAX_UNSENT_BYTES) end();
    else if (!output.write(text)) drained ??= new Promise((resolve) => (onDrain = resolve));
  };
  const fail = (error: unknown): void => {
    const status = httpStatus(error, ownCodes);
    write(`${[410, 503].includes(status) ? '' : `retry: ${FAILURE_RETRY_MS}\n`}event: failure\n${dataFrame({ status })}`);
    end();
    if (onError !== undefined) onError(error);
    else if (status === 500) console.error(error);
  };
  const timer = setInterval(() => {
    const mustEnd = isClosing() || signal?.aborted;
    if (drained !== undefined || output.writableEnded) blockedSeconds++;
    if (blockedSeconds >= (mustEnd ? MAX_BLOCKED_SECONDS_AT_SHUTDOWN : MAX_BLOCKED_SECONDS)) output.destroy();
    else if (mustEnd) end();
    else if (++seconds % KEEP_ALIVE_SECONDS === 0) write(':\n\n');
  }, 1000).unref();

  output.on('drain', () => {
    [drained, blockedSeconds] = [undefined, 0];
    onDrain();
  });
  output.once('close', () => {
    clearInterval(timer);
    ended$.next();
  });
  write(`retry: ${RETRY_MS}\n\n`);
  frames$(events, lastId, () => drained)
    .pipe(takeUntil(ended$))
    .subscribe({ next: write, error: fail, complete: end });
};
