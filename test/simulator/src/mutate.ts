import { register } from 'node:module';
import { UsageError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { MUTANTS, type Mutant } from './mutants/index.js';
import { replacementsOf } from './replacement.js';

/** Throws `UsageError`, about this option, if there is no such mutant. */
export const mutantOf = (name: string, option = 'mutant'): Mutant => {
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant === undefined) throw new UsageError(`--${option}: found ${JSON.stringify(name)}; --list tells what is allowed`);
  return mutant;
};

/** Plants a bug in what is loaded from now on. */
export const plant = (mutant: Mutant): void => register('./mutate-hooks.js', import.meta.url, { data: replacementsOf(mutant) });

/** Throws if the code that has the bug was loaded before that was planted: everything would be in order, and nothing be found. */
export const checkPlanted = ({ name }: Mutant): void => {
  if (!('synodBug' in globalThis)) throw new Error(`${name} was planted too late: the code that it is in was loaded before`);
};
