import { numberFrom, onlyOptions, UsageError, wholeNumberFrom } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { mutantOf } from '../mutate.js';
import { MAX_NODES } from '../options.js';
import { PROTOCOLS } from '../protocols.js';

export const HELP = `npm run explore -- [options]

Looks for bugs that need a few rare events in one particular order. Runs whole clusters in virtual time, on every core, and lets large steps
happen to them, one after the other: a node dies, another stands for election, a clock is set.

  --protocol NAME   what runs; unless said all, one after the other, for an equal share of the time
  --minutes N       how long it searches; 10 unless said. For up to a minute more, it looks for fewer steps that show what it found
  --planted NAME    plants a bug in the code; then the protocol that has the bug runs, unless --protocol says another
  --seed N          another number leads to another search; 1 unless said
  --nodes N,N,...   cluster sizes, taken in turn; 3,5,4 unless said
  --out DIR         where what is found is saved; .synod/explore unless said
  --json            tells what was found as one line of JSON on standard output
  --list            prints the protocols, and the bugs that can be planted, with the rule that each breaks

Ends with 1 at the first rule that is broken, and prints the steps; with 0 if none was; with 2 if it was called wrongly.`;

const OPTIONS = {
  protocol: { type: 'string' },
  minutes: { type: 'string' },
  planted: { type: 'string' },
  seed: { type: 'string' },
  nodes: { type: 'string' },
  out: { type: 'string' },
  json: { type: 'boolean' },
  list: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

export interface ExploreOptions {
  readonly protocols: readonly string[];
  readonly minutes: number;
  readonly planted: string | undefined;
  readonly seed: number;
  readonly sizes: readonly number[];
  readonly out: string;
  readonly json: boolean;
  readonly list: boolean;
  readonly help: boolean;
}

/** Throws `UsageError`. */
export const readExploreOptions = (args?: readonly string[]): ExploreOptions => {
  const {
    protocol,
    minutes = '10',
    planted,
    seed = '1',
    nodes = '3,5,4',
    out = '.synod/explore',
    json,
    list,
    help,
  } = onlyOptions(OPTIONS, args);
  const all = Object.keys(PROTOCOLS);
  if (protocol !== undefined && !all.includes(protocol))
    throw new UsageError(`--protocol: found ${JSON.stringify(protocol)}; allowed are ${all.join(', ')}`);
  return {
    protocols: protocol !== undefined ? [protocol] : planted !== undefined ? [mutantOf(planted, 'planted').protocol ?? 'multi-paxos'] : all,
    minutes: numberFrom('minutes', minutes, 0, 100_000),
    planted,
    seed: wholeNumberFrom('seed', seed, 0, 2 ** 52),
    sizes: nodes.split(',').map((text) => wholeNumberFrom('nodes', text, 1, MAX_NODES)),
    out,
    json: json ?? false,
    list: list ?? false,
    help: help ?? false,
  };
};
