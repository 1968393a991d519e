import { readFileSync, writeFileSync } from 'node:fs';
import { MUTANTS } from '../mutants/index.js';
import { SCHEDULES } from '../mutants/schedules.js';
import type { Scenario } from './trial.js';

/** A scenario that violates `invariant` with the mutant, and passes without it. */
export interface Catch {
  readonly mutant: string;
  readonly invariant: string;
  readonly scenario: Scenario;
}

const FILE = new URL('../../mutant-records.jsonl', import.meta.url);

export const REFRESH_COMMAND = 'npm run simulate -- --mutant all --record';

const readFile = (): readonly Catch[] =>
  readFileSync(FILE, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Catch);

/** Returns the known catch of each mutant, by name. A recorded catch takes precedence over a scripted schedule. */
export const readRecords = (): ReadonlyMap<string, Catch> => new Map([...SCHEDULES, ...readFile()].map((one) => [one.mutant, one]));

/** Adds or replaces the record of one mutant, and drops the records of mutants that no longer exist. */
export const writeRecord = (found: Catch): void => {
  const records = new Map([...readFile(), found].map((one) => [one.mutant, one]));
  const lines = MUTANTS.filter(({ name }) => records.has(name)).map(({ name }) => `${JSON.stringify(records.get(name))}\n`);
  writeFileSync(FILE, lines.join(''));
};
