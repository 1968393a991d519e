import type { SeededRandom } from '@synod/core/simulation';
import type { Step } from './step.js';
import type { Walked } from './walk.js';

/** How to come to a state. */
interface Place {
  readonly seed: number;
  readonly steps: readonly Step[];
  /** How often walks came here or began from here. */
  visits: number;
  /** How many dangers the specification sees here. */
  readonly dangers: number;
}

/** Of so many states that are drawn, a walk begins from one that is near, and was hardly visited. */
const LOOKED_AT = 12;

/** A long way costs time each time. So many steps count as much as a visit. */
const STEPS = 8;
const dearness = ({ visits, steps, dangers }: Place): number => (visits + steps.length / STEPS) / (1 + dangers);

/**
 * All states that walks have come to, each with the shortest way there. A walk that goes on from where few have been comes further than one from the
 * beginning. (Ecoffet et al., First return, then explore, 2021)
 */
export class Atlas {
  readonly #places = new Map<string, Place>();
  readonly #names: string[] = [];

  get size(): number {
    return this.#names.length;
  }

  /** Returns how many states are new. */
  enter(seed: number, { steps, states, dangers }: Walked): number {
    const before = this.size;
    for (const [i, names] of states.entries())
      for (const name of names) {
        const place = this.#places.get(name);
        if (place === undefined) this.#names.push(name);
        if (place === undefined || i + 1 < place.steps.length)
          this.#places.set(name, { seed, steps: steps.slice(0, i + 1), visits: (place?.visits ?? 0) + 1, dangers: dangers[i] ?? 0 });
        else place.visits++;
      }
    return this.size - before;
  }

  /** Where few have been: with each danger, more walks than elsewhere are worth it. */
  draw(random: SeededRandom): Place | undefined {
    let best: Place | undefined;
    for (let i = 0; i < LOOKED_AT && this.size > 0; i++) {
      const place = this.#places.get(random.pick(this.#names)) as Place;
      if (best === undefined || dearness(place) < dearness(best)) best = place;
    }
    if (best !== undefined) best.visits++;
    return best;
  }
}
