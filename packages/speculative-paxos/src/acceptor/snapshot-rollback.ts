import type { FrozenLog, LogExecutor } from '@synod/core/consensus';
import type { Hash, HashChainedLog } from './hash-chained-log.js';
import { type RollbackStrategy, rollbackError } from './rollback-strategy.js';

/** Number of commands between two snapshots of the state. */
const SNAPSHOT_INTERVAL_COMMANDS = 64;

/** Rollback by snapshot, for state machines without `undo`: restores an earlier copy of the state, and replays the log from there. */
export class SnapshotRollback implements RollbackStrategy {
  /** Snapshots of earlier states to roll back to, oldest first. The oldest includes only chosen commands. */
  #snapshots: FrozenLog[] = [];

  constructor(private readonly executor: LogExecutor) {}

  get first(): number {
    return this.#snapshots[0]?.length ?? this.executor.length;
  }

  executeNext(history: HashChainedLog): void {
    const { executor } = this;
    const last = this.#snapshots.at(-1);
    if (last === undefined || executor.length - last.length >= SNAPSHOT_INTERVAL_COMMANDS)
      this.#snapshots.push(executor.freeze(history.hashAt(executor.length) as Hash));
    executor.run(history.at(executor.length));
  }

  rollBack(length: number, history: HashChainedLog): void {
    const { executor } = this;
    while ((this.#snapshots.at(-1)?.length ?? 0) > length) executor.release(this.#snapshots.pop() as FrozenLog);
    const snapshot = this.#snapshots.pop();
    if (snapshot === undefined) throw rollbackError(length);
    executor.restore(snapshot.pieces);
    this.#snapshots.push(executor.freeze(snapshot.hash));
    while (executor.length < length) executor.run(history.at(executor.length));
  }

  markChosen(length: number): void {
    while ((this.#snapshots[1]?.length ?? Number.POSITIVE_INFINITY) <= length) this.executor.release(this.#snapshots.shift() as FrozenLog);
  }

  freeze(_chosen: number, history: HashChainedLog): FrozenLog {
    const { executor } = this;
    const snapshot = this.#snapshots.shift() as FrozenLog;
    const { length } = executor;
    executor.restore(snapshot.pieces);
    this.clear();
    // Take two snapshots of the restored state: one to return to the caller, and one to keep for later rollbacks.
    const frozen = executor.freeze(snapshot.hash);
    this.#snapshots = [executor.freeze(snapshot.hash)];
    while (executor.length < length) executor.run(history.at(executor.length));
    return frozen;
  }

  clear(): void {
    for (const snapshot of this.#snapshots) this.executor.release(snapshot);
    this.#snapshots = [];
  }
}
