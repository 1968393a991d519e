import { firstValueFrom, Observable, type Subscriber, throwError } from 'rxjs';
import { type Codec, errorFrom, OverloadedError, RefusedError, StoppedError, UnknownOutcomeError } from 'synod';
import type { ClientPort } from 'synod/core/consensus';
import type { Call, Outcome } from './call.ts';
import type { Settled, Submit, Tagged } from './messages.ts';

export interface CallOptions {
  /** Timeout of the call, in ms. Default: 5,000. */
  readonly deadline?: number;
}

/** The client that `node.of(group)` returns. Promises start immediately, Observables on subscription. */
export interface AtomicRegisterClient<Value> {
  /** Resolves with the value; undefined before the first write. Rejects with `RefusedError` (`UNAVAILABLE`) if no quorum answers in time. */
  read(options?: CallOptions): Promise<Value | undefined>;
  /**
   * Resolves once a quorum holds the value. Rejects with `RefusedError` if no acceptor was sent the value (`UNAVAILABLE`, `TOO_LARGE`,
   * `OVERLOADED`), and with `UnknownOutcomeError` if it may still take effect; `retry()` reuses the tag, so it is not written twice.
   */
  write(value: Value, options?: CallOptions): Promise<void>;
  read$(options?: CallOptions): Observable<Value | undefined>;
  write$(value: Value, options?: CallOptions): Observable<void>;
}

const DEFAULT_DEADLINE_MS = 5000;

/** The services that the client needs from its node. */
export interface CoordinatorPort extends Pick<ClientPort, 'now' | 'replies$'> {
  send(message: Submit): void;
}

/** Turns calls into messages to this node's coordinator, and their outcomes into values and typed errors. */
export class Client<Value> implements AtomicRegisterClient<Value> {
  readonly #waiting = new Set<Call>();
  private readonly port: CoordinatorPort;
  private readonly codec: Codec<Value>;
  private readonly valueBytes: number;

  /** `valueBytes`: the max size of an encoded value. */
  constructor(port: CoordinatorPort, codec: Codec<Value>, valueBytes: number) {
    this.port = port;
    this.codec = codec;
    this.valueBytes = valueBytes;
    port.replies$.subscribe({
      next: (message) => {
        const { call, outcome } = message as Settled;
        if (this.#waiting.delete(call)) call.settle(outcome);
      },
      complete: () => {
        for (const call of this.#waiting) call.stopped();
        this.#waiting.clear();
      },
    });
  }

  read(options?: CallOptions): Promise<Value | undefined> {
    return firstValueFrom(this.read$(options));
  }

  write(value: Value, options?: CallOptions): Promise<void> {
    return firstValueFrom(this.write$(value, options));
  }

  read$(options?: CallOptions): Observable<Value | undefined> {
    return this.#call$(
      () => ({ read: true }),
      ({ tag, value }) => (tag.round === 0 ? undefined : this.codec.decode(value.slice())),
      options,
    );
  }

  write$(value: Value, options?: CallOptions): Observable<void> {
    return this.#call$(
      () => ({ write: this.#encode(value) }),
      () => undefined,
      options,
    );
  }

  #call$<T>(
    createRequest: () => Call['request'],
    read: (held: Tagged) => T,
    { deadline = DEFAULT_DEADLINE_MS }: CallOptions = {},
  ): Observable<T> {
    return new Observable((subscriber) => {
      const request = createRequest();
      const call: Call = {
        request,
        deadline: this.port.now() + deadline,
        settle: (outcome) => this.#settle(outcome, read, subscriber),
        stopped: () =>
          subscriber.error('read' in request ? stoppedError() : this.#unknownOutcome('the node stopped', () => throwError(stoppedError))),
      };
      this.#waiting.add(call);
      try {
        this.port.send({ kind: 'submit', call });
      } catch (error) {
        this.#waiting.delete(call);
        // Only the retry was refused: the original write may have taken effect.
        throw 'retry' in request ? this.#unknownOutcome(errorFrom(error).message, this.#retry(request.retry, read)) : error;
      }
      // Unsubscribing discards the outcome, but does not cancel a write.
      return () => this.#waiting.delete(call);
    });
  }

  #settle<T>(outcome: Outcome, read: (held: Tagged) => T, subscriber: Subscriber<T>): void {
    switch (outcome.outcome) {
      case 'done':
        subscriber.next(read(outcome.held));
        return subscriber.complete();
      case 'refused':
        return subscriber.error(new RefusedError('UNAVAILABLE', 'no quorum of acceptors answered in time; nothing was written'));
      case 'overloaded':
        return subscriber.error(new OverloadedError('too many calls are pending on this node'));
      case 'unknown':
        return subscriber.error(this.#unknownOutcome('no quorum of acceptors answered in time', this.#retry(outcome.sent, read)));
    }
  }

  #retry<T>(sent: Tagged, read: (held: Tagged) => T): (options?: CallOptions) => Observable<T> {
    return (options) => this.#call$(() => ({ retry: sent }), read, options);
  }

  #unknownOutcome<T>(reason: string, retry$: (options?: CallOptions) => Observable<T>): UnknownOutcomeError<T> {
    return new UnknownOutcomeError(`${reason}; the value may have been written, or may still be written`, retry$);
  }

  #encode(value: Value): Uint8Array {
    // Copy the bytes, because the caller may modify them before they are stored.
    const bytes = this.codec.encode(value).slice();
    if (bytes.length <= this.valueBytes) return bytes;
    throw new RefusedError('TOO_LARGE', `a value of ${bytes.length} bytes; at most ${this.valueBytes} are allowed. Nothing was written`);
  }
}

const stoppedError = (): StoppedError => new StoppedError('STOPPED', 'the node has stopped. Retry on another node');
