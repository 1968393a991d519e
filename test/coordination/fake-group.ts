import type { Held, QueueCommand, QueueResult } from '@synod/coordination';
import type { LogClient, StateMachine } from '@synod/core';
import { sleep } from './fake-timers.js';

type Table = StateMachine<QueueCommand, QueueResult, string, Held | null>;
type Changes = ReturnType<LogClient<QueueCommand, QueueResult, string, Held | null>['changes']>;
type Change = { readonly command: QueueCommand; readonly result: QueueResult; readonly time: number };

/** Message delays in ms. */
export interface Delays {
  /** From the client to the log. */
  readonly there?: number;
  /** From the log back to the client. */
  readonly back?: number;
  /** From the log to the change feed. */
  readonly changes?: number;
}

/** A fake group with a lock table, as its clients see it. It runs on fake timers. */
export class FakeGroup {
  readonly submitted: QueueCommand[] = [];
  readonly #followers = new Set<(change: Change) => void>();

  constructor(public table: Table) {}

  client({ there = 1, back = 1, changes = 1 }: Delays = {}): LogClient<QueueCommand, QueueResult, string, Held | null> {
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
      changes: () => this.#changes(changes),
    };
    return client as LogClient<QueueCommand, QueueResult, string, Held | null>;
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
    for (const follower of [...this.#followers]) follower({ command, result, time: Date.now() });
    return result;
  }

  /** Simulates the tick that the log appends when a lease ends. */
  #tick(): void {
    const deadline = this.table.deadline?.();
    if (deadline !== undefined && deadline <= Date.now()) this.table.advance?.(Date.now());
  }

  #changes(ms: number): Changes {
    const queue: Change[] = [];
    let wake = (): void => {};
    let isOver = false;
    const follower = (change: Change): void => {
      setTimeout(() => {
        queue.push(change);
        wake();
      }, ms);
    };
    this.#followers.add(follower);
    const changes = {
      next: async () => {
        while (queue.length === 0 && !isOver) await new Promise<void>((resolve) => (wake = resolve));
        return isOver ? { done: true, value: undefined } : { done: false, value: queue.shift() };
      },
      return: async () => {
        isOver = true;
        this.#followers.delete(follower);
        wake();
        return { done: true, value: undefined };
      },
      [Symbol.asyncIterator]: () => changes,
    };
    return changes as unknown as Changes;
  }

  /** The number of open change feeds. */
  get followers(): number {
    return this.#followers.size;
  }
}
