import { Observable, type SchedulerLike, type Subscriber, throwError, timeout } from 'rxjs';
import { callDeadline } from '../../consensus/call-options.js';
import { ConfigurationError, errorFrom, RefusedError, StoppedError, SynodError } from '../../errors.js';
import type { AdminRequest, AdminResponse } from './messages.js';
import { errorOf } from './serialize.js';

/**
 * Extra time in ms after a deadline for the worker's answer to arrive. A responsive worker enforces the deadline itself, with a more
 * specific error.
 */
const ANSWER_GRACE_MS = 500;
const SKIP_DEADLINE_MS = 10_000;
/** Max timer delay in ms; longer delays overflow the platform's timers. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Operator calls that a worker has not answered yet. Their deadlines are enforced here, so they hold even if the worker is blocked. */
export class WorkerRequests {
  readonly #pending = new Map<number, { readonly what: AdminRequest['what']; readonly subscriber: Subscriber<unknown> }>();
  #nextId = 0;

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly send: (question: AdminRequest) => void,
  ) {}

  /** Sends an admin call to the worker, and emits its answer. `leave` has no deadline. */
  ask$(what: AdminRequest['what'], options: { readonly deadline?: number }): Observable<unknown> {
    if (what === 'leave') return this.#answer$({ what, options });
    const deadlineMs = callDeadline(0, options.deadline ?? (what === 'skip' ? SKIP_DEADLINE_MS : undefined));
    // A skip stays pending after its deadline. The other calls must not take effect later.
    const expiresAt = what === 'skip' ? undefined : this.scheduler.now() + deadlineMs + ANSWER_GRACE_MS;
    const late = `a worker thread has not answered ${what} within ${deadlineMs} ms; the status of the node shows whether it is blocked`;
    const error = () => (what === 'skip' ? new SynodError('SKIP_PENDING', late) : new RefusedError('UNAVAILABLE', late));
    const first = Math.min(Math.max(0, deadlineMs) + ANSWER_GRACE_MS, MAX_TIMER_MS);
    return this.#answer$({ what, options: cloned(what, options), expiresAt }).pipe(
      timeout({ first, scheduler: this.scheduler, with: () => throwError(error) }),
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

  /** Lets a node that is stopping continue without the final snapshots of this worker. */
  abandonLeave(): void {
    for (const { what, subscriber } of [...this.#pending.values()]) if (what === 'leave') subscriber.complete();
  }

  /** Ends all pending calls, because the node has stopped or failed. */
  close(): void {
    this.abandonLeave();
    for (const { what, subscriber } of [...this.#pending.values()])
      subscriber.error(new StoppedError('STOPPED', `the node stopped before ${what} had finished`));
  }

  #answer$(question: Omit<AdminRequest, 'id'>): Observable<unknown> {
    return new Observable((subscriber) => {
      const id = this.#nextId++;
      this.#pending.set(id, { what: question.what, subscriber });
      this.send({ ...question, id });
      return () => this.#pending.delete(id);
    });
  }
}

/** Clones the options early, because `postMessage` would otherwise throw later, outside the call. */
const cloned = (what: string, options: object): object => {
  try {
    return structuredClone(options);
  } catch (error) {
    throw new ConfigurationError('BAD_OPTION', `the options of ${what} must be plain data: ${errorFrom(error).message}`);
  }
};
