import type { Mutant } from '../mutants/index.js';
import { turn } from '../yield-event-loop.js';
import { plant } from './plant.js';
import type { Outcome, Trial } from './trial.js';

/** The child process of a `TrialRunner`. It receives the mutants to plant, and then answers each trial with its outcome. */

const reply = (outcome: Outcome | 'ready'): void => void process.send?.(outcome);
const threw = (error: unknown): void => reply({ verdict: 'threw', message: String((error as Error)?.stack ?? error) });

process.once('message', async (mutants: readonly Mutant[]) => {
  const { module, activate } = await plant<typeof import('./run-trial.js')>(mutants, new URL('run-trial.js', import.meta.url));
  process.on('uncaughtException', threw).on('unhandledRejection', threw);
  process.on('message', async (trial: Trial) => {
    activate(trial.active);
    const outcome = await module.runTrial(trial);
    // Unhandled rejections are reported now, before the outcome.
    await turn();
    reply(outcome);
  });
  reply('ready');
});
