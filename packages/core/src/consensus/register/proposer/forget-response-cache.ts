import { sameBallot } from '../../ballot.js';
import type { ForgetDeletedKey, ForgetDeletedKeyResponse } from '../messages.js';

/** Max number of cached responses. */
const MAX_CACHED_RESPONSES = 1024;

/**
 * Caches a proposer's responses to `ForgetDeletedKey`, a step in removing a deleted key. If the request is repeated, the proposer then does
 * not forget the key or raise its fencing counter (`ProposerFencingCounter`) a second time.
 */
export class ForgetResponseCache {
  readonly #responses = new Map<string, ForgetDeletedKeyResponse>();

  find({ key, ballot }: ForgetDeletedKey): ForgetDeletedKeyResponse | undefined {
    const response = this.#responses.get(key);
    return response !== undefined && sameBallot(response.ballot, ballot) ? response : undefined;
  }

  add(response: ForgetDeletedKeyResponse): void {
    if (this.#responses.size >= MAX_CACHED_RESPONSES) this.#responses.clear();
    this.#responses.set(response.key, response);
  }
}
