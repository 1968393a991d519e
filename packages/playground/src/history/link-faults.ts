import type { SimulatedNetwork } from '@synod/core/internal/simulation';
import type { NetworkConditions } from '@synod/core/simulation';
import type { LinkAct } from './scenario.js';

/** The faults that the user has injected into network links. Each direction of a link is separate. */
export class LinkFaults {
  /** Functions that undo a link's degradation, keyed by the kind of action and the link. */
  readonly #undo = new Map<string, () => void>();

  constructor(private readonly network: SimulatedNetwork) {}

  apply(act: LinkAct): void {
    const { from, to } = act;
    switch (act.do) {
      case 'cut':
        // Do not cut a link that is already cut: the simulated network counts cuts, so the link would have to be repaired twice.
        return this.network.isCut(from, to) ? undefined : this.network.cut(from, to);
      case 'mend':
        return this.network.restoreLink(from, to);
      case 'slow':
        return this.#degrade(act, act.ms, (base) => ({ ...base, delay: (random) => base.delay(random) + act.ms }));
      case 'lose':
        return this.#degrade(act, act.perMille, (base) => ({ ...base, loss: Math.max(base.loss, act.perMille) }));
    }
  }

  /**
   * Makes one direction of a link slow or lossy, replacing any earlier fault of the same kind on it. If `amount` is 0, only removes the
   * earlier fault.
   */
  #degrade({ do: what, from, to }: LinkAct, amount: number, degrade: (base: NetworkConditions) => NetworkConditions): void {
    const key = `${what} ${from}→${to}`;
    this.#undo.get(key)?.();
    if (amount === 0) this.#undo.delete(key);
    else this.#undo.set(key, this.network.degradeLinks([[from, to]], degrade));
  }
}
