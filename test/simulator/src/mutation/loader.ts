/** A Node module hook that loads the build output with the mutants of `DIRECTED_TESTS`, each behind the switch with its index. */
import type { LoadHook } from 'node:module';
import { DIRECTED_TESTS } from '../mutants/directed-tests.js';
import { mutantOf } from '../mutants/index.js';
import { switchedSources } from './switches.js';

const sources = switchedSources(DIRECTED_TESTS.map(({ mutant }) => mutantOf(mutant)));

export const load: LoadHook = (url, context, nextLoad) => {
  const source = sources.get(url);
  return source === undefined ? nextLoad(url, context) : { format: 'module', source, shortCircuit: true };
};
