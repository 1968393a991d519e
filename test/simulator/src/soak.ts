import { availableParallelism } from 'node:os';
import { EXIT_FAILURE, exitOnBrokenPipe, exitWithError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { INTERRUPTED } from './interrupted.js';
import { soakLiveness } from './liveness/soak.js';
import { log } from './log.js';
import { PROTOCOLS } from './protocols.js';
import { Simulations } from './simulations.js';
import { readSoakOptions, SOAK_HELP, type SoakOptions } from './soak-options.js';
import { addTo, emptyTotals, summary, type Totals } from './totals.js';

const SIZES = [1, 2, 3, 4, 5, 7];
/** The number of seeds per process. Each process runs one protocol. */
const SHARE = 120;
/** The number of histories after which a mutant counts as not caught. */
const MAX_RUNS_PER_MUTANT = 400;

const soak = async (options: SoakOptions): Promise<number> => {
  const simulations = new Simulations();
  process.on('SIGINT', () => simulations.stop());
  const totals: Totals = emptyTotals();
  const end = performance.now() + options.minutes * 60_000;
  let failed = false;
  if (options.mutants) {
    const checked = await simulations.run(['--mutant', 'all', '--runs', String(MAX_RUNS_PER_MUTANT)]);
    log(checked.output);
    failed = checked.failed;
  }
  const protocols = Object.keys(PROTOCOLS);
  const share = Math.min(SHARE, Math.ceil(options.seeds / protocols.length));
  let next = 0;
  let shares = 0;
  const work = async (): Promise<void> => {
    while (!simulations.stopped && performance.now() < end && next < options.seeds) {
      const runs = Math.min(share, options.seeds - next);
      const seed = options.seed + next;
      // A share continues the rotation of the previous share, or short shares would all have the smallest sizes.
      const sizes = SIZES.map((_, i) => SIZES[(next + i) % SIZES.length]).slice(0, runs);
      next += runs;
      const protocol = protocols[shares++ % protocols.length] as string;
      const what = ['--protocol', protocol, '--nodes', sizes.join(), '--seed', String(seed), '--runs', String(runs)];
      const result = await simulations.run([...what, '--duration', String(options.duration), '--out', options.out, '--json']);
      failed ||= result.failed;
      if (result.output === '') continue;
      addTo(totals, JSON.parse(result.output.split('\n').at(-1) as string) as Totals);
      const { runs: histories, violations, undecided } = totals;
      const finished = `seeds ${seed} to ${seed + runs - 1}, ${protocol}, nodes ${sizes.join()}`;
      log(`${finished}: ${histories} histories, ${violations} violations, ${undecided} undecided`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  console.log(options.json ? JSON.stringify(totals) : summary(totals));
  if (failed) return EXIT_FAILURE;
  return simulations.stopped ? INTERRUPTED : 0;
};

exitOnBrokenPipe();
try {
  const options = readSoakOptions();
  if (options.help) console.log(SOAK_HELP);
  else process.exitCode = await (options.liveness ? soakLiveness(options) : soak(options));
} catch (error) {
  exitWithError(error);
}
