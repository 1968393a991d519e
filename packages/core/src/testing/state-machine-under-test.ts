import type { Crash } from '../consensus/invariants/observer.js';
import type { StateMachine } from '../replication/state-machine.js';

/** Where the machine of one node keeps its state. */
export interface StateMachinePlace<Command = never, Result = unknown, Query = never, Answer = unknown> {
  /** A machine as a node makes it when it starts. One at a time. */
  open(): StateMachine<Command, Result, Query, Answer>;
  /** The process of the machine dies. What it wrote to disk stays if it was killed; a power cut may take what is not durable. */
  crash(how: Crash): void;
  /** Nothing is needed any more. */
  remove(): void;
}

/** A state machine for `stateMachineSuite`. */
export interface StateMachineUnderTest<Command, Result, Query, Answer> {
  readonly name: string;
  /** A place with nothing in it. */
  create(): StateMachinePlace<Command, Result, Query, Answer>;
  /** A wrapper that you put around the machine, such as one for metrics. The suite tests the machine through it, and checks that it hides no optional member. */
  wrap?(machine: StateMachine<Command, Result, Query, Answer>): StateMachine<Command, Result, Query, Answer>;
  /** Commands that do everything which the machine can, in an order that makes sense. About twenty; they are given to it again and again. */
  readonly commands: readonly Command[];
  /** Queries whose answers tell of the whole state. */
  readonly queries: readonly Query[];
}
