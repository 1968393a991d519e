import { lookup } from 'node:dns/promises';
import { setMaxListeners } from 'node:events';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import { ConfigurationError, errorFrom, randomBelow, SynodError, systemRandom } from '@synod/core';
import { DnsResolver, describeDnsError } from '@synod/core/transport';
import { admitsAnyone } from './anonymous-probe.js';
import {
  abandon,
  isCertificateRequired,
  isConnectionLimit,
  isPlainTextReply,
  isTlsFailure,
  isTlsUnavailable,
  isUnauthorized,
  type NatsConnection,
} from './nats-client-api.js';
import type { ServerAccess } from './options.js';
import { hostAndPort } from './server-addresses.js';
import type { ServerPolicy } from './server-policy.js';
import { advertisedIn, NoGreetingError, offersTls, probe, readRefusal } from './server-probe.js';
import { tlsFor } from './tls.js';

/** Max time in ms to connect to one server, allowing for TLS and a slow network. */
const CONNECT_TIMEOUT_MS = 3_000;
/** Time in ms that a server has to send its first line before the next one is tried as well. */
const HEAD_START_MS = 250;
/** Max time in ms by which a silent server delays the check of all servers at startup. */
const CHECK_TIMEOUT_MS = 1_000;
/** Backoff in ms between rounds over all servers. It doubles from the min to the max, with jitter between half and the full value. */
const MIN_BACKOFF_MS = 20;
const MAX_BACKOFF_MS = 1_000;
/** The backoff in ms of a client after a server was full. It is longer, so that members have a better chance at a free connection. */
const SURPLUS_BACKOFF_MS = 5_000;

const TLS_PROXY =
  'Behind a proxy that terminates TLS, set tls.handshakeFirst (SYNOD_NATS_TLS_FIRST=true), and give the server "tls {}" and "allow_non_tls: true"';
const ENABLE_TLS = `Enable TLS on the server. To send the login and all data unencrypted, use nats:// and set SYNOD_NATS_PLAINTEXT=true. ${TLS_PROXY}`;

const hostNames = new DnsResolver(async (host) => (await lookup(host, { all: true })).map(({ address }) => address));

/** A server to try, and one of its IP addresses once its host name is resolved. */
interface Target {
  readonly server: string;
  readonly address?: string;
}

/** A failed connection attempt: the server and the error. */
export interface Failure {
  readonly server: string;
  readonly error: Error;
}

/** A server has refused the connection, because it or this user's account has too many. */
class ConnectionLimitError extends Error {
  constructor() {
    super('the server or the account is at its connection limit (max_connections)');
  }
}

/** Returns the configuration error that caused a failure, or undefined if retrying may help. */
export const permanentErrorOf = ({ server, error }: Failure): SynodError | undefined => {
  if (error instanceof ConfigurationError) return error;
  if (isUnauthorized(error))
    return new SynodError('NOT_AUTHORIZED', `the NATS server ${server} rejected this user: ${error.message}. Check the credentials`, {
      cause: error,
    });
  if (!isTlsFailure(error)) return undefined;
  return new SynodError('TLS_FAILED', `no trusted TLS connection to the NATS server ${server}: ${explainTlsFailure(error)}`, {
    cause: error,
  });
};

const explainTlsFailure = (error: Error): string => {
  if (isCertificateRequired(error))
    return 'it requires a client certificate that it trusts. Set tls.cert and tls.key (SYNOD_NATS_TLS_CERT, SYNOD_NATS_TLS_KEY)';
  if (isPlainTextReply(error))
    return 'it answered the handshake in plain text. Remove tls.handshakeFirst (SYNOD_NATS_TLS_FIRST), or give the server "handshake_first: true"';
  const advice = isTlsUnavailable(error) ? ENABLE_TLS : 'Check the option tls (null selects plain text, if the server allows it)';
  return `${error.message.trim()}. ${advice}`;
};

/** Returns what to do after every one of `servers` has failed. */
export const adviceFor = (failures: readonly Failure[], servers: string): string => {
  if (failures.some(({ error }) => error instanceof ConnectionLimitError)) return 'Run fewer clients, or raise the limit';
  if (failures.some(({ error }) => isUnauthorized(error))) return 'Renew the login, or restore its user on the servers';
  if (failures.some(({ error }) => isTlsUnavailable(error))) return ENABLE_TLS;
  if (failures.some(({ error }) => error instanceof NoGreetingError))
    return `It accepts connections, so it is stalled, or expects the TLS handshake first. ${TLS_PROXY}`;
  return `Start one, or correct the option servers, which is ${servers}`;
};

/**
 * Connects to one of the NATS servers. Each connection uses a new client with automatic reconnection disabled, because the client's
 * handling of a stalled server and of buffered frames cannot be configured.
 */
export class Dialer {
  readonly #random = systemRandom();
  /** Servers advertised by the most recently connected server. */
  #advertisedServers: readonly string[] = [];
  /** Servers whose last connection attempt failed. */
  readonly #failed = new Set<string>();
  readonly #targets = new WeakMap<NatsConnection, Required<Target>>();
  /** Number of passes through the list of NATS servers since the last stable connection. It determines the reconnect backoff. */
  #rounds = 0;

  /** `name` is the connection name that the server displays. */
  constructor(
    private readonly serverAccess: ServerAccess,
    private readonly policy: ServerPolicy,
    private readonly name: string,
    private readonly isClient = false,
  ) {}

  /** The configured servers, as a comma-separated list. */
  get servers(): string {
    return this.serverAccess.servers.join(', ');
  }

  /** Records the other NATS servers that the connected server advertises, as fallbacks in case the configured ones go down. */
  setAdvertisedServers(servers: readonly string[] | undefined): void {
    if (servers !== undefined) this.#advertisedServers = servers;
  }

  /** Throws if any configured server is open, because it forwards to the others. Skips those that do not answer. */
  async checkServers(signal: AbortSignal): Promise<void> {
    const { servers, tls } = this.serverAccess;
    if (servers.length === 1) return;
    const isOpen = async (server: string): Promise<boolean> =>
      this.policy.requiresLogin(server) &&
      admitsAnyone(server, await tlsFor(tls ?? {}, hostAndPort(server).host, []), CHECK_TIMEOUT_MS, signal);
    const open = (await Promise.all(servers.map((server) => isOpen(server).catch(() => false)))).indexOf(true);
    if (open >= 0) this.policy.refuseOpenServer(servers[open]!);
  }

  /**
   * Tries the servers in rounds until one accepts the connection. Returns undefined if `signal` aborts. `onRoundFailed` is called after
   * each round in which all servers failed, and may throw.
   */
  async dial(signal: AbortSignal, onRoundFailed: (failures: readonly Failure[]) => void): Promise<NatsConnection | undefined> {
    let isSurplus = false;
    while (!signal.aborted) {
      await this.#backOff(signal, isSurplus);
      const failures: Failure[] = [];
      const found = await this.#race(this.#candidates(), signal, failures);
      if (found !== undefined) return found;
      isSurplus = this.isClient && failures.some(({ error }) => error instanceof ConnectionLimitError);
      if (!signal.aborted) onRoundFailed(failures);
    }
    return undefined;
  }

  /** Tries the servers once for a second connection. `turn` is when to try the address of `connection`, which this dialer opened. */
  dialBeside(connection: NatsConnection, turn: 'first' | 'last' | 'never', signal: AbortSignal): Promise<NatsConnection | undefined> {
    const current = this.#targets.get(connection)!;
    const queue = [...(turn === 'first' ? [current] : []), ...this.#candidates(), ...(turn === 'last' ? [current] : [])];
    return this.#race(queue, signal, [], endpointOf(current));
  }

  /** Resets the backoff once a connection has proved stable, so that the first round after the next disconnect starts immediately. */
  resetBackoff(): void {
    this.#rounds = 0;
  }

  /**
   * Returns the first connection that succeeds. Attempts overlap, so that a silent server delays the next one only briefly. An unresolved
   * target is not tried at the endpoint `except`.
   */
  #race(queue: Target[], signal: AbortSignal, failures: Failure[], except?: string): Promise<NatsConnection | undefined> {
    const round = new AbortController();
    setMaxListeners(0, round.signal);
    const endRound = (): void => round.abort();
    signal.addEventListener('abort', endRound);
    if (signal.aborted) endRound();
    let pending = 0;
    return new Promise<NatsConnection | undefined>((resolve) => {
      const tryNext = async (): Promise<void> => {
        const target = round.signal.aborted ? undefined : queue.shift();
        if (target === undefined) return pending === 0 ? resolve(undefined) : undefined;
        const { server, address } = target;
        const headStart = setTimeout(tryNext, HEAD_START_MS);
        pending++;
        try {
          if (address === undefined) {
            const targets = (await this.#addressesOf(hostAndPort(server).host, round.signal)).map((address) => ({ server, address }));
            queue.unshift(...targets.filter((each) => endpointOf(each) !== except));
          } else {
            const connection = await this.#connect({ server, address }, round.signal, () => clearTimeout(headStart));
            this.#failed.delete(server);
            this.#targets.set(connection, { server, address });
            if (round.signal.aborted) abandon(connection);
            else resolve(connection);
            endRound();
          }
        } catch (thrown) {
          this.#failed.add(server);
          failures.push({ server, error: errorFrom(thrown) });
        }
        clearTimeout(headStart);
        pending--;
        void tryNext();
      };
      void tryNext();
    }).finally(() => signal.removeEventListener('abort', endRound));
  }

  async #connect(target: Required<Target>, signal: AbortSignal, onGreeting: () => void): Promise<NatsConnection> {
    const { tls = this.policy.requiresTls(target.server) ? {} : undefined, login } = this.serverAccess;
    if (tls === null) this.policy.refusePlaintext(target.server);
    const { host } = hostAndPort(target.server);
    const at = endpointOf(target);
    const aliases = this.#aliasesOf(target.server);
    const tlsOptions = tls === null ? null : await tlsFor(tls ?? {}, host, aliases);
    const greeting = await probe(at, tlsOptions?.handshakeFirst === true ? tlsOptions : undefined, CONNECT_TIMEOUT_MS, signal).catch(
      (error: unknown) => (isTlsFailure(error) ? throwExplained(error, at, signal) : Promise.reject(error)),
    );
    onGreeting();
    const explain = (error: unknown): Promise<never> =>
      // The greeting offered TLS, so plain text in its place is a refusal. The server may have room again before it could be asked why.
      offersTls(greeting) && isPlainTextReply(error) ? Promise.reject(new ConnectionLimitError()) : throwExplained(error, at, signal);
    if (this.policy.requiresLogin(target.server)) {
      const probing = admitsAnyone(at, tlsOptions ?? {}, CONNECT_TIMEOUT_MS, signal);
      if (await probing.catch(explain)) this.policy.refuseOpenServer(target.server);
    }
    // The client is given only an IP address, so it also needs the host name if TLS is the server's choice.
    const secure = tls !== undefined || (offersTls(greeting) && tlsOptions?.servername !== undefined) ? { tls: tlsOptions } : {};
    const connection = await connect({
      ...login(),
      ...secure,
      servers: [at],
      name: this.name,
      noEcho: true,
      reconnect: false,
      timeout: CONNECT_TIMEOUT_MS,
    }).catch(explain);
    // The client ignores servers that are advertised before TLS starts. A forged one cannot have a certificate from the user's own authority.
    if (tls?.ca !== undefined || tls?.caFile !== undefined) this.setAdvertisedServers(advertisedIn(greeting));
    return connection;
  }

  /** Servers advertise IP addresses, which certificates rarely list. Such a server may present a configured host name instead. */
  #aliasesOf(server: string): readonly string[] {
    const { servers } = this.serverAccess;
    if (servers.includes(server) || isIP(hostAndPort(server).host) === 0) return [];
    return servers.map((each) => hostAndPort(each).host).filter((host) => isIP(host) === 0);
  }

  /** Resolves a host to its addresses, in random order. */
  async #addressesOf(host: string, signal: AbortSignal): Promise<readonly string[]> {
    if (isIP(host) !== 0) return [host];
    const timeoutAbort = new AbortController();
    const addresses = await Promise.race([
      hostNames.addresses(host).catch((error: unknown) => new Error(`its host name ${describeDnsError(error)}`)),
      delay(CONNECT_TIMEOUT_MS, new Error('its host name cannot be looked up now: the name server does not answer'), {
        signal: AbortSignal.any([signal, timeoutAbort.signal]),
      }),
    ]);
    timeoutAbort.abort();
    if (addresses instanceof Error) throw addresses;
    return this.#shuffled(addresses);
  }

  /**
   * Returns the servers in the order to try. Servers that have not failed come first, and configured ones precede advertised ones, which
   * may be unreachable or untrusted.
   */
  #candidates(): Target[] {
    const rank = (server: string): number => (this.#failed.has(server) ? 2 : 0) + (this.serverAccess.servers.includes(server) ? 0 : 1);
    const order = [...new Set([...this.serverAccess.servers, ...this.#advertisedServers])];
    for (const server of this.#failed) if (!order.includes(server)) this.#failed.delete(server);
    return this.#shuffled(order)
      .sort((one, other) => rank(one) - rank(other))
      .map((server) => ({ server }));
  }

  #shuffled(items: readonly string[]): string[] {
    const order = [...items];
    for (let i = order.length - 1; i > 0; i--) {
      const j = randomBelow(this.#random, i + 1);
      [order[i], order[j]] = [order[j]!, order[i]!];
    }
    return order;
  }

  async #backOff(signal: AbortSignal, isSurplus: boolean): Promise<void> {
    if (this.#rounds++ === 0) return;
    const maxDelayMs = isSurplus ? SURPLUS_BACKOFF_MS : Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** Math.min(this.#rounds - 2, 10));
    await delay(maxDelayMs / 2 + randomBelow(this.#random, maxDelayMs / 2), undefined, { signal }).catch(() => {});
  }
}

/** Throws `ConnectionLimitError` if that is why the server at `at` has ended a handshake, and otherwise `error`. */
const throwExplained = async (error: unknown, at: string, signal: AbortSignal): Promise<never> => {
  if (isUnauthorized(error)) throw error;
  throw isConnectionLimit(error) || isConnectionLimit(new Error(await readRefusal(at, signal))) ? new ConnectionLimitError() : error;
};

const endpointOf = ({ server, address }: Required<Target>): string =>
  `${isIP(address) === 6 ? `[${address}]` : address}:${hostAndPort(server).port}`;
