import type { StateMachine, StateMachineCodecs } from '@synod/core';
import { type CallOutcome, type DigestListener, type FrozenLog, LogExecutor } from '@synod/core/consensus';
import type { Command } from '../command.js';
import { Copies } from './copies.js';
import type { Hash, History } from './history.js';
import { Undoing } from './undoing.js';
import type { WayBack } from './way-back.js';

/** Executes a log before it is chosen, and takes back what turns out to be otherwise. */
export class Execution {
  readonly #executor: LogExecutor;
  readonly #way: WayBack;

  constructor(machine: StateMachine, codecs: StateMachineCodecs, resultBytes: number, onDigest: DigestListener) {
    this.#executor = new LogExecutor(machine, codecs, resultBytes, onDigest);
    this.#way = machine.undo === undefined ? new Copies(this.#executor) : new Undoing(this.#executor);
  }

  /** The least length to which it can go back. */
  get first(): number {
    return this.#way.first;
  }

  get isUpgraded(): boolean {
    return this.#executor.isUpgraded;
  }

  outcomesOf(command: Pick<Command, 'life' | 'number'>): readonly CallOutcome[] | undefined {
    return this.#executor.sessions.outcomesOf(command);
  }

  /** What its proposer is told, once it is executed; undefined if that does not ask any more. */
  answerTo(command: Command): readonly CallOutcome[] | undefined {
    return command.type === 'upgrade' ? undefined : this.#executor.sessions.answerTo(command);
  }

  /** Whether it is a late copy that nobody waits for. */
  isStale(command: Command): boolean {
    return command.type === 'upgrade' ? this.isUpgraded : this.#executor.sessions.isStale(command);
  }

  /** Executes all of the log that is not yet. Throws `ExecutionError`. */
  goOn(history: History): void {
    while (this.#executor.length < history.length) this.#way.step(history);
  }

  /** Takes back what the log no longer begins with: all from `length` on. */
  back(length: number, history: History): void {
    if (length < this.#executor.length) this.#way.back(length, history);
  }

  /** The first `length` commands are chosen: nobody goes back behind them. */
  chosen(length: number): void {
    this.#way.chosen(length);
  }

  /** A state for others: of a beginning of the log that is chosen, as the first `chosen` commands are. */
  freezeChosen(chosen: number, history: History): FrozenLog {
    const { length } = this.#executor;
    return length <= chosen ? this.freeze(history.hashAt(length) as Hash) : this.#way.freeze(chosen, history);
  }

  /** The present state, as a view that later commands do not change. `hash`: of its log. */
  freeze(hash: Hash): FrozenLog {
    return this.#executor.freeze(hash);
  }

  /** Replaces the state by a frozen one, from which there is no way back. Throws `MalformedError`. */
  restore(frozen: Iterable<Uint8Array>): { readonly length: number; readonly hash: Hash } {
    this.#way.forget();
    return this.#executor.restore(frozen);
  }
}
