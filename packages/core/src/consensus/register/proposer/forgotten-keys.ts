import { sameBallot } from '../../ballot.js';
import type { Forget, Forgotten } from '../messages.js';

/** Max number of cached responses. */
const MOST = 1024;

/** Caches a proposer's responses to `Forget`, so that it forgets the key and raises its age only once even if the request is repeated. */
export class ForgottenKeys {
  readonly #answers = new Map<string, Forgotten>();

  find({ key, ballot }: Forget): Forgotten | undefined {
    const answer = this.#answers.get(key);
    return answer !== undefined && sameBallot(answer.ballot, ballot) ? answer : undefined;
  }

  add(answer: Forgotten): void {
    if (this.#answers.size >= MOST) this.#answers.clear();
    this.#answers.set(answer.key, answer);
  }
}
