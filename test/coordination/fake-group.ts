import type { Held, QueueCommand, QueueResult } from '@synod/coordination';
import type { LogClient, StateMachine } from '@synod/core';
import { distinctUntilChanged, map, mergeMap, type Observable, Subject, startWith } from 'rxjs';
import { WATCH } from '../../packages/core/src/replication/watchable.js';
import { sleep } from './fake-timers.js';

type Table = StateMachine<QueueCommand, QueueResult, string, Held | null>;

/** Message delays in ms. */
export interface Delays {
  /** From the client to the log. */
  readonly there?: number;
  /** From the log back to the client. */
  readonly back?: number;
  /** From the log to a watch. */
  readonly watch?: number;
}

/** A fake group with a lock table, as its clients see it. It runs on fake timers. */
export class FakeGroup {
  readonly submitted: QueueCommand[] = [];
  readonly #executed$ = new Subject<void>();
  #tickTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(public table: Table) {}

  client({ there = 1, back = 1, watch = 1 }: Delays = {}): LogClient<QueueCommand, QueueResult, string, Held | null> {
    const client: Partial<LogClient<QueueCommand, QueueResult, string, Held | null>> = {
      submit: async (command) => {
        await sleep(there);
        const result = this.#execute(command);
        await sleep(back);
        return result;
      },
      query: async (lock) => {
        this.#tick();
        return this.table.query(lock);
      },
    };
    return {
      ...(client as LogClient<QueueCommand, QueueResult, string, Held | null>),
      ...{ [WATCH]: (lock: string) => this.#watch$(lock, watch) },
    };
  }

  /** Returns the current holder of a lock. */
  holder(lock: string): string | undefined {
    this.#tick();
    return this.table.query(lock)?.holder;
  }

  #execute(command: QueueCommand): QueueResult {
    this.#tick();
    this.submitted.push(command);
    const result = this.table.apply(command, { index: this.submitted.length, time: Date.now() });
    this.#notifyWatches();
    return result;
  }

  /** Like a real watch, a fake one also reports the tick at the end of a lease. All watches share its timer. */
  #notifyWatches(): void {
    this.#executed$.next();
    this.#scheduleTick();
  }

  #scheduleTick(): void {
    clearTimeout(this.#tickTimer);
    const deadline = this.table.deadline?.();
    if (deadline === undefined) return;
    this.#tickTimer = setTimeout(() => this.isWatched && this.#notifyWatches(), deadline - Date.now());
  }

  /** Simulates the tick that the log appends when a lease ends. */
  #tick(): void {
    const deadline = this.table.deadline?.();
    if (deadline !== undefined && deadline <= Date.now()) this.table.advance?.(Date.now());
  }

  #watch$(lock: string, delayMs: number): Observable<Held | null> {
    this.#scheduleTick();
    return this.#executed$.pipe(
      startWith(undefined),
      map(() => {
        this.#tick();
        return this.table.query(lock);
      }),
      distinctUntilChanged((a, b) => JSON.stringify(a) === JSON.stringify(b)),
      mergeMap((held) => sleep(delayMs).then(() => held)),
    );
  }

  get isWatched(): boolean {
    return this.#executed$.observed;
  }
}
