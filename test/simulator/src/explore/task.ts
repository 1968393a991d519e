import type { Step } from './step.js';

/** The work of one explorer process. */
export interface Task {
  readonly protocol: string;
  readonly sizes: readonly number[];
  readonly seed: number;
  /** The length of the search, in ms of real time. */
  readonly lasts: number;
  /** The name of the planted bug, if any. */
  readonly planted?: string;
  /** The directory in which a finding is saved. */
  readonly out: string;
}

/** A reproducible walk. */
export interface Schedule {
  readonly protocol: string;
  readonly nodes: number;
  readonly seed: number;
  readonly steps: readonly Step[];
}

/** A violation: the name of the invariant, and a description. */
export interface Violation {
  readonly rule: string;
  readonly what: string;
}

export interface Finding extends Violation {
  readonly schedule: Schedule;
  /** The number of steps before shrinking. */
  readonly before: number;
  /** The time until the violation was found, in ms of real time. */
  readonly took: number;
  /** True if shrinking ran out of time. */
  readonly mayBeLonger: boolean;
  /** A description of the saved files, or the reason why saving failed. */
  readonly saved?: string;
}

/** The progress of one process. */
export interface Progress {
  readonly walks: number;
  readonly states: number;
  /** The number of walks whose linearizability search exceeded its budget. */
  readonly undecided: number;
}

/** A line of output from an explorer process: the start of a walk, a drawn step, the progress, a violation, or the shrunk finding. */
export type WorkerMessage =
  | { readonly begins: Schedule }
  | { readonly step: Step }
  | { readonly progress: Progress }
  | { readonly violation: Violation }
  | { readonly found: Finding };
