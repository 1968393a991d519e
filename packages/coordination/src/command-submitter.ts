import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { pause } from './abort-signals.js';
import { DualClockTimestamp } from './dual-clock-timestamp.js';
import type { QueueCommand, QueueResult } from './lock-commands.js';
import type { LockGroupClient } from './wait-ticket-manager.js';

/** Delay in ms between two attempts while the cluster is unavailable. */
const RETRY_DELAY_MS = 100;

export interface RetryLimit {
  /** When to stop retrying, on the `performance.now()` clock. */
  end: number;
  /** True if the caller has abandoned the call. A command that cannot have taken effect is then not submitted again. */
  isAbandoned?: boolean;
}

export interface SubmitResult {
  readonly result: QueueResult;
  /** When the successful command was first submitted. It was not executed before this moment. */
  readonly since: DualClockTimestamp;
}

/** Submits lock commands, and retries them until their outcome is known. */
export class CommandSubmitter {
  /**
   * `attemptTimeoutMs` is the timeout for one attempt to submit a command. `onWaiting` is called with the reason whenever the cluster
   * refuses an attempt that is then retried.
   */
  constructor(
    private readonly client: LockGroupClient,
    private readonly attemptTimeoutMs: number,
    private readonly onWaiting: (reason: string) => void,
  ) {}

  /**
   * Submits a lock command, and retries it until its outcome is known or `retryLimit` ends.
   *
   * After an unknown outcome it calls the error's `retry`, which cannot execute the command twice. A second `acquire` would wait for the
   * lock that the first one got. The command is submitted from scratch only if it was refused, or if its outcome can no longer be
   * determined and any lock that it acquired has expired.
   */
  async submit(command: QueueCommand, retryLimit: RetryLimit): Promise<SubmitResult> {
    // Under overload, a command is dropped if the leader's queue is longer than its deadline. So a renewal gets all the time that is left.
    const options = () => ({
      deadline: Math.max(this.attemptTimeoutMs, command.do === 'renew' ? Math.ceil(retryLimit.end - performance.now()) : 0),
    });
    const submit = () => this.client.submit(command, options());
    let attempt = submit;
    let submittedAt = new DualClockTimestamp();
    /** The error of an earlier attempt that may have taken effect. The failure of a later attempt does not rule that out. */
    let unknownOutcome: UnknownOutcomeError | undefined;
    for (;;) {
      const attemptStartedAt = performance.now();
      try {
        const result = await attempt();
        // A `release` answered with `lost` (lock not held) does not prove that the lease expired: an earlier attempt, whose outcome is
        // unknown, may have released the lock in time.
        if (unknownOutcome !== undefined && command.do === 'release' && result.is === 'lost') throw unknownOutcome;
        return { result, since: submittedAt };
      } catch (error) {
        const now = performance.now();
        const isRefused = error instanceof RefusedError;
        if (error === unknownOutcome || now >= retryLimit.end || (isRefused && retryLimit.isAbandoned))
          throw isRefused ? (unknownOutcome ?? error) : error;
        if (error instanceof UnknownOutcomeError) {
          attempt = () => (error as UnknownOutcomeError<QueueResult>).retry(options());
          // Retry at once if the attempt timed out waiting for a reply. Compare with half of the timeout, because timers may fire early.
          if (now - attemptStartedAt >= this.attemptTimeoutMs / 2) continue;
          const mayBeHeld = command.do === 'acquire' && submittedAt.elapsedMs < command.lease;
          await pause(RETRY_DELAY_MS);
          if (mayBeHeld) continue;
          // Do not resubmit a command that the caller has abandoned. Any lock that the earlier attempt acquired has expired by now.
          if (retryLimit.isAbandoned) throw error;
          attempt = submit;
          submittedAt = new DualClockTimestamp();
          // Keep the error, to report later that the earlier attempt may have taken effect. An `acquire` needs no such report, because any
          // lock that it got has expired.
          if (command.do !== 'acquire') unknownOutcome = error;
        } else if (!isRefused || error.code === 'COMMAND_REFUSED') throw error;
        else {
          this.onWaiting(error.message);
          await pause(RETRY_DELAY_MS);
          if (retryLimit.isAbandoned) throw error;
          attempt = submit;
          submittedAt = new DualClockTimestamp();
        }
      }
    }
  }
}
