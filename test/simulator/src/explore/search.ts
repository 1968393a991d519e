import { SeededRandom, type Subject } from '@synod/core/simulation';
import { Frequencies } from './event-waiter.js';
import type { Step } from './step.js';
import { VisitedStates } from './visited-states.js';
import { type WalkResult, walk } from './walk.js';

/** The share of walks, per mille, that start from scratch. The rest first replay the path to a rarely visited state, which costs time. */
const AFRESH = 700;

/** The approximate range of the number of steps drawn for a walk. Booting, healing and checking cost as much as ten steps. */
const STEPS = { least: 20, most: 40 };
/** The range for subjects whose whole history is checked for linearizability. */
const FEW_STEPS = { least: 10, most: 20 };

/** Is notified during a walk, which may never end. */
export interface SearchListener {
  onWalkStart(seed: number, steps: readonly Step[]): void;
  /** Called before a drawn step is performed. */
  onStep(step: Step): void;
}

/** Runs walks sequentially, some of which continue from rarely visited states. */
export class Search {
  readonly #visited = new VisitedStates();
  readonly #random: SeededRandom;
  readonly #moments = new Frequencies();
  readonly #kinds = new Frequencies();
  walks = 0;

  constructor(
    private readonly subject: Subject<unknown>,
    private readonly seed: number,
  ) {
    this.#random = new SeededRandom(seed);
  }

  /** The number of distinct states seen. */
  get states(): number {
    return this.#visited.size;
  }

  next(listener?: SearchListener): WalkResult & { readonly seed: number } {
    const random = this.#random.split(`walk ${this.walks++}`);
    const place = random.chance(AFRESH) ? undefined : this.#visited.draw(random);
    const seed = place?.seed ?? this.seed + random.below(1_000_000);
    const steps = place?.steps ?? [];
    listener?.onWalkStart(seed, steps);
    const { least, most } = this.subject.model === undefined ? STEPS : FEW_STEPS;
    const drawn = (step: Step): void => listener?.onStep(step);
    const walked = walk(this.subject, seed, steps, {
      random,
      steps: random.between(least, most),
      moments: this.#moments,
      kinds: this.#kinds,
      beforeDrawnStep: drawn,
    });
    this.#moments.add(walked.moments.seen);
    this.#kinds.add(walked.moments.kinds);
    this.#visited.enter(seed, walked);
    return { ...walked, seed };
  }
}
