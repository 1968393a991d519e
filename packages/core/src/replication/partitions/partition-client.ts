import { filter, map, type Observable } from 'rxjs';
import type { Change, ChangedState, Changes, ChangesOptions } from '../change-feed-types.js';
import type { LogClient, MemberChanges, QueryOptions, SubmitOptions } from '../client-types-and-errors.js';
import { closableIterator } from '../closable-iterator.js';
import { WATCH, type Watchable, watchThrough$ } from '../watchable.js';
import type { PartitionCall } from './codecs.js';

export type SharedLogClient = LogClient<PartitionCall, unknown, PartitionCall>;

type LogChange = Change<PartitionCall> | ChangedState<PartitionCall>;

/** The client of one partition of a shared log. Positions, membership changes and upgrades are those of the whole log. */
export class PartitionClient implements LogClient, Watchable {
  constructor(
    private readonly log: SharedLogClient,
    private readonly partition: number,
  ) {}

  get position(): number {
    return this.log.position;
  }

  submit(call: unknown, options?: SubmitOptions): Promise<unknown> {
    return this.log.submit({ partition: this.partition, call }, options);
  }

  query(call: unknown, options?: QueryOptions): Promise<unknown> {
    return this.log.query({ partition: this.partition, call }, options);
  }

  submit$(call: unknown, options?: SubmitOptions): Observable<unknown> {
    return this.log.submit$({ partition: this.partition, call }, options);
  }

  query$(call: unknown, options?: QueryOptions): Observable<unknown> {
    return this.log.query$({ partition: this.partition, call }, options);
  }

  [WATCH](call: unknown, options?: unknown): Observable<unknown> {
    return watchThrough$(this.log, { partition: this.partition, call }, options);
  }

  changeMembers(changes: MemberChanges, options?: SubmitOptions): Promise<void> {
    return this.log.changeMembers(changes, options);
  }

  changeMembers$(changes: MemberChanges, options?: SubmitOptions): Observable<string> {
    return this.log.changeMembers$(changes, options);
  }

  upgrade(options?: SubmitOptions): Promise<number> {
    return this.log.upgrade(options);
  }

  changes(options?: ChangesOptions): Changes {
    const feed = this.log.changes(options);
    const nextOwn: Changes['next'] = async () => {
      for (;;) {
        const next = await feed.next();
        if (next.done) return next;
        if (this.#isOwn(next.value)) return { done: false, value: this.#unwrapped(next.value) };
      }
    };
    let previous: Promise<unknown> = Promise.resolve();
    return closableIterator<Change | ChangedState>({
      // Queue concurrent calls of `next`, so that the change feed's items are delivered in log order.
      next: () => {
        const next = previous.then(nextOwn);
        previous = next.catch(() => {});
        return next;
      },
      return: async () => {
        await feed.return();
        return { done: true, value: undefined };
      },
    });
  }

  changes$(options?: ChangesOptions): Observable<Change | ChangedState> {
    return this.log.changes$(options).pipe(
      filter((change) => this.#isOwn(change)),
      map((change) => this.#unwrapped(change)),
    );
  }

  #isOwn(change: LogChange): boolean {
    return change.state !== undefined || change.command.partition === this.partition;
  }

  #unwrapped(change: LogChange): Change | ChangedState {
    if (change.state === undefined) return { ...change, command: change.command.call };
    return { ...change, state: { query: (call) => change.state.query({ partition: this.partition, call }) } };
  }
}
