import { numberFrom, onlyOptions, UsageError, wholeNumberFrom } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { mutantOf } from '../mutants/index.js';
import { MAX_NODES } from '../options.js';
import { PROTOCOLS } from '../protocols.js';

export const HELP = `npm run explore -- [options]

Searches for bugs that need a few rare events in a specific order. Runs whole clusters in virtual time, on every core, through random
sequences of coarse steps: a node crashes, another node campaigns, a clock jumps.

  --protocol NAME   the protocol to explore (default: all, each for an equal share of the time)
  --minutes N       the length of the search (default: 10). Shrinking a finding takes up to another minute
  --planted NAME    plants a bug in the code, and explores the protocol of that bug unless --protocol is given
  --seed N          the seed of the search (default: 1)
  --nodes N,N,...   cluster sizes, used in rotation (default: 3,5,4)
  --out DIR         the directory for findings (default: .synod/explore)
  --json            prints the finding as one line of JSON
  --list            prints the protocols, and the bugs that can be planted with the rule that each breaks

Exits with 1 at the first violation and prints its steps, with 0 if there is none, and with 2 on a usage error.`;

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
  // A walk expects each operation to be one command of the log, which a turn of an actor is not.
  const walkable = all.filter((name) => !name.startsWith('durable-actors'));
  if (protocol !== undefined && !all.includes(protocol))
    throw new UsageError(`--protocol: found ${JSON.stringify(protocol)}; allowed are ${all.join(', ')}`);
  return {
    protocols:
      protocol !== undefined ? [protocol] : planted !== undefined ? [mutantOf(planted, 'planted').protocol ?? 'multi-paxos'] : walkable,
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
