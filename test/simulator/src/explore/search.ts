import { SeededRandom, type Subject } from '@synod/core/simulation';
import { Rarities } from './event-waiter.js';
import type { Step } from './step.js';
import { Atlas } from './visited-states.js';
import { type Walked, walk } from './walk.js';

/** Of 1000 walks, so many begin from the beginning: the others first go where few have been, which costs time each time. */
const AFRESH = 700;

/** So many steps are drawn for a walk at least, and at most, about. To begin, to mend all and to judge costs as much as ten. */
const STEPS = { least: 20, most: 40 };
/** Where the whole history is judged. */
const FEW_STEPS = { least: 10, most: 20 };

/** Hears of a walk while it happens: it may never end. */
export interface Onlooker {
  begins(seed: number, steps: readonly Step[]): void;
  /** A step was drawn, and happens now. */
  goesOn(step: Step): void;
}

/** Walks, one after the other, each from where few have been. */
export class Search {
  readonly #atlas = new Atlas();
  readonly #random: SeededRandom;
  readonly #moments = new Rarities();
  readonly #kinds = new Rarities();
  walks = 0;

  constructor(
    private readonly subject: Subject<unknown>,
    private readonly seed: number,
  ) {
    this.#random = new SeededRandom(seed);
  }

  /** How many states were seen. */
  get states(): number {
    return this.#atlas.size;
  }

  next(onlooker?: Onlooker): Walked & { readonly seed: number } {
    const random = this.#random.split(`walk ${this.walks++}`);
    const place = random.chance(AFRESH) ? undefined : this.#atlas.draw(random);
    const seed = place?.seed ?? this.seed + random.below(1_000_000);
    const steps = place?.steps ?? [];
    onlooker?.begins(seed, steps);
    const { least, most } = this.subject.model === undefined ? STEPS : FEW_STEPS;
    const drawn = (step: Step): void => onlooker?.goesOn(step);
    const walked = walk(this.subject, seed, steps, {
      random,
      steps: random.between(least, most),
      moments: this.#moments,
      kinds: this.#kinds,
      drawn,
    });
    this.#moments.add(walked.moments.seen);
    this.#kinds.add(walked.moments.kinds);
    this.#atlas.enter(seed, walked);
    return { ...walked, seed };
  }
}
