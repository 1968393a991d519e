import { type Address, sharedNameOf } from '../../../actor/address.js';
import type { RemoteCallRequest, Reply } from '../messages.js';

export type CachedResponse = Pick<Reply, 'status' | 'result'>;

interface CallerSession {
  floor: number;
  /** The response to each request, by id; `undefined` while the request is in flight. */
  readonly answers: Map<number, CachedResponse | undefined>;
}

const MAX_CALLER_SESSIONS = 4096;

/**
 * Deduplicates the requests of remote callers within one incarnation of a proposer. A repeated request gets the cached response and is not
 * run again.
 */
export class RequestDeduplicator {
  readonly #sessions = new Map<string, CallerSession>();

  /**
   * Returns true if the request comes from a new caller and the table of callers is full. The proposer may then clear the table only if it
   * also changes its incarnation id, which makes it refuse repeats of the forgotten requests.
   */
  isFull(from: Address, { caller }: RemoteCallRequest): boolean {
    return this.#sessions.size >= MAX_CALLER_SESSIONS && !this.#sessions.has(keyOf(from, caller));
  }

  clear(): void {
    this.#sessions.clear();
  }

  /**
   * Registers a request. Returns 'new' if it must be run, 'too late' if its deadline has passed at `now`, its cached response if there is
   * one, or undefined if there is nothing to do.
   */
  register(
    from: Address,
    { caller, id, floor, until = Number.POSITIVE_INFINITY }: RemoteCallRequest,
    now: number,
  ): 'new' | 'too late' | CachedResponse | undefined {
    const key = keyOf(from, caller);
    const session = this.#sessions.getOrInsertComputed(key, () => ({ floor, answers: new Map() }));
    for (const settled of session.answers.keys()) if (settled < floor) session.answers.delete(settled);
    session.floor = Math.max(session.floor, floor);
    if (id < session.floor) return undefined;
    if (session.answers.has(id)) return session.answers.get(id);
    // Never start a request after its deadline, which is given on this proposer's clock.
    // Spec rule "begin: until the moment that it names, by its own clock"
    if (until <= now) return 'too late';
    session.answers.set(id, undefined);
    return 'new';
  }

  cacheResponse(from: Address, { caller, id }: RemoteCallRequest, cachedResponse: CachedResponse): void {
    const session = this.#sessions.get(keyOf(from, caller));
    if (session?.answers.has(id)) session.answers.set(id, cachedResponse);
  }
}

/**
 * Returns the key of a caller. A node gets a new caller id at each restart, so delayed copies of the previous caller's requests are still
 * recognized.
 */
const keyOf = ({ node }: Address, caller: number): string =>
  // A client instance may repeat a request under its other name.
  `${sharedNameOf(node) ?? node} ${caller}`;
