import type { HealthContext } from './health-context.js';

/** The latest answer of each learner to a question about one slot. Throws, quarantines and damage all consult the peers with one. */
export class Poll<Answer> extends Map<string, Answer> {
  readonly #since: number;

  constructor(protected readonly healthContext: HealthContext) {
    super();
    this.#since = healthContext.context.now();
  }

  get ageMs(): number {
    return this.healthContext.context.now() - this.#since;
  }

  /** Returns the other learners that gave this answer. For undefined, these are the ones that have given none. */
  peersWith(answer: Answer | undefined): readonly string[] {
    return this.healthContext.peers.filter((node) => this.get(node) === answer);
  }
}
