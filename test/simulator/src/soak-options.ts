import { numberFrom, onlyOptions, UsageError, wholeNumberFrom } from '../../../packages/redis-store/dist/cli-helpers.js';

export const SOAK_HELP = `npm run soak -- [options]

Checks that every mutant is caught. Then simulates all protocols in rotation, at all sizes and with all faults, on every core.

  --minutes N      the time limit; running histories are completed (default: 10)
  --seeds N        stops after this many seeds, if that is earlier
  --seed N         the first seed (default: 1)
  --duration S     seconds of virtual time per history (default: 10)
  --mutants yes|no whether to check the mutants first (default: yes)
  --liveness       runs liveness histories instead, in which a fault never ends. Ignores --duration, --mutants and --out
  --out DIR        the directory for failing histories (default: .synod/simulate)
  --json           prints the totals as a final line of JSON

Exits with 0 if every history passed and every mutant was caught, with 1 otherwise, and with 2 on a usage error.`;

const OPTIONS = {
  minutes: { type: 'string' },
  seeds: { type: 'string' },
  seed: { type: 'string' },
  duration: { type: 'string' },
  mutants: { type: 'string' },
  liveness: { type: 'boolean' },
  out: { type: 'string' },
  json: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

export interface SoakOptions {
  readonly minutes: number;
  readonly seeds: number;
  readonly seed: number;
  /** The length of each history, in seconds. */
  readonly duration: number;
  readonly mutants: boolean;
  readonly liveness: boolean;
  readonly out: string;
  readonly json: boolean;
  readonly help: boolean;
}

/** Throws `UsageError`. */
export const readSoakOptions = (args?: readonly string[]): SoakOptions => {
  const {
    minutes = '10',
    seeds,
    seed = '1',
    duration = '10',
    mutants = 'yes',
    out = '.synod/simulate',
    liveness,
    json,
    help,
  } = onlyOptions(OPTIONS, args);
  if (mutants !== 'yes' && mutants !== 'no') throw new UsageError(`--mutants: found ${JSON.stringify(mutants)}; allowed are yes and no`);
  return {
    minutes: numberFrom('minutes', minutes, 0, 100_000),
    seeds: seeds === undefined ? Number.POSITIVE_INFINITY : wholeNumberFrom('seeds', seeds, 1, 2 ** 53 - 1),
    seed: wholeNumberFrom('seed', seed, 0, 2 ** 52),
    duration: wholeNumberFrom('duration', duration, 1, 86_400),
    mutants: mutants === 'yes',
    liveness: liveness ?? false,
    out,
    json: json ?? false,
    help: help ?? false,
  };
};
