import { Observable, type SchedulerLike, type Subscriber, throwError, timeout } from 'rxjs';
import { MAX_TIMER_MS } from '../actor/coalesced-timer.js';
import { callDeadline } from '../consensus/call-options.js';
import { ConfigurationError, errorFrom, RefusedError, StoppedError, SynodError } from '../errors.js';
import { SKIP_DEADLINE_MS } from '../operations/admin/skip-batch.js';
import type { AdminRequest, AdminResponse } from './messages.js';
import { errorOf } from './serialize.js';

/**
 * Extra time in ms that the main thread waits for a worker's answer after an operator call's deadline. A responsive worker enforces the
 * deadline itself, with a more specific error.
 */
const ANSWER_GRACE_MS = 500;

/** Operator calls that a worker has not answered yet. Their deadlines are enforced here, so they hold even if the worker is blocked. */
export class PendingAdminCalls {
  readonly #pending = new Map<number, { readonly what: AdminRequest['what']; readonly subscriber: Subscriber<unknown> }>();
  #nextId = 0;

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly send: (request: AdminRequest) => void,
  ) {}

  /**
   * Sends an admin call to the worker, and emits its answer. All calls have a deadline except `leave`, which is part of a graceful
   * shutdown, and `repair`, which takes as long as its snapshots.
   */
  ask$(what: AdminRequest['what'], options: { readonly deadline?: number }): Observable<unknown> {
    if (what === 'leave' || what === 'repair') return this.#request$({ what, options });
    const deadlineMs = callDeadline(0, options.deadline ?? (what === 'skip' ? SKIP_DEADLINE_MS : undefined));
    // A request to skip a batch stays pending after its deadline. All other admin calls expire, so that they cannot take effect later.
    const expiresAt = what === 'skip' ? undefined : this.scheduler.now() + deadlineMs + ANSWER_GRACE_MS;
    const timeoutMessage = `a worker thread has not answered ${what} within ${deadlineMs} ms; the status of the node shows whether it is blocked`;
    const error = () =>
      what === 'skip' ? new SynodError('SKIP_PENDING', timeoutMessage) : new RefusedError('UNAVAILABLE', timeoutMessage);
    const timeoutMs = Math.min(Math.max(0, deadlineMs) + ANSWER_GRACE_MS, MAX_TIMER_MS);
    return this.#request$({ what, options: cloneOptions(what, options), expiresAt }).pipe(
      timeout({ first: timeoutMs, scheduler: this.scheduler, with: () => throwError(error) }),
    );
  }

  settle({ id, value, error }: AdminResponse): void {
    const subscriber = this.#pending.get(id)?.subscriber;
    if (error !== undefined) return subscriber?.error(errorOf(error));
    subscriber?.next(value);
    subscriber?.complete();
  }

  get isLeaving(): boolean {
    return [...this.#pending.values()].some(({ what }) => what === 'leave');
  }

  /**
   * Completes the pending graceful-shutdown calls (`leave`) without an answer, so that a stopping node does not wait for this worker's
   * final snapshots.
   */
  abandonLeave(): void {
    for (const { what, subscriber } of [...this.#pending.values()]) if (what === 'leave') subscriber.complete();
  }

  /** Ends all operator calls that still await the worker's answer, because the node has stopped or failed. */
  close(): void {
    this.abandonLeave();
    for (const { what, subscriber } of [...this.#pending.values()])
      subscriber.error(new StoppedError('STOPPED', `the node stopped before ${what} had finished`));
  }

  #request$(request: Omit<AdminRequest, 'id'>): Observable<unknown> {
    return new Observable((subscriber) => {
      const id = this.#nextId++;
      this.#pending.set(id, { what: request.what, subscriber });
      this.send({ ...request, id });
      return () => this.#pending.delete(id);
    });
  }
}

/** Clones the options early, because `postMessage` would otherwise throw later, outside the call. */
const cloneOptions = (what: string, options: object): object => {
  try {
    return structuredClone(options);
  } catch (error) {
    throw new ConfigurationError('BAD_OPTION', `the options of ${what} must be plain data: ${errorFrom(error).message}`);
  }
};
