import { sameBallot } from '../../ballot.js';
import type { Forget, ForgetResponse } from '../messages.js';

/** Max number of cached responses. */
const MAX_CACHED_RESPONSES = 1024;

/** Caches a proposer's responses to `Forget`, so that it forgets the key and raises its age only once even if the request is repeated. */
export class ForgetResponseCache {
  readonly #answers = new Map<string, ForgetResponse>();

  find({ key, ballot }: Forget): ForgetResponse | undefined {
    const answer = this.#answers.get(key);
    return answer !== undefined && sameBallot(answer.ballot, ballot) ? answer : undefined;
  }

  add(answer: ForgetResponse): void {
    if (this.#answers.size >= MAX_CACHED_RESPONSES) this.#answers.clear();
    this.#answers.set(answer.key, answer);
  }
}
