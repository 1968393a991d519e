/** A Node module hook that loads the instrumented source in place of the build output. This is much faster than letting Vite load all sources. */
import { readFileSync } from 'node:fs';
import type { LoadHook } from 'node:module';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';
import { readPlan } from './journal.js';
import { instrument } from './mutant-switches.js';

const { mutants } = readPlan();
const sourceByUrl = new Map(mutants.map(({ file }) => [pathToFileURL(file.replace('/src/', '/dist/').replace(/\.ts$/, '.js')).href, file]));

export const load: LoadHook = (url, context, nextLoad) => {
  const file = sourceByUrl.get(url);
  if (file === undefined) return nextLoad(url, context);
  const inFile = mutants.filter((mutant) => mutant.file === file);
  const { code, errors } = transformSync(file, instrument(readFileSync(file, 'utf8'), inFile), { target: 'node26' });
  if (errors.length > 0) throw new AggregateError(errors, `cannot compile the mutants of ${file}`);
  return { format: 'module', source: code, shortCircuit: true };
};
