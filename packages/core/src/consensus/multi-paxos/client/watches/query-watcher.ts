import {
  BehaviorSubject,
  concatMap,
  distinctUntilChanged,
  NEVER,
  Observable,
  of,
  ReplaySubject,
  type Subscriber,
  Subscription,
  switchMap,
  takeUntil,
  timer,
} from 'rxjs';
import { bytesKey } from '../../../../encoding/bytes-key.js';
import { RefusedError } from '../../../../errors.js';
import type { Codec } from '../../../../replication/codec.js';
import type { WatchOptions } from '../../../../replication/watchable.js';
import type { ClientPort } from '../../../../wiring/protocol.js';
import { type ParkReads, WATCH_POLL_MS, type WatchResponse } from '../../messages/watches.js';
import type { CallDispatcher } from '../call-dispatcher.js';
import type { ReadCursorPort } from '../change-feed/read-cursors.js';
import { activeVersion$, VersionGate } from '../version-gate.js';
import { ReadRepeater } from './read-repeater.js';
import { type Answer, WatchCalls, type WatchEnvironment } from './watch-calls.js';
import { WatchConnection } from './watch-connection.js';
import { WatchedRead } from './watched-read.js';

/**
 * Implements `watch$`. After a first, ordinary read, a watch is parked on a replica through the `WatchConnection`. Whenever it is not parked,
 * the `ReadRepeater` keeps it up to date.
 */
export class QueryWatcher {
  readonly #calls: WatchCalls;
  readonly #connection: WatchConnection;
  readonly #repeater: ReadRepeater;
  readonly #versions: VersionGate;
  readonly #byQuery = new Map<string, WatchedRead>();
  readonly #byId = new Map<number, WatchedRead>();
  /** The reads that the replica of the current session has not kept. */
  readonly #evicted = new Set<WatchedRead>();
  readonly #stopped$ = new ReplaySubject<void>(1);
  /** False from a doubt whether this client follows the log until the proof that it does. */
  readonly #isConfirmed$ = new BehaviorSubject(false);
  #subscribers = 0;
  #lastId = 0;
  /** The highest end of the log that a replica has reported. */
  #reportedEnd = 0;
  #barrier = Subscription.EMPTY;
  #barrierAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly port: Pick<ReadCursorPort<ParkReads>, 'send'> & Pick<ClientPort, 'obstacle'>,
    private readonly dispatcher: CallDispatcher,
    private readonly answerCodec: Codec<unknown>,
    private readonly environment: WatchEnvironment,
  ) {
    const calls = (this.#calls = new WatchCalls(dispatcher, environment));
    const [logEnd, reads] = [() => this.#logEnd, () => this.#byId.values()];
    this.#versions = new VersionGate(() => activeVersion$(dispatcher, (begin) => calls.call$(begin)));
    this.#connection = new WatchConnection(
      { logEnd, reads, onResponse: (response) => this.#onSessionResponse(response) },
      port,
      environment,
    );
    this.#repeater = new ReadRepeater(
      {
        logEnd,
        position: () => dispatcher.position,
        isServed: () => this.#connection.isServed,
        unparked: () => (this.#connection.isServed ? this.#evicted : reads()),
        isUnparked: (read) => (this.#connection.isServed ? this.#evicted.has(read) : this.#byId.has(read.id)),
        onRepeated: (read) => this.#park(read),
      },
      calls,
      environment.scheduler,
    );
  }

  get pendingCalls(): number {
    return this.#calls.pending;
  }

  /** The watch waits until `version` of the state machine is active. */
  watch$(query: unknown, { timeout }: WatchOptions, version: number): Observable<unknown> {
    return new Observable((subscriber) => {
      if (this.#subscribers++ === 0) this.#connection.start();
      subscriber.add(() => --this.#subscribers === 0 && this.#disconnect());
      if (timeout !== undefined) subscriber.add(this.#cutOff$(timeout).subscribe(() => subscriber.error(this.#cutOffError(timeout))));
      const isActive$ = this.#versions.blocks(version) ? this.#versions.open$(version).pipe(this.#calls.retryWithBackoff()) : of(undefined);
      const readAt = this.dispatcher.position;
      return isActive$
        .pipe(concatMap(() => this.#calls.query$(query)))
        .subscribe({ next: (answer) => this.#onFirstAnswer(subscriber, answer, readAt), error: (error) => subscriber.error(error) });
    }).pipe(takeUntil(this.#stopped$));
  }

  onResponse(response: WatchResponse): void {
    this.#connection.onResponse(response);
  }

  /** Ends all current and future watches, with an error if the node has failed. */
  stop(failure: Error | undefined): void {
    if (failure === undefined) this.#stopped$.next();
    else this.#stopped$.error(failure);
  }

  get #logEnd(): number {
    return Math.max(this.#reportedEnd, this.dispatcher.position);
  }

  #onFirstAnswer(subscriber: Subscriber<unknown>, { query, outcome }: Answer, readAt: number): void {
    const key = bytesKey(query);
    const read = this.#byQuery.get(key) ?? new WatchedRead(++this.#lastId, new Uint8Array(query), this.answerCodec);
    const watch = { subscriber, position: 0 };
    read.readAt = read.watches.size === 0 ? readAt : Math.min(read.readAt, readAt);
    read.watches.add(watch);
    this.#byQuery.set(key, read);
    this.#byId.set(read.id, read);
    subscriber.add(() => {
      if (!read.watches.delete(watch) || read.watches.size > 0) return;
      this.#byQuery.delete(key);
      this.#byId.delete(read.id);
      this.#evicted.delete(read);
      this.#connection.remove(read);
    });
    this.#isConfirmed$.next(true);
    read.deliver(outcome, 0, this.dispatcher.position, [watch]);
    this.#park(read);
  }

  /** Must follow every ordinary read. The replica does not know its result, and might otherwise see no change to send. */
  #park(read: WatchedRead): void {
    this.#evicted.delete(read);
    if (this.#byId.has(read.id)) this.#connection.add(read);
  }

  #onSessionResponse(response: WatchResponse | undefined): void {
    const { status = 'refused', end = 0, results = [], evicted = [] } = response ?? {};
    const hasGrown = end > this.#logEnd;
    this.#reportedEnd = Math.max(this.#reportedEnd, end);
    if (!this.#connection.isServed) this.#evicted.clear();
    if (status === 'current' || (status === 'unsupported' && hasGrown)) this.#isConfirmed$.next(true);
    else if (status !== 'unconfirmed' || this.environment.scheduler.now() - this.#barrierAt >= WATCH_POLL_MS / 2) this.#confirm(end);
    for (const id of evicted) {
      const read = this.#byId.get(id);
      if (read !== undefined) this.#evicted.add(read);
    }
    for (const { id, index, outcome } of results) {
      this.dispatcher.recordWatched(index);
      this.#byId.get(id)?.deliver(outcome, index, index);
    }
    if (status !== 'refused') this.#repeater.wake();
  }

  /** Finds the end of the log through the leader. A replica that has reported `end` must then reach it, or refuse the session. */
  #confirm(end: number): void {
    this.#isConfirmed$.next(false);
    if (!this.#barrier.closed) return;
    this.#barrierAt = this.environment.scheduler.now();
    const next = (): void => {
      const { position } = this.dispatcher;
      this.#isConfirmed$.next(true);
      if (position > end) this.#connection.requestSoon(position);
      this.#repeater.wake();
    };
    // After a failure, the next response or silence causes another attempt.
    this.#barrier = this.#calls.barrier$().subscribe({ next, error: () => {} });
  }

  #disconnect(): void {
    this.#connection.stop();
    this.#repeater.stop();
    this.#barrier.unsubscribe();
    this.#isConfirmed$.next(false);
  }

  #cutOff$(timeoutMs: number): Observable<unknown> {
    return this.#isConfirmed$.pipe(
      distinctUntilChanged(),
      switchMap((isConfirmed) => (isConfirmed ? NEVER : timer(timeoutMs, this.environment.scheduler))),
    );
  }

  #cutOffError(timeoutMs: number): Error {
    const reason = this.port.obstacle?.();
    const problem = `the watch has been cut off from its group for ${timeoutMs} ms${reason === undefined ? '' : ` (${reason})`}`;
    return new RefusedError('UNAVAILABLE', `${problem}. Its last result may be outdated. Subscribe again, here or on another node`);
  }
}
