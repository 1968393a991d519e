import type { NetworkConditions, SimulatedNetwork } from '@synod/core/simulation';
import type { LinkAct } from './scenario.js';

/** The faults that the user has injected into network links. Each direction of a link is separate. */
export class LinkFaults {
  /** Functions that undo a link's degradation, keyed by the kind of action and the link. */
  readonly #ends = new Map<string, () => void>();

  constructor(private readonly network: SimulatedNetwork) {}

  do(act: LinkAct): void {
    const { from, to } = act;
    switch (act.do) {
      case 'cut':
        // Cuts are counted, so a link that is cut twice would have to be repaired twice.
        return this.network.isCut(from, to) ? undefined : this.network.cut(from, to);
      case 'mend':
        return this.network.mend(from, to);
      case 'slow':
        return this.#worsen(act, act.ms, (than) => ({ ...than, delay: (random) => than.delay(random) + act.ms }));
      case 'lose':
        return this.#worsen(act, act.perMille, (than) => ({ ...than, loss: Math.max(than.loss, act.perMille) }));
    }
  }

  /** Degrades a link, replacing any earlier degradation of the same kind. If `by` is 0, only removes the earlier one. */
  #worsen({ do: what, from, to }: LinkAct, by: number, worse: (than: NetworkConditions) => NetworkConditions): void {
    const key = `${what} ${from}→${to}`;
    this.#ends.get(key)?.();
    if (by === 0) this.#ends.delete(key);
    else this.#ends.set(key, this.network.worsen([[from, to]], worse));
  }
}
