import type { Subscription } from 'rxjs';
import { abortGraceMs } from '../context/lease.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import type { Turn } from '../turns/turn.js';

/** Gives the method of an abandoned turn a moment to release its outside resources, before the next turn may acquire them. */
export class CleanupWait {
  #timeout: Subscription | undefined;

  /** `onEnd` is called once the method has ended or its time is up, unless it had ended before. */
  constructor({ testBed, scheduler, options }: RuntimeContext, turn: Turn, onEnd: () => void) {
    const end = (): void => {
      if (this.#timeout === undefined) return;
      this.#timeout.unsubscribe();
      this.#timeout = undefined;
      onEnd();
    };
    const graceMs = abortGraceMs(options.leaseTimeout);
    if (turn.awaitMethodEnd(end)) this.#timeout = testBed?.limitCleanup(turn, graceMs, end) ?? scheduler.schedule(end, graceMs);
  }

  get isPending(): boolean {
    return this.#timeout !== undefined;
  }
}
