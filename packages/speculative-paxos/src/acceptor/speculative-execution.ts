import type { StateMachine, StateMachineCodecs } from '@synod/core';
import { type CallOutcome, type DigestListener, type FrozenLog, LogExecutor } from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { Hash, HashChainedLog } from './hash-chained-log.js';
import type { RollbackStrategy } from './rollback-strategy.js';
import { SnapshotRollback } from './snapshot-rollback.js';
import { UndoRollback } from './undo-rollback.js';

/** Speculative execution: executes a log before it is chosen, and rolls back the commands that turn out to differ. */
export class SpeculativeExecution {
  readonly #executor: LogExecutor;
  readonly #rollback: RollbackStrategy;

  constructor(machine: StateMachine, codecs: StateMachineCodecs, resultBytes: number, onDigest: DigestListener) {
    this.#executor = new LogExecutor(machine, codecs, resultBytes, onDigest);
    this.#rollback = machine.undo === undefined ? new SnapshotRollback(this.#executor) : new UndoRollback(this.#executor);
  }

  /** The min log length to which the state can be rolled back. */
  get first(): number {
    return this.#rollback.first;
  }

  get isUpgraded(): boolean {
    return this.#executor.isUpgraded;
  }

  outcomesOf(command: Pick<Command, 'incarnation' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#executor.sessions.outcomesOf(command);
  }

  /** Returns the outcomes to send to the proposer of an executed command, or undefined if the proposer is not waiting for them. */
  outcomesToSend(command: Command): readonly CallOutcome[] | undefined {
    return command.type === 'upgrade' ? undefined : this.#executor.sessions.answerTo(command);
  }

  /** True if the command is a late duplicate that no proposer waits for. */
  isStale(command: Command): boolean {
    return command.type === 'upgrade' ? this.isUpgraded : this.#executor.sessions.isStale(command);
  }

  /** Executes all remaining commands of the log. Throws `ExecutionError`. */
  executeRemaining(history: HashChainedLog): void {
    while (this.#executor.length < history.length) this.#rollback.executeNext(history);
  }

  /** Rolls back all commands from slot `length` on, which have been removed from the log. */
  rollBack(length: number, history: HashChainedLog): void {
    if (length < this.#executor.length) this.#rollback.rollBack(length, history);
  }

  /** Records that the first `length` commands are chosen, and will never be rolled back. */
  markChosen(length: number): void {
    this.#rollback.markChosen(length);
  }

  /** Returns a snapshot of a chosen prefix of the log, for other acceptors. `chosen` is the number of chosen commands. */
  freezeChosen(chosen: number, history: HashChainedLog): FrozenLog {
    const { length } = this.#executor;
    return length <= chosen ? this.freeze(history.hashAt(length) as Hash) : this.#rollback.freeze(chosen, history);
  }

  /** Returns a snapshot of the current state, which later commands do not change. `hash` is the hash of the log executed so far. */
  freeze(hash: Hash): FrozenLog {
    return this.#executor.freeze(hash);
  }

  /** Replaces the state with a snapshot, before which no rollback is possible. Throws `MalformedError`. */
  restore(frozen: Iterable<Uint8Array>): { readonly length: number; readonly hash: Hash } {
    this.#rollback.clear();
    return this.#executor.restore(frozen);
  }
}
