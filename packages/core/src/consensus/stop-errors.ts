import { throwError } from 'rxjs';
import { StoppedError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client-types-and-errors.js';
import { legacyText } from '../status/legacy-message-parsing.js';
import type { ClientPort } from '../wiring/protocol.js';

/** Builds the errors for calls that are still pending when their node stops or fails. After a failure, the errors include its cause. */
export class StopErrors {
  readonly #verb: string;
  readonly #causeSuffix: string;
  readonly #options: { readonly cause?: Error };

  constructor({ failure }: Pick<ClientPort, 'failure'>) {
    const cause = failure?.();
    this.#verb = cause === undefined ? 'stopped' : 'failed';
    this.#causeSuffix = cause === undefined ? '' : `. It failed because ${cause.message}`;
    this.#options = cause === undefined ? {} : { cause };
  }

  /** Returns the error for a call that had no effect because its node stopped. `detail` continues the message after "the node stopped". */
  stopped(detail: string): StoppedError {
    return new StoppedError('STOPPED', `the node ${this.#verb} ${detail}${this.#causeSuffix}`, this.#options);
  }

  /** Returns the error for a call that may have taken effect. The stopped node cannot resolve the outcome. */
  unknown(detail: string): UnknownOutcomeError<never> {
    return new UnknownOutcomeError(
      `the node ${this.#verb} ${detail}${this.#causeSuffix}`,
      () => throwError(() => this.unresolvable()),
      this.#options,
    );
  }

  /**
   * Returns the error for retrying a call with an unknown outcome after the node has stopped. It is not an `UnknownOutcomeError`, because a
   * caller that retries until the outcome is known would then loop forever.
   */
  unresolvable(): StoppedError {
    const text = `the node has ${this.#verb}, and no other node can resolve the outcome of this call: read from another node to see whether it took effect${this.#causeSuffix}`;
    return Object.assign(new StoppedError('STOPPED', text, this.#options), { isInDoubt: true });
  }
}

/** Extends the reason for a missed deadline with the reason why the group is unavailable, if the node knows one. */
export const withUnavailableReason = (reason: string, { obstacle }: Pick<ClientPort, 'obstacle'>): string => {
  const unavailableReason = obstacle?.();
  return unavailableReason === undefined ? reason : `${reason} (${unavailableReason}${legacyText.DEADLINE_ADVICE})`;
};
