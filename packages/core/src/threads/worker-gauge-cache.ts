import type { Address } from '../actor/address.js';
import type { RoleGauges } from '../status/role-gauges.js';
import type { ActorGauges, ComputedGauges } from './messages.js';

/**
 * The main thread's copy of the gauges of a worker's actors. A gauge that is a function may be expensive, such as a digest of the state. The worker
 * evaluates it only on request: a call here returns the previous result, and requests a new one.
 */
export class WorkerGaugeCache {
  readonly #gauges = new Map<Address, RoleGauges>();
  readonly #results = new Map<Address, ComputedGauges['results']>();
  /**
   * The actors whose on-demand status values (function gauges) were already requested from the worker since it last handled a message.
   * Asking again would give the same values.
   */
  readonly #requested = new Set<Address>();

  constructor(private readonly request: (actor: Address) => void) {}

  of(actor: Address): Readonly<RoleGauges> {
    return this.#gauges.get(actor) ?? {};
  }

  update(actor: Address, { gauges, functions }: ActorGauges): void {
    const stubs = functions.map((name) => [name, () => this.#requestComputed(actor, name)]);
    this.#gauges.set(actor, { ...gauges, ...Object.fromEntries(stubs) });
  }

  setResults(actor: Address, results: ComputedGauges['results']): void {
    this.#results.set(actor, results);
  }

  /**
   * Marks the cached status values of the worker's actors as stale, so that the next read requests them again. Called when the worker has
   * handled messages.
   */
  invalidate(): void {
    this.#requested.clear();
  }

  #requestComputed(actor: Address, name: string): unknown {
    if (!this.#requested.has(actor)) {
      this.#requested.add(actor);
      this.request(actor);
    }
    return this.#results.get(actor)?.[name];
  }
}
