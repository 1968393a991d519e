import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Load } from './closed-loop.js';
import { ServedContender } from './connections/contender.js';
import { Contender, type StoreParts } from './contender.js';
import { commandCost } from './idle-groups.js';
import type { BenchOptions } from './options.js';
import type { Row } from './report.js';

/** The number of commands that a single client sends right after the start. */
const FIRST = 1_500;
const NODES = 3;
const MEGABYTE = 1_000_000;
const GROUPS = [10, 100] as const;

const STORE: StoreParts = { protocol: 'multi-paxos', transport: 'tcp', storage: 'file' };

type Options = Pick<BenchOptions, 'seconds' | 'warmup' | 'pairs' | 'directory'>;

/** Prints one line for each headline figure of the store and of many groups. Each takes a few seconds. */
export const measureOverview = async (options: Options, print: (line: string) => void): Promise<void> => {
  mkdirSync(resolve(options.directory), { recursive: true });
  const directory = mkdtempSync(join(resolve(options.directory), 'bench-'));
  try {
    const one: Load = { clients: 1, seconds: options.seconds, bytes: 64, reads: 0 };
    print(`one client, its first ${FIRST} writes after a start: ${await withStore(join(directory, 'cold'), 64, first(one))}`);
    print(`one client, once the nodes are warm: ${await besideBareLoop(directory, one, options)}`);
    const large = { ...one, clients: 4, bytes: MEGABYTE };
    print(`4 clients, values of 1 MB: ${await withStore(join(directory, 'large'), MEGABYTE, warm(large, options))}`);
    const [few, many] = [await commandCost(GROUPS[0], options.seconds), await commandCost(GROUPS[1], options.seconds)];
    print(
      `512 callers: ${few.toFixed(0)} µs of CPU time a command with ${GROUPS[0]} groups, ${many.toFixed(0)} µs with ${GROUPS[1]}, ${times(many, few)}`,
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

const times = (one: number, other: number): string => `×${(one / other).toFixed(2)}`;

const withStore = async (directory: string, bytes: number, measure: (store: ServedContender) => Promise<string>): Promise<string> => {
  const store = await ServedContender.synod(STORE, directory, bytes);
  return measure(store).finally(() => store.stop());
};

const costOf = ({ cpuMicroseconds }: Row): string => `${(cpuMicroseconds / NODES / 1000).toFixed(2)} ms of CPU time for each at each node`;

const first =
  (load: Load) =>
  async (store: ServedContender): Promise<string> => {
    const row = await store.run({ ...load, seconds: 60, commands: FIRST });
    return `p50 ${row.p50ms.toFixed(2)} ms, ${costOf(row)}`;
  };

const warm =
  (load: Load, { warmup }: Options) =>
  async (store: ServedContender): Promise<string> => {
    await store.run({ ...load, seconds: warmup });
    const row = await store.run(load);
    return `${row.opsPerSecond.toFixed(0)} writes a second, ${costOf(row)}`;
  };

/** Alternates the measurements, since a machine's speed changes from minute to minute. */
const besideBareLoop = async (directory: string, load: Load, { warmup, pairs }: Options): Promise<string> => {
  const parts = { ...STORE, transport: 'zmq' } as const;
  const contenders = [
    await Contender.synod(parts, { directory: join(directory, 'warm'), bytes: load.bytes }),
    await Contender.bareLoop(parts, { directory: join(directory, 'bare'), bytes: load.bytes }),
  ] as const;
  try {
    for (const each of contenders) await each.run({ ...load, seconds: warmup });
    const rounds: (readonly [store: Row, bare: Row])[] = [];
    while (rounds.length < pairs) rounds.push([await contenders[0].run(load), await contenders[1].run(load)]);
    const median = (key: 'p50ms' | 'p99ms', of: 0 | 1): number =>
      rounds.map((round) => round[of][key]).toSorted((a, b) => a - b)[rounds.length >> 1]!;
    const figures = (['p50ms', 'p99ms'] as const).map((key) => {
      const [store, bare] = [median(key, 0), median(key, 1)];
      return `${key.slice(0, 3)} ${store.toFixed(2)} ms, ${times(store, bare)} the bare loop`;
    });
    return figures.join('; ');
  } finally {
    await Promise.all(contenders.map((each) => each.stop()));
  }
};
