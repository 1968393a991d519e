import { availableParallelism } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { subjectOf } from '../campaign.js';
import { log } from '../log.js';
import { DIRECTED_TESTS } from '../mutants/directed-tests.js';
import { MUTANTS as ALL_MUTANTS } from '../mutants/index.js';
import type { SimulateOptions } from '../options.js';
import { type Catch, readRecords, writeRecord } from './records.js';
import { searchFor } from './search.js';
import { TrialRunner } from './trial-runner.js';

/** The mutants that an invariant must catch. */
const MUTANTS = ALL_MUTANTS.filter(({ name }) => !DIRECTED_TESTS.some(({ mutant }) => mutant === name));

/** The invariants that the simulator checks for every protocol. */
export const BUILT_IN = ['NoFailure', 'EventualProgress'];

/**
 * Implements `--mutant all`: prints the invariant that catches each mutant, and then the mutants that each invariant of the protocol
 * catches. Returns the exit code, which is 1 if a mutant survives, or if an invariant catches nothing and so proves nothing.
 */
export const runAllMutants = async (options: SimulateOptions): Promise<number> => {
  const runners = Array.from({ length: availableParallelism() }, () => new TrialRunner(MUTANTS));
  try {
    const caught = await catchAll(runners, options);
    const survivors = MUTANTS.map(({ name }) => name).filter((name) => !caught.has(name));
    const catches = await catchesOfInvariants(runners[0] as TrialRunner, caught, options.protocol);
    const idle = catches.filter(({ mutants }) => mutants.length === 0).map(({ invariant }) => invariant);
    if (options.json) console.log(JSON.stringify({ survivors, idle, mutants: [...caught.values()], catches }));
    else {
      const byInvariant = catches.map(({ invariant, mutants }) => `${invariant.padEnd(24)} ${mutants.join(', ') || 'CATCHES NONE'}`);
      console.log([...MUTANTS.map(({ name }) => describe(name, caught.get(name))), '', ...byInvariant].join('\n'));
    }
    return survivors.length === 0 && idle.length === 0 ? 0 : 1;
  } finally {
    for (const runner of runners) runner.close();
  }
};

const catchAll = async (runners: readonly TrialRunner[], { runs, seed, record }: SimulateOptions): Promise<ReadonlyMap<string, Catch>> => {
  const records = readRecords();
  const caught = new Map<string, Catch>();
  const queue = MUTANTS.values();
  const work = async (runner: TrialRunner): Promise<void> => {
    for (const mutant of queue) {
      const known = records.get(mutant.name);
      const found = await searchFor(runner, mutant, { known: known?.scenario, runs, firstSeed: seed });
      log(describe(mutant.name, found));
      if (found === undefined) continue;
      caught.set(mutant.name, found);
      if (record && !isDeepStrictEqual(found, known)) writeRecord(found);
    }
  };
  await Promise.all(runners.map(work));
  return caught;
};

/** A history stops at its first violation. If an invariant is never the first, the histories are repeated with only that invariant. */
const catchesOfInvariants = async (runner: TrialRunner, caught: ReadonlyMap<string, Catch>, protocol: string) => {
  const catches: { readonly invariant: string; readonly mutants: readonly string[] }[] = [];
  for (const invariant of [...subjectOf(protocol, 3).invariants.map(({ name }) => name), ...BUILT_IN]) {
    const mutants = [...caught.values()].filter((one) => one.invariant === invariant).map(({ mutant }) => mutant);
    for (const mutant of MUTANTS) {
      if (mutants.length > 0) break;
      const known = caught.get(mutant.name)?.scenario;
      if (known === undefined || !('profile' in known) || !known.protocol.startsWith(protocol)) continue;
      if (await searchFor(runner, mutant, { known, runs: 0, only: invariant })) mutants.push(mutant.name);
    }
    catches.push({ invariant, mutants });
  }
  return catches;
};

const describe = (name: string, found: Catch | undefined): string => {
  if (found === undefined) return `${name.padEnd(44)} NOT CAUGHT`;
  const { invariant, scenario } = found;
  const kind = 'profile' in scenario ? scenario.profile : `${scenario.steps.length} steps`;
  return `${name.padEnd(44)} ${invariant.padEnd(24)} ${scenario.protocol}, ${kind}, seed ${scenario.seed}`;
};
