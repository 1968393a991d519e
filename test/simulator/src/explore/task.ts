import type { Step } from './step.js';

/** What one process looks through. */
export interface Task {
  readonly protocol: string;
  readonly sizes: readonly number[];
  readonly seed: number;
  /** ms of real time. */
  readonly lasts: number;
  /** The name of the bug that is planted, if any. */
  readonly planted?: string;
  /** Where what is found is saved. */
  readonly out: string;
}

/** A walk, to be repeated. */
export interface Schedule {
  readonly protocol: string;
  readonly nodes: number;
  readonly seed: number;
  readonly steps: readonly Step[];
}

/** Something is wrong: which rule was broken, and how in words. */
export interface Trouble {
  readonly rule: string;
  readonly what: string;
}

export interface Finding extends Trouble {
  readonly schedule: Schedule;
  /** How many steps it took before some were left out. */
  readonly before: number;
  /** ms of real time until it was found. */
  readonly took: number;
  /** There was no time to try whether each of the steps is needed. */
  readonly mayBeLonger: boolean;
  /** What was saved of it, or why nothing was. */
  readonly saved?: string;
}

/** What a process has done so far. */
export interface Progress {
  readonly walks: number;
  readonly states: number;
  /** Walks whose histories had too many orders to try them all. */
  readonly undecided: number;
}

/** What a process tells, a line each: that a walk begins, and each step that is drawn for it; how far it is; what is wrong, and that once more with the fewest steps. */
export type Told =
  | { readonly begins: Schedule }
  | { readonly step: Step }
  | { readonly progress: Progress }
  | { readonly trouble: Trouble }
  | { readonly found: Finding };
