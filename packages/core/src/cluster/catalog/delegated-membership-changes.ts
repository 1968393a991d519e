import {
  defer,
  distinctUntilChanged,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  type SchedulerLike,
  Subscription,
  takeWhile,
  tap,
  throwError,
  timeout,
  timer,
} from 'rxjs';
import { sharedNameOf } from '../../actor/address.js';
import { RefusedError } from '../../errors.js';
import type { ChangeGroupMembersRequest, DelegatedMemberChangeStatus, SerializedMemberChanges } from '../messages/catalog.js';
import type { CatalogChannel } from './catalog-channel.js';

const POLL_INTERVAL_MS = 100;
/**
 * Time in ms without a message after which a delegated membership change is abandoned, by the node that requested it or by the node that
 * runs it.
 */
const SILENCE_TIMEOUT_MS = 5000;
/**
 * Time in ms for which a node keeps the result of a membership change that it ran for another node, so that a late repeat of the request
 * does not start it again.
 */
const RESULT_TTL_MS = 60_000;

/** The node to which a change was delegated cannot run it. Another node may be able to. */
export class DelegateFailedError extends Error {}

/** Runs a membership change in a group of this node. Emits the reason whenever the change has to wait. */
export type ChangeLocally = (group: string, changes: SerializedMemberChanges, timeoutMs: number) => Observable<string>;

interface Run {
  readonly node: string;
  readonly group: string;
  readonly subscription: Subscription;
  state: DelegatedMemberChangeStatus;
  polledAt: number;
}

/**
 * Runs membership changes across nodes: asks another node to change a group that this node does not run, and serves the same requests from
 * other nodes.
 */
export class DelegatedMembershipChanges {
  readonly #runs = new Map<string, Run>();

  constructor(
    private readonly channel: CatalogChannel,
    private readonly scheduler: SchedulerLike,
    private readonly changeLocally: ChangeLocally,
  ) {
    channel.received$('changeGroup').subscribe(({ node, message }) => {
      const key = `${sharedNameOf(node) ?? node}/${message.incarnation}/${message.id}`;
      const run = this.#runs.get(key) ?? this.#start(key, node, message);
      run.polledAt = scheduler.now();
      channel.respond(node, { kind: 'groupChange', incarnation: message.incarnation, id: message.id, ...run.state });
    });
  }

  /** Emits the reason whenever the change has to wait. Fails with the delegate's `RefusedError`, or with `DelegateFailedError`. */
  change$(delegate: string, group: string, changes: SerializedMemberChanges, timeoutMs: number): Observable<string> {
    const { channel, scheduler } = this;
    return defer(() => {
      const id = channel.nextId();
      const deadline = scheduler.now() + timeoutMs;
      const polls$ = timer(0, POLL_INTERVAL_MS, scheduler).pipe(
        tap(() => {
          if (scheduler.now() >= deadline) throw new DelegateFailedError();
          const remainingMs = Math.min(Math.ceil(deadline - scheduler.now()), Number.MAX_SAFE_INTEGER);
          channel.request(delegate, { kind: 'changeGroup', id, group, timeoutMs: remainingMs, ...changes });
        }),
        ignoreElements(),
      );
      return merge(channel.received$('groupChange').pipe(filter(({ message }) => message.id === id)), polls$).pipe(
        timeout({ each: SILENCE_TIMEOUT_MS, scheduler, with: () => throwError(() => new DelegateFailedError()) }),
        takeWhile(({ message }) => message.status !== 'done'),
        map(({ message: { status, code, reason } }) => {
          if (status === 'refused') throw new RefusedError(code, reason);
          if (status === 'failed') throw new DelegateFailedError();
          return reason;
        }),
        filter((reason) => reason !== ''),
        distinctUntilChanged(),
      );
    });
  }

  /** Cancels the changes that run for other nodes. Called when this node stops. */
  stop(): void {
    for (const { subscription } of this.#runs.values()) subscription.unsubscribe();
    this.#runs.clear();
  }

  #start(key: string, node: string, request: ChangeGroupMembersRequest): Run {
    const now = this.scheduler.now();
    for (const [otherKey, other] of this.#runs) {
      // Cancel the same node's earlier change of this group, so that it does not block a retry after a timeout.
      if (other.node === node && other.group === request.group)
        end(other, { status: 'refused', code: 'BUSY', reason: 'this node has started another membership change; wait until that is done' });
      if (other.subscription.closed && now - other.polledAt > RESULT_TTL_MS) this.#runs.delete(otherKey);
    }
    const run: Run = { node, group: request.group, subscription: new Subscription(), state: stateOf('waiting'), polledAt: now };
    this.#runs.set(key, run);
    run.subscription.add(
      timer(SILENCE_TIMEOUT_MS, SILENCE_TIMEOUT_MS, this.scheduler).subscribe(() => {
        if (this.scheduler.now() - run.polledAt >= SILENCE_TIMEOUT_MS) end(run, stateOf('failed'));
      }),
    );
    run.subscription.add(
      defer(() => this.changeLocally(request.group, request, request.timeoutMs)).subscribe({
        next: (reason) => {
          run.state = stateOf('waiting', reason);
        },
        complete: () => end(run, stateOf('done')),
        error: (error) =>
          end(run, error instanceof RefusedError ? { status: 'refused', code: error.code, reason: error.message } : stateOf('failed')),
      }),
    );
    return run;
  }
}

const stateOf = (status: DelegatedMemberChangeStatus['status'], reason = ''): DelegatedMemberChangeStatus => ({ status, code: '', reason });

const end = (run: Run, state: DelegatedMemberChangeStatus): void => {
  if (run.subscription.closed) return;
  run.state = state;
  run.subscription.unsubscribe();
};
