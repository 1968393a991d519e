/** Time in ms after which a DNS lookup counts as slow: the name server is unresponsive or distant. */
const SLOW_LOOKUP_MS = 1_000;

/**
 * For transports: a DNS resolver that keeps an unresponsive name from delaying the others. Concurrent requests for one name share a lookup.
 * Node runs only a few lookups at a time and queues the rest, so names whose last lookup was slow are resolved one at a time.
 */
export class DnsResolver {
  readonly #inFlight = new Map<string, Promise<readonly string[]>>();
  readonly #slowHosts = new Set<string>();
  readonly #lookup: (host: string) => Promise<readonly string[]>;
  #slowQueue: Promise<unknown> = Promise.resolve();

  /** `lookup` makes a single query to the system resolver. */
  constructor(lookup: (host: string) => Promise<readonly string[]>) {
    this.#lookup = lookup;
  }

  /** Resolves a host name. Rejects with the system's error, such as `ENOTFOUND` or `EAI_AGAIN`. */
  addresses(host: string): Promise<readonly string[]> {
    return this.#inFlight.getOrInsertComputed(host, () => (this.#slowHosts.has(host) ? this.#resolveQueued(host) : this.#resolve(host)));
  }

  #resolveQueued(host: string): Promise<readonly string[]> {
    const pending = this.#slowQueue.then(() => this.#resolve(host));
    this.#slowQueue = pending.catch(() => {});
    return pending;
  }

  async #resolve(host: string): Promise<readonly string[]> {
    this.#slowHosts.delete(host);
    const slowTimer = setTimeout(() => this.#slowHosts.add(host), SLOW_LOOKUP_MS);
    try {
      return await this.#lookup(host);
    } finally {
      clearTimeout(slowTimer);
      this.#inFlight.delete(host);
    }
  }
}

/** Explains a DNS error, as the rest of a sentence that starts with the host name. */
export const describeDnsError = (error: unknown): string => {
  const { code } = error as { code?: string };
  switch (code) {
    case 'ENOTFOUND':
    case 'ENODATA':
      return 'is unknown to the name server and the hosts file; correct it, or start the machine that has it';
    case 'EAI_AGAIN':
      return 'cannot be looked up now: the name server does not answer';
    default:
      return `cannot be looked up: ${code ?? error}`;
  }
};
