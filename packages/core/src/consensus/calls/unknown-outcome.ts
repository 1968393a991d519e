import type { Observable } from 'rxjs';
import { errorFrom, RefusedError, StoppedError } from '../../errors.js';
import { type SubmitOptions, UnknownOutcomeError } from '../../replication/client.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { StopErrors, withUnavailableReason } from '../stop-errors.js';
import { outcome$, type Settle } from './settle.js';

/** An in-doubt operation: one that may have taken effect. */
export interface InDoubtOperation<Result> {
  /** Human-readable description of the possible outcomes. */
  readonly mayBe: string;
  /** See `UnknownOutcomeError`. */
  readonly settledIn?: number | undefined;
  /** Asks for the operation's outcome, in a way that cannot execute it twice. Throws if the request is not accepted. */
  ask(settle: Settle<Result>, options?: SubmitOptions): unknown;
}

type ResolverPort = Pick<ClientPort, 'soon' | 'obstacle' | 'failure'>;

/**
 * Maps an `UnknownOutcomeError` to its operation. A further retry goes through the latest attempt, because earlier ones may have been
 * evicted.
 */
const doubts = new WeakMap<Error, InDoubtOperation<never>>();

/** Builds the retryable error for the caller of an operation whose outcome is unknown. */
export const unknownOutcome = <Result>(
  reason: string,
  operation: InDoubtOperation<Result>,
  resolverPort: ResolverPort,
): UnknownOutcomeError<Result> => new OutcomeResolver(operation, resolverPort).unknown(reason);

/**
 * Resolves the outcome of an in-doubt operation across all retries. Only an answer settles it, and then permanently. A refused retry, for
 * example because of a full queue, reveals nothing about the operation. (`../../specification/calls/outcome-specification.ts`)
 */
class OutcomeResolver<Result> {
  /** Settles a caller with the final outcome. Set once that is known. */
  #known: ((settle: Settle<Result>) => void) | undefined;
  /** The callers that wait for the request in flight. */
  readonly #asking: Settle<Result>[] = [];

  constructor(
    private operation: InDoubtOperation<Result>,
    private readonly resolverPort: ResolverPort,
  ) {}

  unknown(reason: string, cause?: Error): UnknownOutcomeError<Result> {
    const { mayBe, settledIn } = this.operation;
    const error = this.#errorOf({ message: `${withUnavailableReason(reason, this.resolverPort)}; ${mayBe}`, settledIn, cause });
    doubts.set(error, this.operation);
    return error;
  }

  #errorOf({ message, settledIn, cause }: Pick<UnknownOutcomeError, 'message' | 'settledIn' | 'cause'>): UnknownOutcomeError<Result> {
    return new UnknownOutcomeError(message, this.#retry$, { settledIn, ...(cause !== undefined && { cause }) });
  }

  /** Asks for the outcome. The request continues if its caller unsubscribes, and later callers get the same answer. */
  readonly #retry$ = (options?: SubmitOptions): Observable<Result> =>
    outcome$((settle) => {
      if (this.#known !== undefined) return this.#known(settle);
      this.#asking.push(settle);
      if (this.#asking.length === 1) this.#ask(options);
    });

  #ask(options: SubmitOptions | undefined): void {
    try {
      this.operation.ask(
        { resolve: (value) => this.#end((settle) => settle.resolve(value)), reject: (error) => this.#failed(error) },
        options,
      );
    } catch (error) {
      if (error instanceof RefusedError)
        // Reject asynchronously: a caller that retries immediately must not starve the node, or the queue would stay full.
        return this.resolverPort.soon(() =>
          this.#tell((settle) => settle.reject(this.unknown('no node could be queried for the outcome', error))),
        );
      const why = error instanceof StoppedError ? new StopErrors(this.resolverPort).gone() : errorFrom(error);
      this.#tell((settle) => settle.reject(why));
    }
  }

  #failed(error: Error): void {
    if (!(error instanceof UnknownOutcomeError)) return this.#end((settle) => settle.reject(error));
    this.operation = doubts.get(error) ?? this.operation;
    this.#tell((settle) => settle.reject(this.#errorOf(error)));
  }

  #end(known: (settle: Settle<Result>) => void): void {
    // tell: what was known is known
    this.#known = known;
    this.#tell(known);
  }

  #tell(tell: (settle: Settle<Result>) => void): void {
    for (const settle of this.#asking.splice(0)) tell(settle);
  }
}
