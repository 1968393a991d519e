import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from '@synod/core';
import type { CurveKeys } from './curve.js';
import { type Context, Router } from './load-zeromq.js';
import type { RefusalLog } from './refusal-log.js';
import { toZ85 } from './z85.js';

/** The endpoint at which ZeroMQ requests authorization of a key, once per handshake with any CURVE server in the context. */
const ADDRESS = 'inproc://zeromq.zap.01';
/** Delay in ms before retrying a failed receive. */
const RECEIVE_RETRY_DELAY_MS = 100;

/**
 * The listening socket that a peer connects to: `bind` for nodes, or `door` for clients (option `clientBind`). It is also the socket's
 * domain in ZeroMQ's authentication protocol (ZAP).
 */
export type ZapDomain = 'bind' | 'door';

/** The option by which log lines name each socket. */
export const SOCKET_OPTIONS: Readonly<Record<ZapDomain, string>> = { bind: 'bind', door: 'clientBind' };

interface Verdict {
  readonly status: '200' | '400' | '500';
  readonly text: string;
  readonly key?: string;
}

/**
 * The key allow-list, implemented as a handler for ZeroMQ's authentication protocol (ZAP, ZeroMQ RFC 27). Listed nodes are accepted at
 * `bind`, and clients at `clientBind`. Every request must be answered, or the peer would hang. Without this handler, ZeroMQ would reject all
 * connections (`zapEnforceDomain`).
 */
export class ZapKeyAuthenticator {
  /** Maps each public key to its node. */
  readonly #nodes: ReadonlyMap<string, string>;

  constructor(
    private readonly keys: CurveKeys,
    private readonly refusals: RefusalLog,
    private readonly logger: Logger,
  ) {
    this.#nodes = new Map([...keys.nodes].flatMap(([node, keys]) => keys.map((key): [string, string] => [key, node])));
  }

  /** Binds the handler's socket, and answers requests until it is closed. Call it before binding the sockets that it guards. */
  async open(context: Context): Promise<Router> {
    const socket = new Router({ context, linger: 0 });
    await socket.bind(ADDRESS);
    void this.#serve(socket);
    return socket;
  }

  async #serve(socket: Router): Promise<void> {
    while (!socket.closed)
      try {
        await socket.send(this.answer(await socket.receive()));
      } catch (error) {
        if (socket.closed || (error as { code?: string }).code === 'EAGAIN') continue;
        this.logger.error('transport-zmq: an authentication request was lost', { error });
        await delay(RECEIVE_RETRY_DELAY_MS, undefined, { ref: false });
      }
  }

  /**
   * Returns the reply that accepts or rejects the key in an authentication request, with the request's routing envelope. Even a malformed
   * request gets a reply.
   */
  answer(message: readonly Buffer[]): (Buffer | string)[] {
    const end = message.findIndex((part) => part.length === 0);
    const [version, id, ...rest] = message.slice(end + 1);
    const { status, text, key = '' } = version?.toString('latin1') === '1.0' ? this.#authorize(rest) : MALFORMED;
    return [...message.slice(0, Math.max(end, 1)), '', '1.0', id ?? '', status, text, key, ''];
  }

  #authorize([domain, address, _identity, mechanism, credentials, ...more]: readonly Buffer[]): Verdict {
    const at = domain?.toString('latin1');
    if ((at !== 'bind' && at !== 'door') || mechanism?.toString('latin1') !== 'CURVE' || credentials?.length !== 32 || more.length > 0)
      return MALFORMED;
    const key = toZ85(credentials);
    const why = this.#refusalReason(at, key);
    if (why === undefined) return { status: '200', text: 'OK', key };
    // A public key that is derived from the secret would let a reader of the log test guesses.
    this.refusals.record(`at ${SOCKET_OPTIONS[at]}: ${why}`, key, {
      ...(!this.keys.fromSecret && { key }),
      address: address!.toString('latin1'),
    });
    return { status: '400', text: 'this key may not come in here' };
  }

  #refusalReason(at: ZapDomain, key: string): string | undefined {
    const { members = [], secret } = this.keys.fromSecret ?? {};
    const memberIndex = members.findIndex(({ publicKey }) => publicKey === key);
    // The sockets behind a proxy listen on loopback, where a caller can bypass the proxy's check.
    const index = memberIndex >= 0 ? memberIndex : [...this.keys.clients].indexOf(key);
    if (index >= 0 && secret?.accepts(index) === false) return 'the key of a secret that a majority of the members has dropped';
    if (memberIndex >= 0) return at === 'bind' ? undefined : 'the key of a node; nodes must connect to bind';
    const node = this.#nodes.get(key);
    if (at === 'bind') {
      if (node !== undefined) return undefined;
      return this.keys.clients.has(key) ? 'the key of a client; clients must connect to clientBind' : 'a key that is not in curve.nodes';
    }
    if (this.keys.clients.has(key)) return undefined;
    return node === undefined ? 'a key that is not in curve.clients' : `the key of node ${node}; nodes must connect to bind`;
  }
}

const MALFORMED: Verdict = { status: '500', text: 'not a request of ZAP 1.0 with the key of a CURVE client' };
