import type { ServerResponse } from 'node:http';
import type { Node } from '@synod/core';
import { MAX_CONNECTIONS } from './connection-limiter.js';
import { line, text } from './http-helpers.js';

/** Interval in ms of the keep-alive comments that stop proxies from closing an idle connection. */
const KEEP_ALIVE_INTERVAL_MS = 15_000;
/** Max bytes buffered for a slow listener before it is disconnected, so that it cannot exhaust the node's memory. */
const MAX_BUFFERED_BYTES = 1024 * 1024;

/** Max concurrent listeners. It is below the connection limit, to leave capacity for other requests. */
const MAX_LISTENERS = 0.8 * MAX_CONNECTIONS;

/** `GET /events`: streams the node's status and then its events, as server-sent events. `listeners` is the set of all open streams. */
export const events = (node: Node, response: ServerResponse, listeners: Set<ServerResponse>): void => {
  if (listeners.size >= MAX_LISTENERS)
    return text(response, 503, `the limit of ${MAX_LISTENERS} listeners is reached; connect to another node`);
  listeners.add(response);
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
  const sendEvent = (event: string, data: unknown): void => {
    if (response.writableLength > MAX_BUFFERED_BYTES) response.destroy();
    else response.write(`event: ${event}\ndata: ${line(data)}\n\n`);
  };
  sendEvent('status', node.status());
  const subscription = node.events$.subscribe({ next: (event) => sendEvent('event', event), complete: () => response.end() });
  const keepAliveTimer = setInterval(() => response.write(': \n\n'), KEEP_ALIVE_INTERVAL_MS);
  response.once('close', () => {
    listeners.delete(response);
    subscription.unsubscribe();
    clearInterval(keepAliveTimer);
  });
};
