import type { FaultKind } from '@synod/core/simulation';
import { numberFrom, onlyOptions, UsageError, wholeNumberFrom } from '../../../packages/redis-store/dist/cli-helpers.js';

export const OPTIONS = {
  protocol: { type: 'string' },
  nodes: { type: 'string' },
  seed: { type: 'string' },
  runs: { type: 'string' },
  duration: { type: 'string' },
  clients: { type: 'string' },
  faults: { type: 'string' },
  mutant: { type: 'string' },
  liveness: { type: 'boolean' },
  deploys: { type: 'boolean' },
  idle: { type: 'boolean' },
  set: { type: 'string' },
  minutes: { type: 'string' },
  trace: { type: 'boolean' },
  record: { type: 'boolean' },
  replay: { type: 'string' },
  out: { type: 'string' },
  json: { type: 'boolean' },
  list: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

export const HELP = `npm run simulate -- [options]

Runs whole clusters in virtual time, with faults, and checks all invariants. A seed determines each history.

  --protocol NAME   the protocol to simulate (default: multi-paxos-values; with --mutant, multi-paxos)
  --nodes N,N,...   cluster sizes, used in rotation (default: 3)
  --seed N          the first seed (default: 1)
  --runs N          the number of histories (default: 100)
  --duration S      seconds of virtual time with load and faults (default: 10)
  --clients N       the number of concurrent clients (default: 4)
  --faults KINDS    any combination of network,disk,process,client, or all, or none (default: all)
  --mutant NAME     plants a bug in the code, and stops at the first history that catches it
  --mutant all      replays the recorded catch of every mutant, tries up to --runs other histories if that fails, and prints a table
  --record          with --mutant all, saves new catches in test/simulator/mutant-records.jsonl
  --replay FILE     replays a saved history, including its planted bug, and prints its transcript
  --out DIR         the directory for failing histories (default: .synod/simulate). With --replay, the directory for the recording
  --json            prints the result as a final line of JSON. With --replay, prints nothing else
  --list            prints the protocols, faults, invariants, counted situations and mutants

With --liveness, a fault never ends, and callers must be served while it lasts. With --deploys, the nodes run programs that differ, and no
state that a caller was shown may be discarded. With --idle, the cluster idles for minutes between faults, and no replica may
lag. In these modes, the seed also draws the protocol and the cluster. --seed, --runs, --mutant NAME and --json apply, and so do:

  --minutes N       runs histories until this time has passed, or until --runs if that is given
  --set JSON        replaces drawn values, as in '{"protocol":"fast","nodes":5}'
  --trace           prints the transcript of each history

Exits with 0 if every history passed, with 1 if one failed or was undecided, and with 2 on a usage error.
A caught mutant is a failure, and so exits with 1. --mutant all exits with 0 if every mutant is caught and every invariant catches one.`;

export const FAULT_KINDS: readonly FaultKind[] = ['network', 'disk', 'process', 'client'];

/** The options of a campaign. */
export interface CampaignOptions {
  readonly protocol: string;
  readonly sizes: readonly number[];
  readonly seed: number;
  readonly runs: number;
  /** The length of each history, in ms. */
  readonly duration: number;
  readonly clients: number;
  readonly kinds: readonly FaultKind[];
}

export interface SimulateOptions extends CampaignOptions {
  /** The directory in which failing histories are saved. */
  readonly out: string;
  /** The directory for the recording of a replayed history, if one is wanted. */
  readonly recordsIn: string | undefined;
  readonly json: boolean;
  readonly mutant: string | undefined;
  /** With `--mutant all`, updates the records of the scenarios that catch the mutants. */
  readonly record: boolean;
  readonly replay: string | undefined;
  /** The options of a liveness campaign, if one is selected. */
  readonly liveness: DrawnCampaignOptions | undefined;
  /** The options of a campaign of deploy histories, if one is selected. */
  readonly deploys: DrawnCampaignOptions | undefined;
  /** The options of a campaign of idle histories, if one is selected. */
  readonly idle: DrawnCampaignOptions | undefined;
  readonly list: boolean;
  readonly help: boolean;
}

/** The options of a campaign whose seeds also draw the cluster. */
export interface DrawnCampaignOptions {
  /** The values that replace drawn ones, as JSON. */
  readonly set: string | undefined;
  readonly minutes: number;
  readonly trace: boolean;
}

export const MAX_NODES = 26;
const MAX_RUNS = 1_000_000_000;
const ONLY_IF_DRAWN = ['set', 'minutes', 'trace'] as const;
const NOT_IF_DRAWN = ['protocol', 'nodes', 'duration', 'clients', 'faults', 'record', 'replay'] as const;
const LARGEST_SEED = 2 ** 53 - 1;

/** Throws `UsageError`. */
export const readOptionsOf = (args?: readonly string[]): SimulateOptions => {
  const given = onlyOptions(OPTIONS, args);
  const whole = (name: keyof typeof OPTIONS & keyof typeof given, unless: number, least: number, most: number): number => {
    const text = given[name];
    return typeof text === 'string' ? wholeNumberFrom(name, text, least, most) : unless;
  };
  const [mode, otherMode] = (['liveness', 'deploys', 'idle'] as const).filter((name) => given[name]);
  const conflict = mode === undefined ? 'needs --liveness, --deploys or --idle' : `does not apply to --${mode}`;
  const misplaced = otherMode ?? (mode === undefined ? ONLY_IF_DRAWN : NOT_IF_DRAWN).find((name) => given[name] !== undefined);
  if (misplaced !== undefined) throw new UsageError(`--${misplaced}: ${conflict}`);
  const minutes = given.minutes === undefined ? Number.POSITIVE_INFINITY : numberFrom('minutes', given.minutes, 0, 100_000);
  const drawn = { set: given.set, minutes, trace: given.trace ?? false };
  return {
    liveness: given.liveness ? drawn : undefined,
    deploys: given.deploys ? drawn : undefined,
    idle: given.idle ? drawn : undefined,
    protocol: given.protocol ?? (given.mutant === undefined ? 'multi-paxos-values' : 'multi-paxos'),
    sizes: (given.nodes ?? '3').split(',').map((text) => wholeNumberFrom('nodes', text, 1, MAX_NODES)),
    seed: whole('seed', 1, 0, LARGEST_SEED),
    runs: whole('runs', given.minutes === undefined ? 100 : MAX_RUNS, 1, MAX_RUNS),
    duration: whole('duration', 10, 1, 86_400) * 1000,
    clients: whole('clients', 4, 1, 1000),
    kinds: kindsFrom(given.faults ?? 'all'),
    out: given.out ?? '.synod/simulate',
    recordsIn: given.replay === undefined ? undefined : given.out,
    json: given.json ?? false,
    mutant: given.mutant,
    record: given.record ?? false,
    replay: given.replay,
    list: given.list ?? false,
    help: given.help ?? false,
  };
};

const kindsFrom = (text: string): readonly FaultKind[] => {
  if (text === 'all') return FAULT_KINDS;
  if (text === 'none') return [];
  return text.split(',').map((name) => {
    const kind = FAULT_KINDS.find((one) => one === name);
    if (kind === undefined)
      throw new UsageError(
        `--faults: found ${JSON.stringify(name)}; allowed are ${FAULT_KINDS.join(', ')} with commas between, all or none`,
      );
    return kind;
  });
};
