import type { CommandContext } from './command-context.js';
import type { StateMachine } from './state-machine.js';

/** The input of one migration. */
export interface Migration {
  /** The previous version's machine, which is not modified. */
  readonly before: StateMachine;
  readonly context: CommandContext;
}

/** One version of a state machine: its rules, and its migration from the previous version's state. */
export interface Version {
  readonly version: number;
  /**
   * Creates a machine with the state migrated from the previous version's. Without `migration`, the first version has its initial
   * state, and a later one is fit only for `restore`.
   */
  create(migration?: Migration): StateMachine;
  /** Like `create`, but an on-disk machine gets this version's persistent directory instead of a temporary one. */
  open?(migration?: Migration): StateMachine;
  /** Deletes the directory in which this version of an on-disk state machine keeps its state. */
  remove?(): void;
  /** Closes a machine of any version that is no longer used. */
  release?(machine: StateMachine): void;
  /** Logs a warning for the operator. */
  warn?(message: string): void;
  /** True if the log switches to this version only at an operator's request (`upgrade`). */
  readonly waits?: boolean;
  /** Returns true if the previous version does not support the command. */
  isNew?(command: unknown): boolean;
  /** Returns true if the previous version cannot answer the query. */
  isNewQuery?(query: unknown): boolean;
}
