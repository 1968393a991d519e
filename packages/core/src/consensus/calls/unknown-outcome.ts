import type { Observable } from 'rxjs';
import { errorFrom, RefusedError, StoppedError } from '../../errors.js';
import { type SubmitOptions, UnknownOutcomeError } from '../../replication/client-types-and-errors.js';
import { checkCallOptions } from '../../text/typo-detector.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { CALL_OPTION_NAMES } from '../call-options.js';
import { StopErrors, withUnavailableReason } from '../stop-errors.js';
import { outcome$, type Settle } from './call-completion.js';

export interface InDoubtOperation<Result> {
  /** Human-readable description of the possible outcomes. */
  readonly mayBe: string;
  /**
   * Time in ms after which the operation has either taken effect or never will, if such a bound is known. See
   * `UnknownOutcomeError.settledIn`.
   */
  readonly settledIn?: number | undefined;
  /** Asks for the operation's outcome, in a way that cannot execute it twice. Throws if the request is not accepted. */
  ask(settle: Settle<Result>, options?: SubmitOptions): unknown;
}

type ResolverPort = Pick<ClientPort, 'soon' | 'obstacle' | 'failure'>;

/**
 * The in-doubt operation behind each `UnknownOutcomeError`. If a retry also ends as unknown, the next retry asks about the operation of the
 * newer error, because the node may no longer track the original one.
 */
const operationsByError = new WeakMap<Error, InDoubtOperation<never>>();

export const unknownOutcome = <Result>(
  reason: string,
  operation: InDoubtOperation<Result>,
  resolverPort: ResolverPort,
): UnknownOutcomeError<Result> => new OutcomeResolver(operation, resolverPort).onUnknownOutcome(reason);

/**
 * Resolves the outcome of an in-doubt operation across all retries. Only an answer settles it, and then permanently. A refused retry, for
 * example because of a full queue, reveals nothing about the operation. (`../../specification/calls/outcome-specification.ts`)
 */
class OutcomeResolver<Result> {
  /** Resolves or rejects a caller with the operation's final outcome. Undefined while the outcome is unknown. */
  #settleFinal: ((settle: Settle<Result>) => void) | undefined;
  /** The callers of `retry()` that are waiting to learn the operation's outcome. They all share one request to the node. */
  readonly #waiters: Settle<Result>[] = [];

  constructor(
    private operation: InDoubtOperation<Result>,
    private readonly resolverPort: ResolverPort,
  ) {}

  onUnknownOutcome(reason: string, cause?: Error): UnknownOutcomeError<Result> {
    const { mayBe, settledIn } = this.operation;
    const error = this.#unknownOutcomeError({ message: `${withUnavailableReason(reason, this.resolverPort)}; ${mayBe}`, settledIn, cause });
    operationsByError.set(error, this.operation);
    return error;
  }

  #unknownOutcomeError({
    message,
    settledIn,
    cause,
  }: Pick<UnknownOutcomeError, 'message' | 'settledIn' | 'cause'>): UnknownOutcomeError<Result> {
    return new UnknownOutcomeError(message, this.#retry$, { settledIn, ...(cause !== undefined && { cause }) });
  }

  /**
   * Implements `retry$` of an `UnknownOutcomeError`: asks whether the operation took effect. The request continues if its caller
   * unsubscribes, and later callers get the same answer.
   */
  readonly #retry$ = (options?: SubmitOptions): Observable<Result> =>
    outcome$((settle) => {
      checkCallOptions(options, CALL_OPTION_NAMES, 'retry');
      if (this.#settleFinal !== undefined) return this.#settleFinal(settle);
      this.#waiters.push(settle);
      if (this.#waiters.length === 1) this.#requestOutcome(options);
    });

  #requestOutcome(options: SubmitOptions | undefined): void {
    try {
      this.operation.ask(
        { resolve: (value) => this.#storeFinalOutcome((settle) => settle.resolve(value)), reject: (error) => this.#onRetryFailed(error) },
        options,
      );
    } catch (error) {
      if (error instanceof RefusedError)
        // The retry was refused, for example by a full queue. Report that asynchronously, or a caller that retries in a loop would keep the
        // node from ever draining its queue.
        return this.resolverPort.soon(() =>
          this.#settleWaiters((settle) => settle.reject(this.onUnknownOutcome('no node could be queried for the outcome', error))),
        );
      const failure = error instanceof StoppedError ? new StopErrors(this.resolverPort).unresolvable() : errorFrom(error);
      this.#settleWaiters((settle) => settle.reject(failure));
    }
  }

  #onRetryFailed(error: Error): void {
    if (!(error instanceof UnknownOutcomeError)) return this.#storeFinalOutcome((settle) => settle.reject(error));
    this.operation = operationsByError.get(error) ?? this.operation;
    this.#settleWaiters((settle) => settle.reject(this.#unknownOutcomeError(error)));
  }

  #storeFinalOutcome(settleFinal: (settle: Settle<Result>) => void): void {
    // Store the final outcome, so that every later retry gets the same answer.
    // Spec rule "tell: what was known is known"
    this.#settleFinal = settleFinal;
    this.#settleWaiters(settleFinal);
  }

  #settleWaiters(settleOne: (settle: Settle<Result>) => void): void {
    for (const settle of this.#waiters.splice(0)) settleOne(settle);
  }
}
