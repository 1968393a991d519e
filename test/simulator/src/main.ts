import { exitOnBrokenPipe, exitWithError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { checkPlanted, mutantOf, plant } from './mutate.js';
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
    if (planted !== undefined) plant(planted);
    // Only now: a bug must be planted before the code that it is in is loaded.
    const { run } = await import('./run.js');
    if (planted !== undefined) checkPlanted(planted);
    process.exitCode = await run(options, saved);
  }
} catch (error) {
  exitWithError(error);
}
