import { RefusedError } from '@synod/core';
import { digestText } from '@synod/core/internal';
import type { ResolvedOptions } from '../api/options.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { describeActor } from '../encoding/actor-id.js';
import { type EncodedOutcome, encodeFailure, FinalError, failureLogEntry, isOneOf, MethodError } from '../encoding/outcome.js';
import type { OperationResult, TurnEffects } from '../store/commands.js';
import type { StoredMessage } from '../store/message-table.js';
import { invocationOf, isCall, isRetry, type QueuedCall, type Work } from './work-queue.js';

/** How a turn ended. */
export interface TurnResult {
  readonly outcome: EncodedOutcome;
  /** Undefined if the turn changed nothing. */
  readonly effects?: TurnEffects | undefined;
  /** An upper bound on the encoded size of the messages, timers, tasks, entries and cancellations in `effects`. */
  readonly effectBytes?: number;
  /** The turn's time, if the method has read it. */
  readonly now?: number | undefined;
  /** True if the local replica had not reached the turn's time. */
  readonly isTimeEstimated?: boolean;
  readonly error?: RefusedError;
  /** Set if the method threw `FinalError`, or Synod has detected a programming error, so that running the turn again cannot help. */
  readonly isFinal?: true;
  /** Set if the turn was abandoned because `stateOf` met a state that newer code has migrated. A node with that code can run it. */
  readonly needsNewerCode?: true;
}

/** The max fraction by which jitter shortens a backoff. */
const MAX_JITTER = 0.25;
const EXPIRED = encodeFailure(
  new RefusedError(
    'UNAVAILABLE',
    'the call expired in log time before it could commit; nothing happened. Check the load and the clocks of the nodes',
  ),
);

export const isTooLarge = (result: unknown): result is RefusedError => result instanceof RefusedError && result.code === 'TOO_LARGE';

/** The codes with which a read in a method, such as `stateOf`, fails for a while. */
const TRANSIENT_CODES: readonly string[] = ['UNAVAILABLE', 'OVERLOADED'];

/** Returns true if Synod has failed a turn, or if its method has only passed on a transient refusal by Synod. */
export const isRefusal = ({ error }: TurnResult): boolean => {
  if (!(error instanceof MethodError)) return error !== undefined;
  return TRANSIENT_CODES.includes(error.code) && isOneOf(error.cause, [RefusedError]) && !isOneOf(error.cause, [MethodError]);
};

export const failedTurn = (error: RefusedError, isFinal?: true): TurnResult => ({
  outcome: encodeFailure(error),
  error,
  ...(isFinal && { isFinal }),
});

/** Returns the delay before the next attempt of a message that has failed, or undefined if that was its last. */
export const backoffMs = (options: ResolvedOptions, message: StoredMessage, result: TurnResult): number | undefined => {
  const { actor, sender, failures, maxAttempts = options.maxAttempts } = message;
  if (result.error === undefined || result.isFinal || failures + 1 >= maxAttempts) return undefined;
  // The jitter spreads the retries of different actors. It is not random, so that a test of an application always sees the same delays.
  const jitter = (MAX_JITTER * (digestText(`${failures} ${actor} ${sender}`) % 1000)) / 1000;
  return Math.ceil((1 - jitter) * Math.min(options.minBackoff * 2 ** failures, options.maxBackoff));
};

/** Answers a call from the result of its commit. `outcome` is the outcome that the commit would record. */
export const replyWithResult = (call: QueuedCall, result: Exclude<OperationResult, 'conflict'> | Error, outcome?: EncodedOutcome): void => {
  if (result === 'done') call.reply('logged', outcome);
  else if (result === 'expired') call.reply('declined', EXPIRED);
  else if (result instanceof RefusedError) {
    // A refusal is the outcome of a first attempt, unless it only means that the command timed out, which may be long before the call does.
    const isFinal = !isRetry(call) && result.code !== 'UNAVAILABLE';
    call.reply(isFinal ? 'unlogged' : 'declined', encodeFailure(result));
  } else if (result instanceof Error) call.reply('unknown');
  else call.reply('logged', result.outcome);
};

export const reportFailure = (context: RuntimeContext, work: Work, { error, isFinal }: TurnResult): void => {
  if (error === undefined) return;
  const { options, logger } = context;
  context.countMetric('actors.failures');
  // Callers receive their errors, but not the stack that locates a bug.
  if (isCall(work) && !(error.cause instanceof TypeError || error.cause instanceof ReferenceError)) return;
  // The application has chosen this failure, and handles it.
  if (!isCall(work) && error.cause instanceof FinalError && work.callbacks?.onError !== undefined) return;
  const { actor, method } = invocationOf(work);
  const attempt = isCall(work)
    ? ''
    : ` (attempt ${work.failures + 1}${isFinal ? ', not retried' : ` of ${work.maxAttempts ?? options.maxAttempts}`})`;
  const [summary, ...details] = failureLogEntry(error);
  logger.warn(`method ${method}${attempt} of ${describeActor(actor)} failed: ${summary}`, ...details);
};
