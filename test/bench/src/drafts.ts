import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BenchOptions } from './options.js';
import { LibraryCluster } from './publish/library-cluster.js';
import { median } from './report.js';

/** The applications in log format 11 and with the default, by protocol. */
const APPLICATIONS = {
  'multi-paxos': ['confirmedMultiPaxos', 'multiPaxos'],
  'fast-paxos': ['confirmedFastPaxos', 'fastPaxos'],
} as const;

const HEAD = [
  '| Protocol | Nodes | Callers | Writes/s, format 11 | Writes/s, default | Ratio (middle half) | CPU µs per write, format 11 | CPU µs per write, default |',
  '|---|---|---|---|---|---|---|---|',
];

interface Sample {
  readonly perSecond: number;
  /** The CPU time per write, over all processes. */
  readonly cpuMicroseconds: number;
}

/** Runs callers on the leader. */
const sample = async (cluster: LibraryCluster, clients: number, seconds: number, bytes: number): Promise<Sample> => {
  const cpuTime = async (): Promise<number> =>
    (await Promise.all(cluster.ids.map((id) => cluster.node(id).usage()))).reduce((sum, usage) => sum + usage.cpuMicroseconds, 0);
  const [{ leader }, before] = [await cluster.roles(), await cpuTime()];
  const measured = await cluster.node(leader).run({ clients, seconds, bytes, reads: 0 });
  return { perSecond: measured.operations / measured.seconds, cpuMicroseconds: ((await cpuTime()) - before) / measured.operations };
};

/** Lets the two clusters take turns, so that one is always idle. Returns the figures of a row. */
const compare = async (clusters: readonly LibraryCluster[], clients: number, options: BenchOptions): Promise<readonly string[]> => {
  const { seconds, warmup, pairs, bytes } = options;
  for (const cluster of clusters) await sample(cluster, clients, warmup, bytes);
  const samples: [Sample[], Sample[]] = [[], []];
  for (let pair = 0; pair < pairs; pair++)
    for (const i of pair % 2 === 0 ? [0, 1] : [1, 0]) samples[i]!.push(await sample(clusters[i]!, clients, seconds, bytes));
  const ratios = samples[1].map(({ perSecond }, i) => perSecond / samples[0][i]!.perSecond).sort((a, b) => a - b);
  const [low, high] = [0.25, 0.75].map((at) => ratios[Math.round(at * (pairs - 1))]!.toFixed(2));
  const medians = (key: keyof Sample): string[] => samples.map((each) => median(each.map((one) => one[key])).toFixed(0));
  return [...medians('perSecond'), `${median(ratios).toFixed(2)} (${low} to ${high})`, ...medians('cpuMicroseconds')];
};

/** Measures the writes of a replicated map with confirmation and with drafts, over TCP and with files, in clusters of the `sizes`. */
export const measureDrafts = async (sizes: readonly number[], options: BenchOptions, print: (line: string) => void): Promise<void> => {
  mkdirSync(resolve(options.directory), { recursive: true });
  const directory = mkdtempSync(join(resolve(options.directory), 'bench-'));
  for (const line of HEAD) print(line);
  try {
    for (const protocol of options.protocols)
      for (const size of sizes) {
        const use = (i: 0 | 1, work: (cluster: LibraryCluster) => Promise<void>): Promise<void> => {
          const application = APPLICATIONS[protocol as keyof typeof APPLICATIONS][i];
          const setting = { application, size, bytes: options.bytes, directory: mkdtempSync(join(directory, 'cluster-')) };
          return LibraryCluster.use({ ...setting, transport: 'tcp' }, work);
        };
        const printRows = async (...clusters: LibraryCluster[]): Promise<void> => {
          for (const clients of options.clients)
            print(`| ${[protocol, size, clients, ...(await compare(clusters, clients, options))].join(' | ')} |`);
        };
        await use(0, (confirmed) => use(1, (drafted) => printRows(confirmed, drafted)));
      }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};
