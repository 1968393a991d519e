import { defer, firstValueFrom, lastValueFrom, merge, NEVER, type Observable, type ObservableInput, timer } from 'rxjs';
import { check } from './check.js';

/** Default timeout in ms for any single wait in a conformance test. The subject can override it. */
export const DEFAULT_TIMEOUT_MS = 20_000;

/** Initial retry delay in ms. The delay doubles after each attempt. */
const INITIAL_RETRY_DELAY_MS = 10;
const MAX_RETRY_DELAY_MS = 1_000;

/** Event-driven waits for conformance tests. Each wait times out after `patience` ms. */
export class Waiter {
  /** `news$` emits whenever an awaited condition may have changed. */
  constructor(
    readonly patience: number,
    private readonly news$: Observable<unknown> = NEVER,
  ) {}

  /**
   * Awaits a call to a port and returns its result, or rethrows its error. `what` names the rule that is violated if the call times out.
   */
  async end<T>(what: string, call: () => ObservableInput<T>): Promise<T> {
    let late: ReturnType<typeof setTimeout> | undefined;
    const tooLate = new Promise<never>((_, reject) => {
      late = setTimeout(() => reject(new Error(`${what}: it did not finish within ${this.patience} ms`)), this.patience);
    });
    try {
      return await Promise.race([lastValueFrom(defer(call), { defaultValue: undefined as T }), tooLate]);
    } finally {
      clearTimeout(late);
    }
  }

  /** Awaits a call to a port that must fail, and returns its error. */
  async failure(what: string, call: () => ObservableInput<unknown>): Promise<unknown> {
    const succeeded = {};
    const outcome = await this.end(what, call).then(
      () => succeeded,
      (error: unknown) => error,
    );
    check(outcome !== succeeded, `${what}: it completed`);
    return outcome;
  }

  /**
   * Waits until `done` returns true, checking it whenever `news$` emits. Calls `again`, if given, immediately and then with exponential
   * backoff, because the network may lose frames. `found` describes the current state for the error message.
   */
  async until(what: string, done: () => boolean, again?: () => void, found: () => string = () => ''): Promise<void> {
    const over = performance.now() + this.patience;
    let due = 0;
    let pause = INITIAL_RETRY_DELAY_MS;
    while (!done()) {
      const now = performance.now();
      check(now < over, () => `${what}: still not true after ${this.patience} ms${found() && `; ${found()}`}`);
      if (again !== undefined && now >= due) {
        again();
        due = now + pause;
        pause = Math.min(2 * pause, MAX_RETRY_DELAY_MS);
      } else await firstValueFrom(merge(this.news$, timer(Math.min(over, again ? due : over) - now)));
    }
  }
}

/** Yields to the event loop once. */
export const yieldToEventLoop = (): Promise<unknown> => lastValueFrom(timer(0));
