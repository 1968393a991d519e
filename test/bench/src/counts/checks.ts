import { ServedContender } from '../connections/contender.js';
import { median } from '../report.js';
import type { CheckName, Counts } from './budgets.js';
import { CountedCluster } from './cluster.js';
import { countImportedFiles } from './imported-files.js';
import type { BareTcp, Counters, FixedLoad } from './messages.js';

/** The resources of one check, which are released when it ends. */
export interface Fixture {
  /** Creates an empty directory. */
  directory(): string;
  onEnd(stop: () => Promise<void>): void;
}

const start = async (fixture: Fixture, system: Counters | BareTcp): Promise<CountedCluster> => {
  const cluster = new CountedCluster();
  fixture.onEnd(() => cluster.stop());
  await cluster.start({ system, directory: fixture.directory() });
  return cluster;
};

type Slice = () => Promise<{ readonly cpuMicroseconds: number }>;

/** Runs two loads in alternating slices, so that both see the same machine. Returns the ratio of their CPU time per command. */
const cpuRatio = async (
  measured: Slice,
  reference: Slice,
  slices: { readonly warmup: number; readonly counted: number },
): Promise<number> => {
  for (let slice = 0; slice < slices.warmup; slice++) await Promise.all([measured(), reference()]);
  // Sum the slices, because a median would omit periodic work such as snapshots and full collections.
  let [total, referenceTotal] = [0, 0];
  for (let slice = 0; slice < slices.counted; slice++) {
    total += (await measured()).cpuMicroseconds;
    referenceTotal += (await reference()).cpuMicroseconds;
  }
  return total / referenceTotal;
};

const BLOCK_MS = 400;
const MEGABYTE = 1_000_000;
/** The size of a small command's record in the bare loop. */
const SMALL_RECORD_BYTES = 256;
const MANY_CALLERS = 512;

export const CHECKS: Readonly<Record<CheckName, (fixture: Fixture) => Promise<Counts>>> = {
  /** A result of 2 means that followers execute a command only after the leader has, and that the next vote waits for them. */
  async executions(fixture) {
    const settings = { heartbeat: 1000, retry: 5000, election: { min: 4000, max: 10_000 } };
    const cluster = await start(fixture, { kind: 'counters', layout: 1, storage: 'file', blockMs: BLOCK_MS, settings });
    const durations: number[] = [];
    while (durations.length < 15) durations.push(await cluster.time());
    return { 'duration of a slow call, in executions of its command': median(durations) / BLOCK_MS };
  },

  async groups(fixture) {
    const cluster = await start(fixture, { kind: 'counters', layout: 100, storage: 'memory' });
    const load: FixedLoad = { callers: MANY_CALLERS, commands: 30_000 };
    await cluster.run(load);
    return { 'write system calls per command, with 100 groups': (await cluster.run(load)).writeCalls };
  },

  async large(fixture) {
    const commands = 64;
    const store = await ServedContender.synod(
      { protocol: 'multi-paxos', transport: 'tcp', storage: 'file' },
      fixture.directory(),
      MEGABYTE,
    );
    fixture.onEnd(() => store.stop());
    const bare = await start(fixture, { kind: 'bare', bytes: MEGABYTE });
    const write = () => store.run({ clients: 4, commands, keys: 16, seconds: 600, bytes: MEGABYTE, reads: 0 });
    const ratio = await cpuRatio(write, () => bare.run({ callers: 1, commands }), { warmup: 2, counted: 4 });
    return { 'CPU time of a 1 MB write, relative to the bare loop': ratio };
  },

  async lone(fixture) {
    const system: Counters = { kind: 'counters', layout: 1, storage: 'file' };
    const load: FixedLoad = { callers: 1, commands: 1000 };
    const [plain, bare] = [await start(fixture, system), await start(fixture, { kind: 'bare', bytes: SMALL_RECORD_BYTES })];
    const ratio = await cpuRatio(
      () => plain.run(load),
      () => bare.run(load),
      { warmup: 8, counted: 3 },
    );
    return { 'CPU time of a lone command, relative to the bare loop': ratio };
  },

  import: async (fixture) => ({
    'files loaded by importing synod, its TCP transport and its file storage': await countImportedFiles(fixture.directory()),
  }),

  async 'shared-logs'(fixture) {
    const shared = await start(fixture, { kind: 'counters', layout: { partitions: 1024, logs: 8 }, storage: 'memory' });
    const plain = await start(fixture, { kind: 'counters', layout: 8, storage: 'memory' });
    const load: FixedLoad = { callers: MANY_CALLERS, commands: 40_000 };
    const ratio = await cpuRatio(
      () => shared.run(load),
      () => plain.run(load),
      { warmup: 5, counted: 4 },
    );
    return { 'CPU time per command of 1,024 partitions on 8 logs, relative to 8 groups': ratio };
  },
};
