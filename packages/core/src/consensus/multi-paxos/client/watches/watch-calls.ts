import { defer, type MonoTypeOperatorFunction, map, type Observable, retry, type SchedulerLike, throwError, timer } from 'rxjs';
import { runDetached } from '../../../../actor/async-context.js';
import type { Random } from '../../../../actor/random.js';
import { SynodError } from '../../../../errors.js';
import { encodeOutcomes, type Outcome } from '../../../../replication/log/batch-encoding.js';
import { BackOff } from '../../../back-off.js';
import { outcome$, type Settle } from '../../../calls/call-completion.js';
import type { CallDispatcher, QuerySettle } from '../call-dispatcher.js';
import { barrierSettle } from '../change-feed/state-stream-client.js';

const MIN_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 2000;
/**
 * `NOT_RUNNING` means that the node is still starting, because a stop ends the watches. `BEYOND_THE_LOG` means that the replica that reported
 * the end of the log is ahead of the one that served the read.
 */
const RETRIED_CODES = ['UNAVAILABLE', 'OVERLOADED', 'NOT_RUNNING', 'BEYOND_THE_LOG', 'NEWER_VERSION'];

export interface WatchEnvironment {
  readonly scheduler: SchedulerLike;
  readonly random: Random;
}

/** The result of an ordinary read. */
export interface Answer {
  /** The query in the encoding that the replica has accepted. */
  readonly query: Uint8Array;
  readonly outcome: Uint8Array;
}

type Call = ReturnType<CallDispatcher['query']>;

/** The ordinary, linearizable reads that watches make. */
export class WatchCalls {
  pending = 0;

  constructor(
    private readonly calls: CallDispatcher,
    private readonly environment: WatchEnvironment,
  ) {}

  query$(query: unknown): Observable<Answer> {
    return this.#answer$((settle) => this.calls.query(query, { atLeast: this.calls.position }, settle));
  }

  /** Repeats an encoded query on a state that includes all slots below `atLeast`. */
  repeat$(query: Uint8Array, atLeast: number): Observable<Answer> {
    return this.#answer$((settle) => this.calls.read(query, undefined, atLeast, settle));
  }

  /** Moves the client's position to the end of the log. It makes one attempt. */
  barrier$(): Observable<unknown> {
    return this.call$((settle) => this.calls.read(new Uint8Array(0), undefined, 0, barrierSettle(settle)));
  }

  call$(begin: (settle: Settle) => Call): Observable<unknown> {
    // Subscribers share these reads, so a series of them must not keep the async context of the first.
    return outcome$((settle) => {
      const call = begin(settle);
      this.pending++;
      return () => {
        this.pending--;
        this.calls.stopWaitingFor(call);
      };
    }, runDetached);
  }

  retryWithBackoff<T>(): MonoTypeOperatorFunction<T> {
    const { scheduler, random } = this.environment;
    const backOff = new BackOff(MIN_BACKOFF_MS, MAX_BACKOFF_MS, random);
    return retry({
      delay: (error) =>
        error instanceof SynodError && RETRIED_CODES.includes(error.code) ? timer(backOff.next(), scheduler) : throwError(() => error),
    });
  }

  #answer$(begin: (settle: QuerySettle) => Call): Observable<Answer> {
    return defer(() => {
      let answer: Answer;
      const onOutcome = (outcome: Outcome, query: Uint8Array): void => {
        answer = { query, outcome: encodeOutcomes([outcome]) };
      };
      return this.call$((settle) => begin({ ...settle, onOutcome })).pipe(map(() => answer));
    }).pipe(this.retryWithBackoff());
  }
}
