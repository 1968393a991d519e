import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, isIPv6 } from 'node:net';
import type { Registry } from '@prometheus-io/client';
import { ConfigurationError, type Logger, type Node } from '@synod/core';
import { isLoopback } from '@synod/core/internal/text';
import type { Credentials } from './credentials.js';
import { acceptTls } from './http/accept-tls.js';
import { changeMembers, init, resyncLogTime, skip, switchFormat, transfer } from './http/admin-action-routes.js';
import { type AccessLevel, isLocal, refusalOf } from './http/authorization.js';
import { backup } from './http/backup.js';
import { ConnectionLimiter } from './http/connection-limiter.js';
import { events } from './http/events.js';
import { BadRequest, errorBodyOf, json, text } from './http/http-helpers.js';
import { inTurn } from './http/in-turn.js';
import { repair } from './http/repair-route.js';
import type { Route, Routes } from './http/route.js';
import { traces } from './http/traces.js';
import { page } from './live/serve-dashboard-page.js';
import type { StatusFeed } from './live/status-feed.js';
import type { LocalToken } from './local-token.js';
import { whyNotReady } from './readiness.js';
import type { MetricsHistory } from './status/metrics-history.js';
import { peerPortsOf } from './status/peer-ports.js';
import type { ClosedOperatorStatus } from './status/status.js';

export interface AdminServerOptions {
  readonly host: string;
  readonly port: number;
  /** True to listen on a free port if `port` is in use. */
  readonly isMovable?: boolean;
  readonly credentials: Credentials;
  readonly localToken: LocalToken | undefined;
  readonly logger: Logger;
  readonly notReady: (() => string | undefined) | undefined;
  /** The operator ports of other nodes, as far as the program lists them. */
  readonly nodes?: Readonly<Record<string, string>>;
}

const get = (access: AccessLevel, answer: Route['answer']): Route => ({ method: 'GET', access, answer });
const post = (access: AccessLevel, answer: Route['answer']): Route => ({ method: 'POST', access, answer });

/** Min interval in ms between two warnings about clients with another secret. */
const MISMATCH_WARNING_INTERVAL_MS = 60_000;

/** Grace period in ms for responses in flight when the node stops. */
const SHUTDOWN_GRACE_MS = 200;

/** The admin HTTP server of a node: health checks, metrics, status, events and operator actions. */
export class AdminServer {
  readonly #routes: Routes;
  readonly #connectionLimiter = new ConnectionLimiter();
  #server: Server | undefined;
  #isOnLoopback = true;
  #mismatchWarnedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly node: Node,
    status: () => ClosedOperatorStatus,
    history: MetricsHistory,
    metrics: Registry,
    live: StatusFeed,
    dataRoutes: Routes,
    private readonly options: AdminServerOptions,
  ) {
    const readers = new Set<ServerResponse>();
    this.#routes = {
      '/livez': get('probe', (_, response) => text(response, 200, 'ok')),
      '/readyz': get('probe', (_, response) => this.#handleReadiness(response)),
      '/startupz': get('probe', (_, response) => this.#handleStartup(response)),
      '/metrics': get('public', async (_, response) => {
        const body = await metrics.metrics();
        response.writeHead(200, { 'content-type': metrics.contentType }).end(body);
      }),
      '/status': get('read', (_, response) => json(response, 200, status())),
      '/nodes': get('read', async (_, response) => json(response, 200, await peerPortsOf(node, options.nodes ?? {}))),
      '/hour': get('read', (_, response) => json(response, 200, history.all)),
      '/events': get('read', (_, response) => events(node, response, readers)),
      '/': get('read', (_, response) => page(response)),
      '/live': get('read', (_, response) => live.addViewer(response)),
      '/backup': get('action', (request, response) => backup(node, request, response)),
      '/traces': get('action', (_, response) => traces(node, response)),
      '/init': post('action', (request, response) => init(node, request, response)),
      '/transfer': post('action', (request, response) => transfer(node, request, response)),
      '/upgrade': post('action', (request, response) => switchFormat(node, request, response)),
      '/clocks': post('action', (request, response) => resyncLogTime(node, request, response)),
      '/repair': post('action', (request, response) => repair(node, request, response)),
      '/skip': post('action', (request, response) => skip(node, request, response)),
      '/members': post('action', (request, response) => changeMembers(node, request, response)),
      ...dataRoutes,
    };
  }

  /** Starts listening, and resolves with the server's URL. */
  async open(): Promise<string> {
    const server = createServer(inTurn((request, response) => void this.#handleRequest(request, response)));
    const { credentials } = this.options;
    if (credentials.hasSecret)
      acceptTls(server, credentials, {
        onSecure: (socket, secure) => this.#connectionLimiter.replace(socket, secure),
        onMismatch: ({ remoteAddress }) => this.#warnOfMismatch(remoteAddress),
      });
    server.on('connection', (socket) => this.#connectionLimiter.add(socket));
    this.#server = server;
    const { host, isMovable } = this.options;
    const listen = (port: number): Promise<unknown> =>
      once(server.listen(port, host), 'listening').catch((error: NodeJS.ErrnoException) =>
        isMovable && port !== 0 && error.code === 'EADDRINUSE' ? listen(0) : Promise.reject(cannotListen(host, port, error)),
      );
    await listen(this.options.port);
    this.options.localToken?.start();
    // A failure to accept a connection must not end the process.
    server.on('error', () => {});
    const at = server.address() as AddressInfo;
    this.#isOnLoopback = isLoopback(at.address);
    return `http://${isIPv6(at.address) ? `[${at.address}]` : at.address}:${at.port}`;
  }

  async close(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    server.closeIdleConnections();
    const graceTimer = setTimeout(() => this.#connectionLimiter.closeAll(), SHUTDOWN_GRACE_MS);
    await closed;
    clearTimeout(graceTimer);
    this.options.localToken?.stop();
  }

  #warnOfMismatch(address: string | undefined): void {
    if (performance.now() - this.#mismatchWarnedAt < MISMATCH_WARNING_INTERVAL_MS) return;
    this.#mismatchWarnedAt = performance.now();
    this.options.logger.warn(`the operator port refused ${address}, which has another secret. Give it this node's SYNOD_SECRET`);
  }

  async #handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const name = (request.url ?? '/').replace(/[?#].*$/, '');
    const route = Object.hasOwn(this.#routes, name) ? this.#routes[name] : undefined;
    const { socket } = request;
    this.#connectionLimiter.setActivity(socket, 'answer');
    response.once('close', () => this.#connectionLimiter.setActivity(socket, 'none'));
    try {
      if (route === undefined) return text(response, 404, `there is no ${name}; there are ${Object.keys(this.#routes).join(', ')}`);
      const isAction = route.access === 'action';
      if (request.method !== route.method && !(request.method === 'HEAD' && route.method === 'GET' && !isAction)) {
        response.setHeader('allow', route.method);
        return text(response, 405, `${name} takes ${route.method}`);
      }
      const { credentials, localToken } = this.options;
      const refusal = refusalOf(request, route.access, { credentials, localToken: localToken?.value, isOnLoopback: this.#isOnLoopback });
      if (refusal?.status === 401) {
        response.setHeader('www-authenticate', 'Bearer');
        if (isLocal(request)) localToken?.offer(request, response);
        // The page contains no data, and asks for the token.
        if (name === '/') return await page(response, refusal.status);
      }
      if (refusal !== undefined) return json(response, refusal.status, { error: { code: 'NOT_ALLOWED', message: refusal.reason } });
      if (isAction) this.#connectionLimiter.setActivity(socket, 'action');
      await route.answer(request, response);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else if (error instanceof BadRequest) json(response, error.status, { error: { code: 'BAD_REQUEST', message: error.message } });
      else json(response, 409, { error: errorBodyOf(error) });
    }
  }

  /** `/livez` cannot serve as a startup probe: it already responds before the node loads its state, which blocks the event loop. */
  #handleStartup(response: ServerResponse): void {
    const { state, foundingWait } = this.node.status();
    // A restart would not end a wait for other nodes, which may need this node's answer.
    const isLoading = state === 'starting' && foundingWait === undefined;
    text(response, isLoading ? 503 : 200, isLoading ? 'the node is starting' : 'ok');
  }

  #handleReadiness(response: ServerResponse): void {
    const reason = this.options.notReady?.() ?? whyNotReady(this.node.status());
    text(response, reason === undefined ? 200 : 503, reason ?? 'ok');
  }
}

const cannotListen = (host: string, port: number, error: NodeJS.ErrnoException): ConfigurationError =>
  new ConfigurationError(
    'CANNOT_LISTEN',
    error.code === 'EADDRINUSE'
      ? `operator: port ${port} of ${host} is in use; set "listen" to another port, or to 0 for any free port`
      : `operator: cannot listen at ${host}:${port}: ${error.message}`,
    { cause: error },
  );
