import type { Crash } from '../consensus/simulation-observer-types.js';
import type { StateMachine } from '../replication/state-machine.js';

/** The location where one node's state machine keeps its state during a test, such as a directory. It outlives simulated crashes. */
export interface StateMachinePlace<Command = never, Result = unknown, Query = never, Answer = unknown> {
  /** Creates a state machine, as a starting node would. Only one machine is open at a time. */
  open(): StateMachine<Command, Result, Query, Answer>;
  /** Simulates a crash of the machine's process. A kill preserves all writes to disk; a power cut may lose writes that are not durable. */
  crash(how: Crash): void;
  /** Deletes the data at the end of a test. */
  remove(): void;
}

/** Describes the state machine that `stateMachineSuite` tests. */
export interface StateMachineUnderTest<Command, Result, Query, Answer> {
  readonly name: string;
  /** Creates an empty location for the state of one node. */
  create(): StateMachinePlace<Command, Result, Query, Answer>;
  /**
   * Applies your wrapper to the machine, such as one for metrics. The suite tests the machine through the wrapper, and checks that the
   * wrapper hides no optional member.
   */
  wrap?(machine: StateMachine<Command, Result, Query, Answer>): StateMachine<Command, Result, Query, Answer>;
  /** About twenty commands that exercise every feature of the machine, in a meaningful order. The suite applies them repeatedly. */
  readonly commands: readonly Command[];
  /** Queries whose answers together cover the whole state. */
  readonly queries: readonly Query[];
}
