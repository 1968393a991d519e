import { type MemberChanges, RefusedError } from '@synod/core';
import type { Host, World } from '@synod/core/simulation';
import { Subscription } from 'rxjs';
import type { ChangeView } from './membership-view-builder.js';

export interface ChangeRequest {
  /** A human-readable description, such as `d joins`. */
  readonly what: string;
  readonly changes: MemberChanges;
  /** Called when the membership change is complete, and the former members are therefore no longer needed. */
  readonly done?: () => void;
}

/** Timeout in ms of one attempt, after which the change is requested again, possibly at another node. */
const ATTEMPT_TIMEOUT_MS = 2000;
const RETRY_DELAY_MS = 50;
/**
 * Delay in ms before showing what a membership change is waiting for. The first such report arrives before the nodes have had any time to
 * act on the change.
 */
const FIRST_REPORT_DELAY_MS = 400;

/** Error codes after which a membership change is not retried at another node, because every node would refuse it in the same way. */
const FINAL_ERROR_CODES = ['BAD_CHANGE', 'CHANGE_REFUSED', 'FIXED_MEMBERS'];

/** A simulated operator: performs membership changes one at a time, and retries if the node that it asked dies. */
export class MembershipChangeQueue {
  #queue: readonly ChangeRequest[] = [];
  #attempt = Subscription.EMPTY;
  #announced: ChangeRequest | undefined;
  #lastReport: ChangeView | undefined;

  /**
   * `onChange` reports progress to the display. It receives the current membership change, with what it waits for or why it was refused,
   * and undefined once the change is done.
   */
  constructor(
    private readonly world: World,
    private readonly members: () => readonly string[],
    private readonly onChange: (change: ChangeView | undefined) => void,
  ) {}

  enqueue(request: ChangeRequest): void {
    this.#queue = [...this.#queue, request];
    if (this.#queue.length === 1) this.#submit(request);
    else this.#report(this.#lastReport);
  }

  /** Reports the current change, together with the changes queued after it. */
  #report(change: ChangeView | undefined): void {
    this.#lastReport = change;
    const later = this.#queue.slice(1).map(({ what }) => what);
    this.onChange(change === undefined || later.length === 0 ? change : { ...change, later });
  }

  cancelAdd(node: string): void {
    const [first] = this.#queue;
    this.#queue = this.#queue.filter(({ changes }) => !changes.add?.includes(node));
    if (this.#queue[0] !== first) this.#next();
    else this.#report(this.#lastReport);
  }

  #next(): void {
    this.#attempt.unsubscribe();
    const [request] = this.#queue;
    if (request !== undefined) this.#submit(request);
  }

  #submit(request: ChangeRequest): void {
    this.#attempt.unsubscribe();
    const attempt = new Subscription();
    this.#attempt = attempt;
    const schedule = (work: () => void, ms: number): void => {
      this.world.scheduler.schedule(() => !attempt.closed && work(), ms);
    };
    const retry = (): void => schedule(() => this.#submit(request), RETRY_DELAY_MS);
    const node = this.#pickMember(request.changes)?.node;
    if (node === undefined) {
      this.#announced = undefined;
      this.#report({ what: request.what, waitsFor: 'no member is running' });
      return retry();
    }
    let answers = 0;
    if (this.#announced !== request) this.#report({ what: request.what });
    this.#announced = request;
    attempt.add(this.world.host(node.id).ended$.subscribe(retry));
    const subscription = node.members.change$(request.changes, { deadline: ATTEMPT_TIMEOUT_MS }).subscribe({
      next: ({ waitsFor }) => {
        if (waitsFor === undefined) return;
        const answer = ++answers;
        schedule(() => answer === answers && this.#report({ what: request.what, waitsFor }), answer === 1 ? FIRST_REPORT_DELAY_MS : 0);
      },
      complete: () => this.#finish(request, undefined),
      error: (error: Error) => {
        if (error instanceof RefusedError && FINAL_ERROR_CODES.includes(error.code)) return this.#finish(request, error.message);
        if (answers === 0) this.#report({ what: request.what, waitsFor: 'no leader has answered' });
        retry();
      },
    });
    attempt.add(subscription);
  }

  /**
   * Removes the current membership change from the queue, reports its outcome, and starts the next one. `refusal` is the reason if the
   * cluster refused the change.
   */
  #finish(request: ChangeRequest, refusal: string | undefined): void {
    this.#queue = this.#queue.slice(1);
    this.#report(refusal === undefined ? undefined : { what: request.what, waitsFor: refusal });
    if (refusal === undefined) request.done?.();
    this.#next();
  }

  /** Picks a running member to send the request to, preferably one that the change does not remove or replace. */
  #pickMember({ remove = [], replace = [] }: MemberChanges): Host | undefined {
    const available = this.members()
      .map((id) => this.world.host(id))
      .filter(({ running, paused }) => running && !paused);
    return available.find(({ id }) => !remove.includes(id) && !replace.includes(id)) ?? available[0];
  }
}
