import type { Measured } from '../closed-loop.js';
import { NotInstalledError } from '../connections/server-process.js';
import type { BenchOptions } from '../options.js';
import { WorkerProcess } from '../worker-process.js';
import { dqliteRate } from './dqlite.js';
import { SqliteNodes } from './nodes.js';

type Options = Pick<BenchOptions, 'clients' | 'seconds' | 'warmup' | 'pairs' | 'bytes' | 'reads' | 'directory'>;

const median = (values: readonly number[]): number => values.toSorted((one, other) => one - other)[values.length >> 1]!;

const rateOf = ({ operations, seconds }: Measured): number => operations / seconds;

/** Writes a second by so many callers in the process of the node that leads two others, by a database alone that syncs each, and by dqlite, in turn. */
export const measureSqlite = async ({ clients, seconds, warmup, pairs, bytes, reads, directory }: Options): Promise<string> => {
  const nodes = await SqliteNodes.start(directory, bytes);
  const alone = await WorkerProcess.start({ role: 'sqlite alone', directory: nodes.directory, bytes });
  try {
    const rows = ['callers  writes/s   p50 ms   p99 ms    alone    times   dqlite    times'];
    const notes = new Set<string>();
    const leftOut = (error: unknown): number => {
      if (!(error instanceof NotInstalledError)) throw error;
      notes.add(`dqlite is left out: ${error.message}`);
      return Number.NaN;
    };
    const load = { bytes, reads, seconds };
    const leader = nodes.of(await nodes.leader());
    await leader.run({ ...load, clients: Math.max(...clients), seconds: warmup });
    for (const callers of clients) {
      const [ours, theirs]: [Measured[], Measured[]] = [[], []];
      const dqlite: number[] = [];
      for (let pair = 0; pair < pairs; pair++) {
        ours.push(await leader.run({ ...load, clients: callers }));
        theirs.push(await alone.run({ ...load, clients: 1 }));
        dqlite.push(await dqliteRate(nodes.directory, { ...load, clients: callers }).catch(leftOut));
      }
      const cells = [
        median(ours.map(rateOf)).toFixed(0),
        median(ours.map(({ p50ms }) => p50ms)).toFixed(2),
        median(ours.map(({ p99ms }) => p99ms)).toFixed(2),
        median(theirs.map(rateOf)).toFixed(0),
        `×${median(ours.map((each, i) => rateOf(each) / rateOf(theirs[i]!))).toFixed(2)}`,
        ...(notes.size > 0 ? [] : [median(dqlite).toFixed(0), `×${median(ours.map((each, i) => rateOf(each) / dqlite[i]!)).toFixed(2)}`]),
      ];
      rows.push([String(callers).padStart(7), ...cells.map((cell) => cell.padStart(8))].join(' '));
    }
    return [...rows, ...notes].join('\n');
  } finally {
    await alone.stop();
    await nodes.destroy();
  }
};
