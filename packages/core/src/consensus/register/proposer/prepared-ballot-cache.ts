import type { Ballot } from '../../ballot.js';

/** A ballot that has completed phase 1, and the state that it found. */
export interface PreparedBallot {
  readonly ballot: Ballot;
  readonly state: Uint8Array;
  /** The acceptors that promised the ballot. */
  readonly by: ReadonlySet<string>;
}

/**
 * Cache of prepared ballots, for the fast path that makes a change in one round trip. A proposer skips phase 1 for recently changed keys,
 * since a phase-1 quorum promised its next ballot when voting for the last change. An entry is only a hint: if another proposer has used a
 * higher ballot since, acceptors respond with a Nack. Each ballot is taken only once, since it is valid for one proposal. (Rystsov,
 * CASPaxos §2.2.1; `RULES.md` §3.4)
 */
export class PreparedBallotCache {
  readonly #prepared = new Map<string, PreparedBallot>();

  /** `maxKeys` is the max number of keys; the oldest are evicted. */
  constructor(private readonly maxKeys: number) {}

  get size(): number {
    return this.#prepared.size;
  }

  put(key: string, prepared: PreparedBallot): void {
    if (this.maxKeys === 0) return;
    this.drop(key);
    if (this.#prepared.size >= this.maxKeys) for (const oldest of this.#prepared.keys()) if (this.drop(oldest)) break;
    this.#prepared.set(key, prepared);
  }

  take(key: string): PreparedBallot | undefined {
    const prepared = this.#prepared.get(key);
    this.drop(key);
    return prepared;
  }

  clear(): void {
    this.#prepared.clear();
  }

  drop(key: string): boolean {
    return this.#prepared.delete(key);
  }
}
