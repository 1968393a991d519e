import type { Address } from '../../../actor/address.js';
import type { Reply, Request } from '../messages.js';

export type CachedResponse = Pick<Reply, 'status' | 'result'>;

interface CallerSession {
  floor: number;
  /** The response to each request, by id; `undefined` while the request is in flight. */
  readonly answers: Map<number, CachedResponse | undefined>;
}

/** Max number of callers whose requests are tracked. */
const MAX_CALLER_SESSIONS = 4096;

/**
 * Deduplicates the requests of remote callers within one incarnation of a proposer. A repeated request gets the cached response and is not
 * run again.
 */
export class RequestDeduplicator {
  readonly #origins = new Map<string, CallerSession>();

  /** True if there is no capacity for this caller. Evicting other callers is safe only if the proposer starts a new incarnation. */
  isFull(from: Address, { caller }: Request): boolean {
    return this.#origins.size >= MAX_CALLER_SESSIONS && !this.#origins.has(keyOf(from, caller));
  }

  clear(): void {
    this.#origins.clear();
  }

  /**
   * Registers a request. Returns 'new' if it must be run, 'too late' if its deadline has passed at `now`, its cached response if there is
   * one, or undefined if there is nothing to do.
   */
  take(
    from: Address,
    { caller, id, floor, until = Number.POSITIVE_INFINITY }: Request,
    now: number,
  ): 'new' | 'too late' | CachedResponse | undefined {
    const key = keyOf(from, caller);
    let origin = this.#origins.get(key);
    if (origin === undefined) this.#origins.set(key, (origin = { floor, answers: new Map() }));
    for (const settled of origin.answers.keys()) if (settled < floor) origin.answers.delete(settled);
    origin.floor = Math.max(origin.floor, floor);
    if (id < origin.floor) return undefined;
    if (origin.answers.has(id)) return origin.answers.get(id);
    // begin: until the moment that it names, by its own clock
    if (until <= now) return 'too late';
    origin.answers.set(id, undefined);
    return 'new';
  }

  answered(from: Address, { caller, id }: Request, cachedResponse: CachedResponse): void {
    const origin = this.#origins.get(keyOf(from, caller));
    if (origin?.answers.has(id)) origin.answers.set(id, cachedResponse);
  }
}

/**
 * Returns the key of a caller. A node gets a new caller id at each restart, so delayed copies of the previous caller's requests are still
 * recognized.
 */
const keyOf = ({ node }: Address, caller: number): string => `${node} ${caller}`;
