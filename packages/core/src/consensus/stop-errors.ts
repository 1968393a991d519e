import { throwError } from 'rxjs';
import { StoppedError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client.js';
import { legacyText } from '../text/legacy-text.js';
import type { ClientPort } from '../wiring/protocol.js';

/** Builds the errors for calls that are still pending when their node stops or fails. After a failure, the errors include its cause. */
export class StopErrors {
  readonly #how: string;
  readonly #why: string;
  readonly #options: { readonly cause?: Error };

  constructor({ failure }: Pick<ClientPort, 'failure'>) {
    const cause = failure?.();
    this.#how = cause === undefined ? 'stopped' : 'failed';
    this.#why = cause === undefined ? '' : `. It failed because ${cause.message}`;
    this.#options = cause === undefined ? {} : { cause };
  }

  /** Returns the error for a call that had no effect. `rest` completes a sentence that starts with "the node stopped". */
  stopped(rest: string): StoppedError {
    return new StoppedError('STOPPED', `the node ${this.#how} ${rest}${this.#why}`, this.#options);
  }

  /** Returns the error for a call that may have taken effect. The stopped node cannot resolve the outcome. */
  unknown(rest: string): UnknownOutcomeError<never> {
    return new UnknownOutcomeError(`the node ${this.#how} ${rest}${this.#why}`, () => throwError(() => this.gone()), this.#options);
  }

  /**
   * Returns the error for a retry of a call whose outcome remains unknown. It is not an `UnknownOutcomeError`, because a caller that
   * retries until the outcome is known would then loop forever.
   */
  gone(): StoppedError {
    const text = `the node has ${this.#how}, and no other node can resolve the outcome of this call: read from another node to see whether it took effect${this.#why}`;
    return new StoppedError('STOPPED', text, this.#options);
  }
}

/** Extends the reason for a missed deadline with the reason why the group is unavailable, if the node knows one. */
export const withUnavailableReason = (reason: string, { obstacle }: Pick<ClientPort, 'obstacle'>): string => {
  const known = obstacle?.();
  return known === undefined ? reason : `${reason} (${known}${legacyText.DEADLINE_ADVICE})`;
};
