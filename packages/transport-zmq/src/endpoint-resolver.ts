import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { errorFrom } from '@synod/core';
import { DnsResolver, describeDnsError } from '@synod/core/transport';
import { hostAndPort } from './endpoint.js';

/**
 * Host names are resolved here, because ZeroMQ would resolve them on the I/O thread, where an unresponsive name server would stall all
 * connections.
 */
export const hostNames = new DnsResolver(async (host) => (await lookup(host, { family: 4, all: true })).map(({ address }) => address));

/** Delay in ms between lookups of a host name. */
const LOOKUP_INTERVAL_MS = 1_000;

export interface ResolverEvents {
  /** Called with the endpoint to connect to, with any host name replaced by an IP address. Called again when the address changes. */
  readonly found: (endpoint: string) => void;
  /** Called when the host name cannot be resolved. The lookup is retried. */
  readonly lost: (why: string) => void;
}

/**
 * Resolves a node's endpoint. Its host name is looked up before the first connection, and again until the node replies, because it may
 * have moved.
 */
export class EndpointResolver {
  /** The host name and port; undefined if the endpoint has no name to resolve. */
  readonly #name: { readonly host: string; readonly port: string } | undefined;
  #address: string | undefined;
  #state: 'known' | 'waiting' | 'looking' = 'known';
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly endpoint: string,
    private readonly events: ResolverEvents,
  ) {
    const at = hostAndPort(endpoint);
    this.#name = at === undefined || isIP(at.host) !== 0 ? undefined : at;
  }

  /** Starts resolving. Call it once, before any other method. */
  open(): void {
    if (this.#name === undefined) this.events.found(this.endpoint);
    else void this.#lookup(this.#name);
  }

  /** Schedules another lookup. It selects the name's next address, unless `keepsAddress` is set and the name still has the current one. */
  scheduleLookup(keepsAddress = false): void {
    const name = this.#name;
    if (name === undefined || this.#state !== 'known') return;
    this.#state = 'waiting';
    this.#timer = setTimeout(() => void this.#lookup(name, keepsAddress), LOOKUP_INTERVAL_MS).unref();
  }

  /** Cancels pending lookups, because the node is connected or the connection was closed. */
  cancel(): void {
    clearTimeout(this.#timer);
    this.#state = 'known';
  }

  async #lookup({ host, port }: { readonly host: string; readonly port: string }, keepsAddress = false): Promise<void> {
    this.#state = 'looking';
    const found = await hostNames.addresses(host).catch(errorFrom);
    if (this.#state !== 'looking') return;
    this.#state = 'known';
    if (found instanceof Error) {
      this.events.lost(`the host name ${JSON.stringify(host)} of ${this.endpoint} ${describeDnsError(found)}`);
      return this.scheduleLookup(keepsAddress);
    }
    if (keepsAddress && found.includes(this.#address ?? '')) return;
    // If there are several addresses, try the one after the address that failed.
    const address = found[(found.indexOf(this.#address ?? '') + 1) % found.length]!;
    if (address === this.#address) return;
    this.#address = address;
    this.events.found(`tcp://${address}:${port}`);
  }
}
