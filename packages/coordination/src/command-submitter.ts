import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { pause } from './abort-signals.js';
import { DualClockTimestamp } from './dual-clock-timestamp.js';
import type { QueueCommand, QueueResult } from './lock-commands.js';
import type { LockGroupClient } from './ticket-manager.js';

/** Delay in ms between two attempts while the cluster is unavailable. */
const RETRY_DELAY_MS = 100;

/** Limits how long a command is retried. */
export interface RetryLimit {
  /** When to stop retrying, on the `performance.now()` clock. */
  end: number;
  /** True if the caller has abandoned the call. A command that cannot have taken effect is then not submitted again. */
  isGivenUp?: boolean;
}

/** The result of a command, with the time of its submission. */
export interface SubmitResult {
  readonly result: QueueResult;
  /** When the successful command was first submitted. It was not executed before this moment. */
  readonly since: DualClockTimestamp;
}

/** Submits lock commands, and retries them until their outcome is known. */
export class CommandSubmitter {
  /** `deadline` is the timeout in ms for one attempt. `waiting` is called with the reason whenever the cluster refuses an attempt. */
  constructor(
    private readonly client: LockGroupClient,
    private readonly deadline: number,
    private readonly waiting: (why: string) => void,
  ) {}

  /**
   * Retries a command until its outcome is known or `retryLimit` ends. After an unknown outcome it uses `retry`, which keeps the command's
   * sequence number: a new submission could execute twice, and the second grant would wait for the first. A refused command never took
   * effect, so it is submitted again. So is a command whose outcome can no longer be determined, once any grant from it has expired.
   */
  async submit(command: QueueCommand, retryLimit: RetryLimit): Promise<SubmitResult> {
    const options = { deadline: this.deadline };
    const submit = () => this.client.submit(command, options);
    let attempt = submit;
    let since = new DualClockTimestamp();
    /** The error of an earlier attempt that may have taken effect. The failure of a later attempt does not rule that out. */
    let doubt: UnknownOutcomeError | undefined;
    for (;;) {
      const asked = performance.now();
      try {
        const result = await attempt();
        // The earlier attempt may have released the lock in time.
        if (doubt !== undefined && command.do === 'release' && result.is === 'lost') throw doubt;
        return { result, since };
      } catch (error) {
        const now = performance.now();
        const isRefused = error instanceof RefusedError;
        if (error === doubt || now >= retryLimit.end || (isRefused && retryLimit.isGivenUp)) throw isRefused ? (doubt ?? error) : error;
        if (error instanceof UnknownOutcomeError) {
          attempt = () => (error as UnknownOutcomeError<QueueResult>).retry(options);
          // An attempt that really waited for a reply uses the whole deadline. Compare with half of it, because timers may fire early.
          if (now - asked >= this.deadline / 2) continue;
          const mayLast = command.do === 'acquire' && since.ago < command.lease;
          await pause(RETRY_DELAY_MS);
          if (mayLast) continue;
          // The caller has abandoned the call, and any grant from it has expired.
          if (retryLimit.isGivenUp) throw error;
          attempt = submit;
          since = new DualClockTimestamp();
          // An earlier `acquire` leaves no doubt, because its grant would have expired.
          if (command.do !== 'acquire') doubt = error;
        } else if (!isRefused || error.code === 'COMMAND_REFUSED') throw error;
        else {
          this.waiting(error.message);
          await pause(RETRY_DELAY_MS);
          if (retryLimit.isGivenUp) throw error;
          attempt = submit;
          since = new DualClockTimestamp();
        }
      }
    }
  }
}
