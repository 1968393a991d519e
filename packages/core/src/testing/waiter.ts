import {
  catchError,
  defer,
  firstValueFrom,
  ignoreElements,
  lastValueFrom,
  merge,
  NEVER,
  type Observable,
  type ObservableInput,
  of,
  timer,
} from 'rxjs';
import { check } from './assertions.js';

/** Default timeout in ms for any single wait in a conformance test. The `timeout` of the storage or transport under test overrides it. */
export const DEFAULT_TIMEOUT_MS = 20_000;

/** Initial retry delay in ms. The delay doubles after each attempt. */
const INITIAL_RETRY_DELAY_MS = 10;
const MAX_RETRY_DELAY_MS = 1_000;

/** Event-driven waits for conformance tests. Each wait times out after `timeoutMs` ms. */
export class Waiter {
  /** `changes$` emits whenever an awaited condition may have changed. */
  constructor(
    readonly timeoutMs: number,
    private readonly changes$: Observable<unknown> = NEVER,
  ) {}

  /**
   * Awaits a call to the component under test and returns its result, or rethrows its error. `what` names the rule that is violated if the
   * call times out.
   */
  async result<T>(what: string, call: () => ObservableInput<T>): Promise<T> {
    let timeoutHandle: ReturnType<typeof setTimeout> | undefined;
    const timedOut = new Promise<never>((_, reject) => {
      timeoutHandle = setTimeout(() => reject(new Error(`${what}: it did not finish within ${this.timeoutMs} ms`)), this.timeoutMs);
    });
    try {
      return await Promise.race([lastValueFrom(defer(call), { defaultValue: undefined as T }), timedOut]);
    } finally {
      clearTimeout(timeoutHandle);
    }
  }

  /** Awaits a call that may complete or fail, and returns its error, if any. A timeout is neither outcome, so it is thrown. */
  outcome(what: string, call: () => ObservableInput<unknown>): Promise<{ readonly error: unknown } | undefined> {
    return this.result(what, () =>
      defer(call).pipe(
        ignoreElements(),
        catchError((error: unknown) => of({ error })),
      ),
    );
  }

  /** Awaits a call to the component under test that is expected to fail, and returns its error. Throws if it completes or times out. */
  async failure(what: string, call: () => ObservableInput<unknown>): Promise<unknown> {
    const failed = await this.outcome(what, call);
    check(failed !== undefined, `${what}: it completed`);
    return failed.error;
  }

  /**
   * Waits until `done` returns true, checking it whenever `changes$` emits. Calls `retry`, if given, immediately and then with exponential
   * backoff, because the network may lose frames. `describeState` describes the current state for the error message.
   */
  async until(what: string, done: () => boolean, retry?: () => void, describeState: () => string = () => ''): Promise<void> {
    const deadline = performance.now() + this.timeoutMs;
    let due = 0;
    let pause = INITIAL_RETRY_DELAY_MS;
    while (!done()) {
      const now = performance.now();
      check(now < deadline, () => `${what}: still not true after ${this.timeoutMs} ms${describeState() && `; ${describeState()}`}`);
      if (retry !== undefined && now >= due) {
        retry();
        due = now + pause;
        pause = Math.min(2 * pause, MAX_RETRY_DELAY_MS);
      } else await firstValueFrom(merge(this.changes$, timer(Math.min(deadline, retry ? due : deadline) - now)));
    }
  }
}

export const yieldToEventLoop = (): Promise<unknown> => lastValueFrom(timer(0));
