import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import { exitOnBrokenPipe, exitWithError, onlyOptions } from '../../../packages/redis-store/dist/cli-helpers.js';
import { measureCatchingUp } from './catching-up.js';
import type { Load } from './closed-loop.js';
import { ServedContender } from './connections/contender.js';
import { NotInstalledError } from './connections/server-process.js';
import { Contender, type Parts, type StoreParts, yardstickOf } from './contender.js';
import { checkCounts } from './counts/measure.js';
import { measureDistance } from './distance/measure.js';
import { measureDrafts } from './drafts.js';
import { measureIdleGroups } from './idle-groups.js';
import { type BenchOptions, HELP, OPTIONS, parseBenchOptions } from './options.js';
import { measureOverview } from './overview.js';
import { publish } from './publish/measure.js';
import { measureQueue } from './queue/measure.js';
import { measureRecording } from './recording.js';
import { measureReplacing } from './replacing.js';
import { type Comparison, compare, compareWithStore, jsonRows, type Round, type Row, tableHead, tableRows } from './report.js';
import { measureScale } from './scale/measure.js';
import { measureSize } from './sizes.js';
import { measureSqlite } from './sqlite/measure.js';
import { measureSqliteData } from './sqlite/measure-data.js';
import { measureLargeSqlite } from './sqlite/measure-large.js';
import { measureThreads } from './threads/measure.js';
import { DEFAULT_WATCHES, measureWatches } from './watches.js';

/** A contender, which is measured in turn with the others. */
interface Measurable {
  run(load: Load): Promise<Row>;
  stop(): Promise<void>;
}

/** Starts the contenders in sequence, each in its own directory, and passes each to `add`. Returns the function that compares them. */
type Start = (add: (contender: Measurable) => void, directory: (name: string) => string) => Promise<Compare>;

type Compare = (rounds: readonly Round[]) => readonly Comparison[];

/** Max number of writes in a cold measurement. It ends earlier after `--seconds`. */
const COLD_COMMANDS = 1_500;

const textOf = ({ transport, storage }: Parts): string => `${transport}-${storage}`;

const deploymentsOf = ({ protocols, transports, storages }: BenchOptions): readonly StoreParts[] =>
  protocols.flatMap((protocol) => transports.flatMap((transport) => storages.map((storage) => ({ protocol, transport, storage }))));

/** Callers in one process, compared with the bare loop. */
const callers =
  (options: BenchOptions): Start =>
  async (add, directory) => {
    const { bytes } = options;
    const deployments = deploymentsOf(options);
    const bareLoops = new Map(deployments.map(yardstickOf).map((parts) => [textOf(parts), parts]));
    for (const parts of deployments)
      add(await Contender.synod(parts, { directory: directory(`${parts.protocol}-${textOf(parts)}`), bytes }));
    for (const [name, parts] of bareLoops) add(await Contender.bareLoop(parts, { directory: directory(`bare-${name}`), bytes }));
    const names = [...bareLoops.keys()];
    const yardsticks = deployments.map((parts) => deployments.length + names.indexOf(textOf(yardstickOf(parts))));
    return (rounds) => compare(rounds, [...yardsticks, ...names.map(() => undefined)]);
  };

/** Connections from a separate process, compared with the installed rivals. */
const connections =
  (options: BenchOptions): Start =>
  async (add, directory) => {
    for (const parts of deploymentsOf(options))
      add(await ServedContender.synod(parts, directory(`${parts.protocol}-${textOf(parts)}`), options.bytes));
    for (const rival of options.against) {
      try {
        add(await ServedContender.rival(rival, directory(rival), options.bytes));
      } catch (error) {
        if (!(error instanceof NotInstalledError)) throw error;
        console.log(options.json ? JSON.stringify({ name: rival, leftOut: error.message }) : `${rival} is left out: ${error.message}`);
      }
    }
    return compareWithStore;
  };

const loadsOf = ({ clients, connections, seconds, bytes, reads }: BenchOptions): readonly Load[] =>
  connections === undefined
    ? clients.map((clients) => ({ clients, seconds, bytes, reads }))
    : connections.flatMap((clients) => [0, 1].map((reads) => ({ clients, seconds, bytes, reads })));

const run = async (options: BenchOptions): Promise<void> => {
  const { warmup, pairs, json, groups, replace, catchUp, keys, distance, scale, recorder } = options;
  if (options.publish !== undefined) {
    if (!(await publish(options.publish, options))) process.exitCode = 1;
    return;
  }
  if (options.overview) return measureOverview(options, console.log);
  if (options.counts !== undefined) {
    if (!(await checkCounts(options.counts, options, console.log))) process.exitCode = 1;
    return;
  }
  if (groups !== undefined) return console.log(await measureIdleGroups(groups, options.seconds));
  if (replace !== undefined) return console.log(await measureReplacing(replace, options));
  if (catchUp !== undefined) return console.log(await measureCatchingUp(catchUp, options));
  if (keys !== undefined) {
    for (const each of keys) console.log(await measureSize(each, options));
    return;
  }
  if (distance !== undefined) return console.log(await measureDistance(distance, options));
  if (scale !== undefined) return measureScale(scale, { ...options, connections: options.connections?.[0] ?? 400 }, console.log);
  if (options.drafts !== undefined) return measureDrafts(options.drafts, options, console.log);
  if (options.queue) return console.log(await measureQueue(options));
  if (options.sqliteLarge !== undefined) return measureLargeSqlite(options.sqliteLarge, options.directory);
  if (options.sqliteData !== undefined) return console.log(await measureSqliteData(options.sqliteData, options));
  if (options.sqlite) return console.log(await measureSqlite(options));
  if (options.threads !== undefined) return console.log(await measureThreads(options.threads, options));
  if (options.watches !== undefined) return console.log(await measureWatches(options.watches, options));
  if (recorder) return console.log(await measureRecording(options));
  mkdirSync(resolve(options.directory), { recursive: true });
  const directory = mkdtempSync(join(resolve(options.directory), 'bench-'));
  const contenders: Measurable[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(contenders.map((contender) => contender.stop()));
    rmSync(directory, { recursive: true, force: true });
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => void stop().finally(() => process.exit(128 + constants.signals[signal])));
  try {
    const start = options.connections === undefined ? callers(options) : connections(options);
    const compared = await start(
      (contender) => contenders.push(contender),
      (name) => join(directory, name),
    );
    const loads = loadsOf(options);
    const round = async (load: Load): Promise<Round> => {
      const rows: Row[] = [];
      for (const contender of contenders) rows.push(await contender.run(load));
      return rows;
    };
    const print = (rows: readonly Comparison[]): void => console.log((json ? jsonRows : tableRows)(rows));
    if (!json) console.log(`warming up ${contenders.length} contenders for ${warmup} s with each load`);
    if (!json) console.log(tableHead(options.connections === undefined ? 'callers' : 'connections'));
    if (options.connections?.[0] === 1) {
      const cold = await round({ ...(loads[0] as Load), commands: COLD_COMMANDS });
      print(compared([cold]).map((row) => ({ ...row, cold: true })));
    }
    for (const load of loads) {
      await round({ ...load, seconds: warmup });
      const rounds: Round[] = [];
      while (rounds.length < pairs) rounds.push(await round(load));
      print(compared(rounds));
    }
  } finally {
    await stop();
  }
};

exitOnBrokenPipe();
try {
  const given = onlyOptions(OPTIONS);
  if (given.help) console.log(HELP);
  else await run(parseBenchOptions(given));
  if (process.argv.length === 2) await run({ ...parseBenchOptions(given), watches: DEFAULT_WATCHES });
  process.exit();
} catch (error) {
  exitWithError(error);
}
