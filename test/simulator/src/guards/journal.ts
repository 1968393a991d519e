import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Mutant } from './find.js';

/** The job that `npm run guards` passes to Vitest. */
export interface Plan {
  readonly mutants: readonly PlannedMutant[];
  /** The test files, in the order in which they run. */
  readonly tests: readonly string[];
  /** Slower tests are not run against mutants. */
  readonly maxTestMs: number;
  /** Once tests have passed with a mutant for this long in total, only very fast tests are still run against it. */
  readonly maxMutantMs: number;
  readonly journal: string;
}

export interface PlannedMutant extends Mutant {
  readonly id: number;
  /** Relative to the repository's root. */
  readonly file: string;
}

export const readPlan = (): Plan => JSON.parse(readFileSync(process.env.SYNOD_MUTATION_PLAN as string, 'utf8')) as Plan;

export type JournalEntry =
  /** A test starts its run against the original code. */
  | { readonly started: string }
  /** A test fails against the original code, so it cannot kill mutants. */
  | { readonly failed: string }
  /** A test starts a run against a mutant. If no entry follows, the mutant crashed or hung the process. */
  | { readonly trying: number; readonly test: string }
  | { readonly survived: number; readonly ms: number }
  | { readonly killed: number; readonly by: string };

export const append = (journal: string, entry: JournalEntry): void => appendFileSync(journal, `${JSON.stringify(entry)}\n`);

/** The progress of a mutation run. It is kept on disk, so that a new process can resume the run. */
export class Journal {
  /** The test that killed each mutant. */
  readonly killed = new Map<number, string>();
  /** The number of tests that passed with each mutant. */
  readonly passes = new Map<number, number>();
  /** The total duration of these tests. */
  readonly spentMs = new Map<number, number>();
  /** Tests that fail against the original code. */
  readonly failing = new Set<string>();
  /** Tests that need not run again. */
  readonly done = new Set<string>();
  /** The mutants that the interrupted test has already been run against. */
  readonly tried = new Set<number>();
  readonly interrupted: string | undefined;
  readonly last: JournalEntry | undefined;

  constructor(path: string) {
    let current = '';
    for (const line of existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : []) {
      const entry = JSON.parse(line) as JournalEntry;
      if ('survived' in entry) {
        this.passes.set(entry.survived, (this.passes.get(entry.survived) ?? 0) + 1);
        this.spentMs.set(entry.survived, (this.spentMs.get(entry.survived) ?? 0) + entry.ms);
        this.tried.add(entry.survived);
      } else if ('killed' in entry) this.killed.set(entry.killed, entry.by);
      else if ('failed' in entry) this.failing.add(entry.failed);
      else if ('started' in entry) {
        if (entry.started !== current) this.tried.clear();
        current = entry.started;
        this.done.add(current);
      }
      this.last = entry;
    }
    // The last test may have mutants left, unless it ended the process without any mutant.
    if (this.last !== undefined && !('started' in this.last)) {
      this.interrupted = current;
      this.done.delete(current);
    }
  }
}
