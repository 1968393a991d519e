import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, isIPv6 } from 'node:net';
import { ConfigurationError, type Node } from '@synod/core';
import type { Registry } from 'prom-client';
import type { ActorRoutes } from './http/actor-routes.js';
import { changeMembers, resyncLogTime, transfer } from './http/admin-action-routes.js';
import { type Refusal, refusalOf } from './http/authorization.js';
import { backup } from './http/backup.js';
import { ConnectionLimiter } from './http/connection-limiter.js';
import { events } from './http/events.js';
import { BadRequest, errorBodyOf, json, text } from './http/http-helpers.js';
import { repair } from './http/repair-route.js';
import { skip } from './http/skip-slot-route.js';
import type { SqliteRoutes } from './http/sqlite.js';
import { traces } from './http/traces.js';
import { page } from './live/serve-dashboard-page.js';
import type { StatusFeed } from './live/status-feed.js';
import { whyNotReady } from './readiness.js';
import type { MetricsHistory } from './status/metrics-history.js';
import { peerPortsOf } from './status/peer-ports.js';
import type { ClosedOperatorStatus } from './status/status.js';

/** Options of the admin HTTP server. */
export interface AdminServerOptions {
  readonly host: string;
  readonly port: number;
  /** True to listen on a free port if `port` is in use. */
  readonly isMovable?: boolean;
  readonly token: string | undefined;
  readonly alternateToken: string | undefined;
  readonly notReady: (() => string | undefined) | undefined;
  /** The operator ports of other nodes, as far as the program lists them. */
  readonly nodes?: Readonly<Record<string, string>>;
}

type RouteHandler = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

interface Route {
  readonly method: 'GET' | 'POST';
  /** True if the endpoint requires operator authorization. */
  readonly needsAuthorization?: boolean;
  /**
   * True if the endpoint is disabled unless the node has an admin token. Without this flag, a node that has no token allows programs on its
   * own machine.
   */
  readonly needsToken?: boolean;
  readonly answer: RouteHandler;
}

const TOKEN_ONLY = { needsAuthorization: true, needsToken: true };

const NO_TOKEN: Refusal = {
  status: 403,
  reason:
    'this node has no token, so its port gives no access to SQL or actors. Start it with SYNOD_TOKEN, or with operator({ token }) if it uses startNode, and give this command the same SYNOD_TOKEN',
};

/** Grace period in ms for responses in flight when the node stops. */
const SHUTDOWN_GRACE_MS = 200;

/** The admin HTTP server of a node: health checks, metrics, status, events and operator actions. */
export class AdminServer {
  readonly #routes: Readonly<Record<string, Route>>;
  readonly #connectionLimiter = new ConnectionLimiter();
  #server: Server | undefined;

  constructor(
    private readonly node: Node,
    status: () => ClosedOperatorStatus,
    history: MetricsHistory,
    metrics: Registry,
    live: StatusFeed,
    sqlite: SqliteRoutes,
    actors: ActorRoutes,
    private readonly options: AdminServerOptions,
  ) {
    const readers = new Set<ServerResponse>();
    this.#routes = {
      '/livez': { method: 'GET', answer: (_, response) => text(response, 200, 'ok') },
      '/readyz': { method: 'GET', answer: (_, response) => this.#handleReadiness(response) },
      '/startupz': { method: 'GET', answer: (_, response) => this.#handleStartup(response) },
      '/metrics': {
        method: 'GET',
        answer: async (_, response) => {
          const body = await metrics.metrics();
          response.writeHead(200, { 'content-type': metrics.contentType }).end(body);
        },
      },
      '/status': {
        method: 'GET',
        answer: (_, response) => json(response, 200, status()),
      },
      '/nodes': { method: 'GET', answer: async (_, response) => json(response, 200, await peerPortsOf(node, options.nodes ?? {})) },
      '/hour': { method: 'GET', answer: (_, response) => json(response, 200, history.all) },
      '/events': { method: 'GET', answer: (_, response) => events(node, response, readers) },
      '/': { method: 'GET', answer: (_, response) => page(response) },
      '/live': { method: 'GET', answer: (_, response) => live.addViewer(response) },
      '/backup': { method: 'GET', needsAuthorization: true, answer: (request, response) => backup(node, request, response) },
      '/traces': { method: 'GET', needsAuthorization: true, answer: (_, response) => traces(node, response) },
      '/transfer': { method: 'POST', needsAuthorization: true, answer: (request, response) => transfer(node, request, response) },
      '/clocks': { method: 'POST', needsAuthorization: true, answer: (request, response) => resyncLogTime(node, request, response) },
      '/repair': { method: 'POST', needsAuthorization: true, answer: (request, response) => repair(node, request, response) },
      '/skip': { method: 'POST', needsAuthorization: true, answer: (request, response) => skip(node, request, response) },
      '/members': { method: 'POST', needsAuthorization: true, answer: (request, response) => changeMembers(node, request, response) },
      '/sqlite': { method: 'GET', ...TOKEN_ONLY, answer: (_, response) => sqlite.list(response) },
      '/sqlite/execute': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => sqlite.execute(...call) },
      '/sqlite/import': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => sqlite.import(...call) },
      '/actors': { method: 'GET', ...TOKEN_ONLY, answer: (...call) => actors.overview(...call) },
      '/actors/turns': { method: 'GET', ...TOKEN_ONLY, answer: (...call) => actors.turns(...call) },
      '/actors/show': { method: 'GET', ...TOKEN_ONLY, answer: (...call) => actors.show(...call) },
      '/actors/keys': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => actors.keys(...call) },
      '/actors/history': { method: 'GET', ...TOKEN_ONLY, answer: (...call) => actors.history(...call) },
      '/actors/delete': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => actors.delete(...call) },
      '/actors/dead-letters': { method: 'GET', ...TOKEN_ONLY, answer: (...call) => actors.deadLetters(...call) },
      '/actors/amend': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => actors.amend(...call) },
      '/actors/amend-dead-letters': { method: 'POST', ...TOKEN_ONLY, answer: (...call) => actors.amendDeadLetters(...call) },
    };
  }

  /** Starts listening, and resolves with the server's URL. */
  async open(): Promise<string> {
    const server = createServer((request, response) => void this.#handleRequest(request, response));
    server.on('connection', (socket) => this.#connectionLimiter.add(socket));
    this.#server = server;
    const { host, isMovable } = this.options;
    const listen = (port: number): Promise<unknown> =>
      once(server.listen(port, host), 'listening').catch((error: NodeJS.ErrnoException) =>
        isMovable && port !== 0 && error.code === 'EADDRINUSE' ? listen(0) : Promise.reject(cannotListen(host, port, error)),
      );
    await listen(this.options.port);
    // A failure to accept a connection must not end the process.
    server.on('error', () => {});
    const at = server.address() as AddressInfo;
    return `http://${isIPv6(at.address) ? `[${at.address}]` : at.address}:${at.port}`;
  }

  async close(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    server.closeIdleConnections();
    const graceTimer = setTimeout(() => server.closeAllConnections(), SHUTDOWN_GRACE_MS);
    await closed;
    clearTimeout(graceTimer);
  }

  async #handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const name = (request.url ?? '/').replace(/[?#].*$/, '');
    const route = Object.hasOwn(this.#routes, name) ? this.#routes[name] : undefined;
    const { socket } = request;
    this.#connectionLimiter.setActivity(socket, 'answer');
    response.once('close', () => this.#connectionLimiter.setActivity(socket, 'none'));
    try {
      if (route === undefined) return text(response, 404, `there is no ${name}; there are ${Object.keys(this.#routes).join(', ')}`);
      if (request.method !== route.method && !(request.method === 'HEAD' && route.method === 'GET' && !route.needsAuthorization)) {
        response.setHeader('allow', route.method);
        return text(response, 405, `${name} takes ${route.method}`);
      }
      const { token, alternateToken } = this.options;
      const refusal =
        route.needsToken && token === undefined
          ? NO_TOKEN
          : route.needsAuthorization
            ? refusalOf(request, token, alternateToken)
            : undefined;
      if (refusal !== undefined) return json(response, refusal.status, { error: { code: 'NOT_ALLOWED', message: refusal.reason } });
      if (route.needsAuthorization) this.#connectionLimiter.setActivity(socket, 'action');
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
