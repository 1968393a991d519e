import type { Held, QueueCommand, QueueResult } from '@synod/coordination';
import type { LogClient, StateMachine } from '@synod/core';
import { onTestFinished, vi } from 'vitest';

type Table = StateMachine<QueueCommand, QueueResult, string, Held | null>;
type Changes = ReturnType<LogClient<QueueCommand, QueueResult, string, Held | null>['changes']>;
type Change = { readonly command: QueueCommand; readonly result: QueueResult; readonly time: number };

/** ms that messages take. */
export interface Ways {
  /** To the log. */
  readonly there?: number;
  /** Of an answer, back from it. */
  readonly back?: number;
  /** Of what others did. */
  readonly changes?: number;
}

/** Clocks that go on when the test says so, and which nothing else moves. */
export const fakeClocks = (): void => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
};

/** A group that keeps locks, as its clients see it, on fake clocks. */
export class FakeGroup {
  readonly submitted: QueueCommand[] = [];
  readonly #followers = new Set<(change: Change) => void>();

  constructor(public table: Table) {}

  client({ there = 1, back = 1, changes = 1 }: Ways = {}): LogClient<QueueCommand, QueueResult, string, Held | null> {
    const client: Partial<LogClient<QueueCommand, QueueResult, string, Held | null>> = {
      submit: async (command) => {
        await after(there);
        const result = this.#execute(command);
        await after(back);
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

  /** Who has the lock now. */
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

  /** The log has one whenever a lease ends. */
  #tick(): void {
    const deadline = this.table.deadline?.();
    if (deadline !== undefined && deadline <= Date.now()) this.table.advance?.(Date.now());
  }

  #changes(ms: number): Changes {
    const told: Change[] = [];
    let wake = (): void => {};
    let isOver = false;
    const follower = (change: Change): void => {
      setTimeout(() => {
        told.push(change);
        wake();
      }, ms);
    };
    this.#followers.add(follower);
    const changes = {
      next: async () => {
        while (told.length === 0 && !isOver) await new Promise<void>((resolve) => (wake = resolve));
        return isOver ? { done: true, value: undefined } : { done: false, value: told.shift() };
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

  /** Those who follow what it executes. */
  get followers(): number {
    return this.#followers.size;
  }
}

const after = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
