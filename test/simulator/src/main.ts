import { exitOnBrokenPipe, exitWithError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { mutantOf } from './mutants/index.js';
import { loadWith } from './mutation/load-with.js';
import { HELP, readOptionsOf } from './options.js';
import { readSaved } from './saved.js';

exitOnBrokenPipe();
try {
  const options = readOptionsOf();
  if (options.help) console.log(HELP);
  else {
    const saved = options.replay === undefined ? undefined : readSaved(options.replay);
    const mutant = options.mutant ?? saved?.mutant;
    const planted = mutant === undefined || mutant === 'all' ? undefined : mutantOf(mutant);
    const { run } = await loadWith<typeof import('./run.js')>(planted, new URL('run.js', import.meta.url));
    process.exitCode = await run(options, saved);
  }
} catch (error) {
  exitWithError(error);
}
