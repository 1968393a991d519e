import { availableParallelism } from 'node:os';
import { EXIT_FAILURE, exitOnBrokenPipe, exitWithError } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { INTERRUPTED } from '../interrupted.js';
import { log } from '../log.js';
import { MUTANTS } from '../mutants/index.js';
import type { Mutant } from '../mutants/mutant.js';
import { ABOUT } from '../protocol-descriptions.js';
import { PROTOCOLS } from '../protocols.js';
import { Explorers } from './explorers.js';
import { reportOf } from './failure-report.js';
import { type ExploreOptions, HELP, readExploreOptions } from './options.js';
import type { Finding, Progress } from './task.js';

/** The interval between progress lines, in ms. */
const PROGRESS_INTERVAL_MS = 5000;

const protocolOf = ({ protocol = 'multi-paxos' }: Mutant): string => protocol;

const listing = (): string =>
  [
    'protocols',
    ...Object.keys(PROTOCOLS).map((name) => `  ${name.padEnd(33)} ${ABOUT[name]}`),
    '',
    'bugs that can be planted, and the rule that each breaks',
    ...[...new Set(MUTANTS.map(protocolOf))].flatMap((protocol) => [
      `  in ${protocol}`,
      ...MUTANTS.filter((mutant) => protocolOf(mutant) === protocol).map(({ name, breaks }) => `    ${name.padEnd(41)} ${breaks}`),
    ]),
  ].join('\n');

/** Explores on all cores, until one process has a finding. */
const exploreOne = async (protocol: string, share: number, options: ExploreOptions, explorers: Explorers): Promise<Finding | undefined> => {
  const { sizes, seed, planted, out } = options;
  const cores = Array.from({ length: availableParallelism() }, (_, core) => core);
  const progress = new Map<number, Progress>();
  const sum = (of: keyof Progress): number => [...progress.values()].reduce((all, each) => all + each[of], 0);
  const soFar = (): string => `${protocol}: ${sum('walks')} walks, ${sum('states')} states, ${sum('undecided')} undecided`;
  const progressTimer = setInterval(() => log(soFar()), PROGRESS_INTERVAL_MS);
  let first: Finding | undefined;
  const work = async (core: number): Promise<void> => {
    const task = { protocol, sizes, seed: seed * cores.length + core, lasts: share, out, ...(planted !== undefined && { planted }) };
    const found = await explorers.send(task, {
      progress: (each) => void progress.set(core, each),
      violation: ({ what }) => log(`${protocol}: found that ${what}\n${protocol}: shrinking the schedule for up to a minute`),
    });
    if (found === undefined) return;
    first ??= found;
    explorers.stop();
  };
  await Promise.all(cores.map(work)).finally(() => clearInterval(progressTimer));
  log(`${soFar()}${first === undefined ? ', no violation' : ', one violation'}`);
  return first;
};

const run = async (options: ExploreOptions): Promise<number> => {
  const { protocols, minutes, planted, json } = options;
  const explorers = new Explorers();
  let interrupted = false;
  process.on('SIGINT', () => {
    interrupted = true;
    explorers.stop();
  });
  for (const protocol of protocols) {
    const found = await exploreOne(protocol, (minutes * 60_000) / protocols.length, options, explorers);
    if (found !== undefined) {
      console.log(json ? JSON.stringify(found) : reportOf(found, planted));
      return EXIT_FAILURE;
    }
    if (interrupted) return INTERRUPTED;
  }
  if (json) console.log('null');
  return 0;
};

exitOnBrokenPipe();
try {
  const options = readExploreOptions();
  if (options.help) console.log(HELP);
  else if (options.list) console.log(listing());
  else process.exitCode = await run(options);
} catch (error) {
  exitWithError(error);
}
