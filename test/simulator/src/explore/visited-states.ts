import type { SeededRandom } from '@synod/core/simulation';
import type { Step } from './step.js';
import type { WalkResult } from './walk.js';

/** The path to a state. */
interface StatePath {
  readonly seed: number;
  readonly steps: readonly Step[];
  /** The number of walks that reached this state or started from it. */
  visits: number;
  /** The number of dangers that the specification reports in this state. */
  readonly dangers: number;
}

/** A walk starts from the closest and least visited of this many random states. */
const LOOKED_AT = 12;

/** Replaying a path costs time, so this many steps weigh as much as one visit. */
const STEPS = 8;
const dearness = ({ visits, steps, dangers }: StatePath): number => (visits + steps.length / STEPS) / (1 + dangers);

/**
 * All states that walks have reached, each with its shortest path. A walk that continues from a rarely visited state gets further than one
 * that starts from scratch (Ecoffet et al., First return, then explore, 2021).
 */
export class VisitedStates {
  readonly #paths = new Map<string, StatePath>();
  readonly #names: string[] = [];

  get size(): number {
    return this.#names.length;
  }

  /** Returns the number of new states. */
  enter(seed: number, { steps, states, dangers }: WalkResult): number {
    const before = this.size;
    for (const [i, names] of states.entries())
      for (const name of names) {
        const place = this.#paths.get(name);
        if (place === undefined) this.#names.push(name);
        if (place === undefined || i + 1 < place.steps.length)
          this.#paths.set(name, { seed, steps: steps.slice(0, i + 1), visits: (place?.visits ?? 0) + 1, dangers: dangers[i] ?? 0 });
        else place.visits++;
      }
    return this.size - before;
  }

  /** Draws a rarely visited state. Each danger makes a state worth more visits. */
  draw(random: SeededRandom): StatePath | undefined {
    let best: StatePath | undefined;
    for (let i = 0; i < LOOKED_AT && this.size > 0; i++) {
      const place = this.#paths.get(random.pick(this.#names)) as StatePath;
      if (best === undefined || dearness(place) < dearness(best)) best = place;
    }
    if (best !== undefined) best.visits++;
    return best;
  }
}
