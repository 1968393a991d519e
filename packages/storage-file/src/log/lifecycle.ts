import { errorFrom, StoppedError, SynodError } from '@synod/core';
import { defer, type Observable, of, Subject, take } from 'rxjs';
import { storageFailed } from './errors.js';
import { type Steps, start } from './observable-coroutines.js';

/**
 * Tracks whether a storage has failed or is closing, and so whether it may still acknowledge writes. All components of the storage share
 * it. A disk that has failed once is not used again, because its contents are unknown: after a failed sync, the kernel may mark the pages
 * clean and report success on a retry.
 */
export class Lifecycle {
  #failure: Error | undefined;
  #closing = false;
  #running = 0;
  /** Emits whenever the last running operation ends. */
  readonly #idle$ = new Subject<void>();

  /** `label` names the directory in messages. */
  constructor(readonly label: string) {}

  get failed(): boolean {
    return this.#failure !== undefined;
  }

  /** The error that prevents further work, if the storage has failed or is closing. */
  get stopReason(): Error | undefined {
    return this.#failure ?? (this.#closing ? new StoppedError('STOPPED', 'the storage is closed') : undefined);
  }

  /** Throws if the storage has failed or is closing. */
  check(): void {
    const stopReason = this.stopReason;
    if (stopReason) throw stopReason;
  }

  /** Records a failure, and returns the error for this and all later calls. A `StoppedError` from closing does not count as a failure. */
  fail(thrown: unknown): Error {
    if (thrown instanceof StoppedError) return thrown;
    if (this.#failure) return this.#failure;
    const error = errorFrom(thrown);
    this.#failure = error instanceof SynodError ? error : storageFailed(this.label, error);
    return this.#failure;
  }

  close(): void {
    this.#closing = true;
  }

  /** Registers an operation that must finish before the storage closes. */
  beginOperation(): void {
    this.#running++;
  }

  endOperation(): void {
    if (--this.#running === 0 && this.#idle$.observed) this.#idle$.next();
  }

  /**
   * Runs asynchronous work that `close` must wait for. It starts immediately and continues even without subscribers. If it fails, the whole
   * storage fails.
   */
  run<T>(steps: () => Steps<T>): Observable<T> {
    const lifecycle = this;
    this.beginOperation();
    const result = start(function* () {
      try {
        return yield* steps();
      } catch (error) {
        throw lifecycle.fail(error);
      }
    });
    const end = (): void => this.endOperation();
    result.subscribe({ error: end, complete: end });
    return result;
  }

  /** Emits once, when no operation is running. */
  get idle$(): Observable<unknown> {
    return defer(() => (this.#running === 0 ? of(undefined) : this.#idle$.pipe(take(1))));
  }
}
