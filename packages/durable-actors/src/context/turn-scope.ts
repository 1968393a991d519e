import { AsyncLocalStorage } from 'node:async_hooks';
import { RefusedError } from '@synod/core';
import { markPermanent } from '../encoding/permanent-error.js';
import type { TurnSpan } from './call-tracer.js';

const CALL_IN_TURN =
  'a call from inside a turn would take effect even if the turn failed. Change another actor with this.send(…), or read it with this.stateOf(…)';
const CALL_IN_TASK =
  'a call from inside a task would take effect even if the task was cancelled. Use ctx.call for a method of its own actor, which may send to others, or read an actor with this.stateOf(…)';

const storage = new AsyncLocalStorage<TurnScope | undefined>();
let runningScope: TurnScope | undefined;
/** The number of open scopes that follow their method across `await`. */
let trackingScopes = 0;

/** Marks the code that runs on behalf of a method, so that the client can refuse calls that would escape its turn. */
export class TurnScope {
  #isOpen = true;

  /** Following a method across `await` slows down all promises of the process, so synchronous methods do without it. */
  constructor(
    private readonly tracksAwaits: boolean,
    private readonly isTask: boolean,
    private readonly span?: TurnSpan,
  ) {
    if (tracksAwaits) trackingScopes++;
  }

  /** Throws `RefusedError` (`CALL_IN_TURN`) if a method is the caller. */
  static assertOutside(): void {
    const scope = runningScope ?? storage.getStore();
    if (scope === undefined || !scope.#isOpen) return;
    throw markPermanent(new RefusedError('CALL_IN_TURN', scope.isTask ? CALL_IN_TASK : CALL_IN_TURN));
  }

  /** Runs work that a method has requested from the node, so that the node's own timers and callbacks do not inherit the scope. */
  static runOutside<Result>(work: () => Result): Result {
    return storage.getStore() === undefined ? work() : storage.run(undefined, work);
  }

  run<Result>(method: () => Result): Result {
    const work = this.span === undefined ? method : this.span.bind(method);
    const outer = runningScope;
    runningScope = this;
    try {
      return this.tracksAwaits ? storage.run(this, work) : work();
    } finally {
      runningScope = outer;
    }
  }

  /** Called when the method has really ended, which may be long after its turn was abandoned. */
  close(wasAsync: boolean): void {
    this.#isOpen = false;
    if (this.tracksAwaits && --trackingScopes === 0 && !wasAsync) storage.disable();
  }
}
