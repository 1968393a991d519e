import type { FrozenLog, LogExecutor } from '@synod/core/consensus';
import type { Hash, HashChainedLog } from './hash-chained-log.js';
import { type RollbackStrategy, rollbackError } from './rollback-strategy.js';

/** Rollback by undo log, for state machines with `undo`: reverts commands one by one, the last one first. */
export class UndoRollback implements RollbackStrategy {
  /** The undo function of each command that may still be rolled back, in log order. */
  #undos: (() => void)[] = [];

  constructor(private readonly executor: LogExecutor) {}

  get first(): number {
    return this.executor.length - this.#undos.length;
  }

  executeNext(history: HashChainedLog): void {
    this.#undos.push(this.executor.runSpeculatively(history.at(this.executor.length)));
  }

  rollBack(length: number): void {
    while (this.executor.length > length) {
      try {
        (this.#undos.pop() as () => void)();
      } catch (cause) {
        throw rollbackError(length, cause);
      }
    }
    this.executor.sessions.order();
  }

  markChosen(length: number): void {
    this.#undos.splice(0, length - this.first);
  }

  freeze(chosen: number, history: HashChainedLog): FrozenLog {
    const { length } = this.executor;
    this.rollBack(chosen);
    const frozen = this.executor.freeze(history.hashAt(chosen) as Hash);
    while (this.executor.length < length) this.executeNext(history);
    return frozen;
  }

  clear(): void {
    this.#undos = [];
  }
}
