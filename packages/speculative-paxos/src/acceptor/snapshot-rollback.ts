import type { FrozenLog, LogExecutor } from '@synod/core/consensus';
import type { Hash, History } from './history.js';
import { type RollbackStrategy, rollbackError } from './rollback-strategy.js';

/** Number of commands between two snapshots of the state. */
const SNAPSHOT_INTERVAL_COMMANDS = 64;

/** Rollback by snapshot, for state machines without `undo`: restores an earlier copy of the state, and replays the log from there. */
export class SnapshotRollback implements RollbackStrategy {
  /** Snapshots of earlier states, oldest first. The log of the first one is chosen. */
  #copies: FrozenLog[] = [];

  constructor(private readonly executor: LogExecutor) {}

  get first(): number {
    return this.#copies[0]?.length ?? this.executor.length;
  }

  step(history: History): void {
    const { executor } = this;
    const last = this.#copies.at(-1);
    if (last === undefined || executor.length - last.length >= SNAPSHOT_INTERVAL_COMMANDS)
      this.#copies.push(executor.freeze(history.hashAt(executor.length) as Hash));
    executor.run(history.at(executor.length));
  }

  back(length: number, history: History): void {
    const { executor } = this;
    while ((this.#copies.at(-1)?.length ?? 0) > length) executor.release(this.#copies.pop() as FrozenLog);
    const copy = this.#copies.pop();
    if (copy === undefined) throw rollbackError(length);
    executor.restore(copy.pieces);
    this.#copies.push(executor.freeze(copy.hash));
    while (executor.length < length) executor.run(history.at(executor.length));
  }

  chosen(length: number): void {
    while ((this.#copies[1]?.length ?? Number.POSITIVE_INFINITY) <= length) this.executor.release(this.#copies.shift() as FrozenLog);
  }

  freeze(_chosen: number, history: History): FrozenLog {
    const { executor } = this;
    const copy = this.#copies.shift() as FrozenLog;
    const { length } = executor;
    executor.restore(copy.pieces);
    this.forget();
    // Take two snapshots: one to return, and one to keep for rollback.
    const frozen = executor.freeze(copy.hash);
    this.#copies = [executor.freeze(copy.hash)];
    while (executor.length < length) executor.run(history.at(executor.length));
    return frozen;
  }

  forget(): void {
    for (const copy of this.#copies) this.executor.release(copy);
    this.#copies = [];
  }
}
