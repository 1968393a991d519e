import type { Server as HttpServer, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type TLSSocket, Server as TlsServer } from 'node:tls';

/**
 * Time in ms between announcing that connections will close, and closing the idle ones. A busy client receives the announcement meanwhile,
 * and so does not send a request into a connection that is being closed.
 */
const KEEP_ALIVE_GRACE_MS = 250;

/** Ends the HTTP/1 connections of a server without failing its requests. `Server.close` alone waits forever for a stream or a busy client. */
export class HttpDrainer {
  /** The open connections, each with its unfinished responses. */
  readonly #connections = new Map<Socket, Set<ServerResponse>>();
  #isDraining = false;

  constructor(private readonly server: HttpServer) {
    server.on(server instanceof TlsServer ? 'secureConnection' : 'connection', (socket: Socket) => {
      if ((socket as TLSSocket).alpnProtocol !== 'h2') this.#responsesOf(socket);
    });
    server.prependListener('request', ({ socket, httpVersionMajor }: IncomingMessage, response: ServerResponse) => {
      if (httpVersionMajor > 1) return;
      const responses = this.#responsesOf(socket).add(response);
      response.once('close', () => responses.delete(response));
      if (this.#isDraining) response.setHeader('connection', 'close');
    });
  }

  get hasConnections(): boolean {
    return this.#connections.size > 0;
  }

  /** Names the unfinished requests, if there are any. It omits the query, which may hold credentials. */
  describeRequests(): string | undefined {
    const [first, ...others] = this.#responses();
    if (first === undefined) return undefined;
    return `the request ${first.req.method} ${first.req.url?.split('?')[0]}${others.length > 0 ? ` and ${others.length} more` : ''}`;
  }

  /** Resolves once each connection has emitted `close`, which is later than the server's own event. */
  async closed(): Promise<void> {
    await Promise.all([...this.#connections.keys()].map((socket) => new Promise((resolve) => socket.once('close', resolve))));
  }

  /** Makes each further response the last of its connection. Resolves once the server may close. */
  async announce(): Promise<void> {
    this.#isDraining = true;
    // `Server.close` calls this method, which also destroys a connection whose response has ended but is still being sent.
    const { closeIdleConnections } = this.server;
    this.server.closeIdleConnections = () => {
      if (!this.#responses().some(({ writableEnded }) => writableEnded)) closeIdleConnections?.call(this.server);
    };
    for (const response of this.#responses()) if (!response.headersSent) response.setHeader('connection', 'close');
    if (this.hasConnections) await sleep(KEEP_ALIVE_GRACE_MS);
  }

  /** Ends event streams, and connections that are idle or upgraded, such as WebSockets. Repeat it, because requests may become either. */
  endStreams(): void {
    for (const [socket, responses] of this.#connections) {
      if (responses.size === 0) socket.destroySoon();
      // The application may still write to the stream, which must not crash the process.
      for (const response of responses) if (isEventStream(response) && !response.writableEnded) response.on('error', () => {}).end();
    }
    // This covers the connections that are older than this object.
    this.server.closeIdleConnections();
  }

  #responses(): readonly ServerResponse[] {
    return [...this.#connections.values()].flatMap((responses) => [...responses]);
  }

  #responsesOf(socket: Socket): Set<ServerResponse> {
    let responses = this.#connections.get(socket);
    if (responses === undefined) {
      responses = new Set();
      this.#connections.set(socket, responses);
      socket.once('close', () => this.#connections.delete(socket));
    }
    return responses;
  }
}

/** Reads the header text that was sent, because `getHeader` does not return the headers that were passed to `writeHead`. */
const isEventStream = (response: ServerResponse & { readonly _header?: string | null }): boolean =>
  /^content-type: *text\/event-stream/im.test(response._header ?? '');
