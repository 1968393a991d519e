import type { StateMachine } from './state-machine.js';

/** One version of a state machine: its rules, and its migration from the previous version's state. */
export interface Version {
  readonly version: number;
  /** Creates a fresh machine, or one with the state migrated from `before`, the previous version's machine. Does not modify `before`. */
  create(before?: StateMachine): StateMachine;
  /** Like `create`, but an on-disk machine gets this version's persistent directory instead of a temporary one. */
  open?(before?: StateMachine): StateMachine;
  /** Deletes the directory in which this version of an on-disk state machine keeps its state. */
  remove?(): void;
  /** Closes a machine of any version that is no longer used. */
  release?(machine: StateMachine): void;
  /** True if the log switches to this version only at an operator's request (`upgrade`). */
  readonly waits?: boolean;
  /** Returns true if the previous version does not support the command. */
  isNew?(command: unknown): boolean;
}
