import { setTimeout as sleep } from 'node:timers/promises';
import { from, type Subscription } from 'rxjs';
import type { RunningMethod } from '../context/environment.js';
import { classNameOf } from '../encoding/actor-id.js';

/** The allowance of a method that has outlasted one before, so that a test of many attempts stays fast. */
export const REDUCED_ALLOWANCE_MS = 50;

const nameOf = ({ invocation }: RunningMethod): string => `${classNameOf(invocation.actor)}.${invocation.method}`;

/**
 * Gives running methods a limited amount of real time for their I/O, during which virtual time is paused. It uses timers instead of reading
 * the clock, because they follow the method's shorter timers even if the process is paused.
 */
export class RealTimeAllowance {
  readonly #checks = new WeakMap<RunningMethod, () => boolean>();
  /** The number of allowances that each method has outlasted. Concurrent ones count once. */
  readonly #overruns = new Map<string, number>();

  /** After `maxOverruns`, a method gets no more time. */
  constructor(private readonly maxOverruns: number) {}

  /** Returns true until the turn has used its allowance, which begins with the first call. */
  covers(turn: RunningMethod, maxMs: number): boolean {
    const check = this.#checks.get(turn);
    if (check !== undefined) return check();
    const { ms, countOverrun } = this.#grant(turn, maxMs);
    let isCovered = true;
    void sleep(ms, undefined, { ref: false }).then(() => (isCovered = false));
    this.#checks.set(turn, () => {
      if (!isCovered) countOverrun();
      return isCovered;
    });
    return true;
  }

  /** Calls `onOverrun` once the turn has used its allowance. Unsubscribe when its method ends. */
  limit(turn: RunningMethod, maxMs: number, onOverrun: () => void): Subscription {
    const [{ ms, countOverrun }, abort] = [this.#grant(turn, maxMs), new AbortController()];
    const waiting = from(sleep(ms, undefined, { signal: abort.signal })).subscribe(() => {
      countOverrun();
      onOverrun();
    });
    waiting.add(() => abort.abort());
    return waiting;
  }

  #grant(turn: RunningMethod, maxMs: number): { readonly ms: number; countOverrun(): void } {
    const name = nameOf(turn);
    const overruns = this.#overruns.get(name) ?? 0;
    return {
      ms: overruns === 0 ? maxMs : Math.min(maxMs, overruns < this.maxOverruns ? REDUCED_ALLOWANCE_MS : 0),
      countOverrun: () => void this.#overruns.set(name, Math.max(this.#overruns.get(name) ?? 0, overruns + 1)),
    };
  }
}
