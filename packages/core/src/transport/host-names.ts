/** Time in ms after which a DNS lookup counts as slow: the name server is unresponsive or distant. */
const SLOW_LOOKUP_MS = 1_000;

/**
 * For transports: a DNS resolver that keeps an unresponsive name from delaying the others. Concurrent requests for one name share a lookup.
 * Node runs only a few lookups at a time and queues the rest, so names whose last lookup was slow are resolved one at a time.
 */
export class HostNames {
  readonly #asking = new Map<string, Promise<readonly string[]>>();
  readonly #late = new Set<string>();
  readonly #lookup: (host: string) => Promise<readonly string[]>;
  #turn: Promise<unknown> = Promise.resolve();

  /** `lookup` makes a single query to the system resolver. */
  constructor(lookup: (host: string) => Promise<readonly string[]>) {
    this.#lookup = lookup;
  }

  /** Resolves a host name. Rejects with the system's error, such as `ENOTFOUND` or `EAI_AGAIN`. */
  addresses(host: string): Promise<readonly string[]> {
    let asking = this.#asking.get(host);
    if (asking === undefined) {
      asking = this.#late.has(host) ? this.#askInTurn(host) : this.#ask(host);
      this.#asking.set(host, asking);
    }
    return asking;
  }

  #askInTurn(host: string): Promise<readonly string[]> {
    const asking = this.#turn.then(() => this.#ask(host));
    this.#turn = asking.catch(() => {});
    return asking;
  }

  async #ask(host: string): Promise<readonly string[]> {
    this.#late.delete(host);
    const late = setTimeout(() => this.#late.add(host), SLOW_LOOKUP_MS);
    try {
      return await this.#lookup(host);
    } finally {
      clearTimeout(late);
      this.#asking.delete(host);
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
