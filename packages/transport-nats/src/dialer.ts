import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { randomBelow, SynodError, systemRandom } from '@synod/core';
import { DnsResolver, describeDnsError } from '@synod/core/transport';
import { connect } from 'nats';
import { isTlsFailure, isUnauthorized, type NatsConnection } from './nats-client-api.js';
import type { ServerAccess } from './options.js';
import { hostAndPort } from './server-addresses.js';
import { probe } from './server-probe.js';
import { tlsFor } from './tls.js';

/** Max time in ms to connect to one server, allowing for TLS and a slow network. */
export const CONNECT_TIMEOUT_MS = 3_000;
/** Backoff in ms between rounds over all servers. It doubles from the min to the max, with jitter between half and the full value. */
const MIN_BACKOFF_MS = 20;
const MAX_BACKOFF_MS = 1_000;

const hostNames = new DnsResolver(async (host) => (await lookup(host, { all: true })).map(({ address }) => address));

/** A failed connection attempt: the server and the error. */
export interface Failure {
  readonly server: string;
  readonly error: Error;
}

/** Returns the configuration error that caused a failure, or undefined if retrying may help. */
export const permanentErrorOf = ({ server, error }: Failure): SynodError | undefined => {
  if (isUnauthorized(error))
    return new SynodError('NOT_AUTHORIZED', `the NATS server ${server} rejected this user: ${error.message}. Check the credentials`, {
      cause: error,
    });
  if (isTlsFailure(error))
    return new SynodError(
      'TLS_FAILED',
      `no trusted TLS connection to the NATS server ${server}: ${error.message}. Check the option tls (null selects plain text, if the server allows it)`,
      {
        cause: error,
      },
    );
  return undefined;
};

/**
 * Connects to one of the NATS servers. Each connection uses a new client with automatic reconnection disabled, because the client's
 * handling of a stalled server and of buffered frames cannot be configured.
 */
export class Dialer {
  readonly #serverAccess: ServerAccess;
  readonly #name: string;
  readonly #random = systemRandom();
  /** Servers advertised by the most recently connected server. */
  #advertisedServers: readonly string[] = [];
  /** Servers whose last connection attempt failed. */
  readonly #failed = new Set<string>();
  /** Number of passes through the list of NATS servers since the last stable connection. It determines the reconnect backoff. */
  #rounds = 0;

  /** `name` is the connection name that the server displays. */
  constructor(serverAccess: ServerAccess, name: string) {
    this.#serverAccess = serverAccess;
    this.#name = name;
  }

  /** The configured servers, as a comma-separated list. */
  get servers(): string {
    return this.#serverAccess.servers.join(', ');
  }

  /** Records the other NATS servers that the connected server advertises, as fallbacks in case the configured ones go down. */
  setAdvertisedServers(servers: readonly string[] | undefined): void {
    if (servers !== undefined) this.#advertisedServers = servers;
  }

  /**
   * Tries the servers in rounds until one accepts the connection. Returns undefined if `signal` aborts. `onRoundFailed` is called after
   * each round in which all servers failed, and may throw.
   */
  async dial(signal: AbortSignal, onRoundFailed: (failures: readonly Failure[]) => void): Promise<NatsConnection | undefined> {
    while (!signal.aborted) {
      await this.#backOff(signal);
      const failures: Failure[] = [];
      for (const server of this.#candidates()) {
        if (signal.aborted) return undefined;
        const found = await this.#connect(server, signal).catch((thrown: unknown) => {
          this.#failed.add(server);
          failures.push({ server, error: errorOf(thrown) });
        });
        if (found === undefined) continue;
        if (signal.aborted) return found.close().then(() => undefined);
        this.#failed.delete(server);
        this.setAdvertisedServers(found.info?.connect_urls);
        return found;
      }
      if (!signal.aborted) onRoundFailed(failures);
    }
    return undefined;
  }

  /** Resets the backoff once a connection has proved stable, so that the first round after the next disconnect starts immediately. */
  resetBackoff(): void {
    this.#rounds = 0;
  }

  async #connect(server: string, signal: AbortSignal): Promise<NatsConnection> {
    const { tls, ...serverAccess } = this.#serverAccess;
    const { host, port } = hostAndPort(server);
    const address = isIP(host) === 0 ? await this.#addressOf(host, signal) : host;
    const at = `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
    const secure = tls === undefined ? {} : { tls: tls && (await tlsFor(tls, host, address)) };
    await probe(at, tls?.handshakeFirst === true ? 'client' : 'server', CONNECT_TIMEOUT_MS, signal);
    return connect({
      ...serverAccess,
      ...secure,
      servers: [at],
      name: this.#name,
      noEcho: true,
      reconnect: false,
      timeout: CONNECT_TIMEOUT_MS,
    });
  }

  /** Resolves a host name to one of its addresses at random. If that one does not respond, a later round picks again. */
  async #addressOf(host: string, signal: AbortSignal): Promise<string> {
    const timeoutAbort = new AbortController();
    const addresses = await Promise.race([
      hostNames.addresses(host).catch((error: unknown) => new Error(`its host name ${describeDnsError(error)}`)),
      delay(CONNECT_TIMEOUT_MS, new Error('its host name cannot be looked up now: the name server does not answer'), {
        signal: AbortSignal.any([signal, timeoutAbort.signal]),
      }),
    ]);
    timeoutAbort.abort();
    if (addresses instanceof Error) throw addresses;
    return addresses[randomBelow(this.#random, addresses.length)]!;
  }

  /**
   * Returns the servers in the order to try. Servers that have not failed come first, and configured ones precede advertised ones, which
   * may be unreachable or untrusted.
   */
  #candidates(): string[] {
    const rank = (server: string): number => (this.#failed.has(server) ? 2 : 0) + (this.#serverAccess.servers.includes(server) ? 0 : 1);
    const order = [...new Set([...this.#serverAccess.servers, ...this.#advertisedServers])];
    for (const server of this.#failed) if (!order.includes(server)) this.#failed.delete(server);
    for (let i = order.length - 1; i > 0; i--) {
      const j = randomBelow(this.#random, i + 1);
      [order[i], order[j]] = [order[j]!, order[i]!];
    }
    return order.sort((one, other) => rank(one) - rank(other));
  }

  async #backOff(signal: AbortSignal): Promise<void> {
    if (this.#rounds++ === 0) return;
    const maxDelayMs = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** Math.min(this.#rounds - 2, 10));
    await delay(maxDelayMs / 2 + randomBelow(this.#random, maxDelayMs / 2), undefined, { signal }).catch(() => {});
  }
}

const errorOf = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)));
