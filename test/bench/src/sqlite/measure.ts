import type { Load, Measured } from '../closed-loop.js';
import { NotInstalledError } from '../connections/server-process.js';
import type { BenchOptions } from '../options.js';
import { WorkerProcess } from '../worker-process.js';
import { dqliteRate } from './dqlite.js';
import { SqliteNodes } from './nodes.js';
import { countStatements, STATEMENT_BUDGET } from './statement-count.js';

type Options = Pick<BenchOptions, 'clients' | 'seconds' | 'warmup' | 'pairs' | 'bytes' | 'reads' | 'directory'>;

interface Slice extends Measured {
  /** CPU time in µs per call, in all three nodes. */
  readonly cpu: number;
}

const COLUMNS = ['callers', 'writes/s', 'p50 ms', 'p99 ms', 'CPU µs', 'alone/s', 'times', 'dqlite/s', 'times'];

const median = (values: readonly number[]): number => values.toSorted((one, other) => one - other)[values.length >> 1]!;

const rateOf = ({ operations, seconds }: Measured): number => operations / seconds;

const rowOf = (cells: readonly string[]): string => cells.map((cell) => cell.padStart(8)).join(' ');

const runOn = async (nodes: SqliteNodes, load: Load): Promise<Slice> => {
  const leader = nodes.of(await nodes.leader());
  const before = await nodes.cpuMicroseconds();
  const measured = await leader.run(load);
  return { ...measured, cpu: ((await nodes.cpuMicroseconds()) - before) / measured.operations };
};

/** Reports the statements per call, and sets the exit code if they exceed the budget. */
const checkStatementBudget = async (): Promise<string> => {
  const { own, shared } = await countStatements();
  const verdict = own <= STATEMENT_BUDGET ? 'within' : 'OVER';
  if (own > STATEMENT_BUDGET) process.exitCode = 1;
  return `${own.toFixed(2)} SQLite statements per call, ${verdict} the budget of ${STATEMENT_BUDGET}, and ${shared.toFixed(2)} for shared commits`;
};

/**
 * Measures inserts by callers in the leader's process, in alternating slices: `sqliteDatabase()`, one unreplicated database
 * that syncs each write, and dqlite. Each `times` column divides the rate of `sqliteDatabase()` by the rate to its left.
 */
export const measureSqlite = async ({ clients, seconds, warmup, pairs, bytes, reads, directory }: Options): Promise<string> => {
  const counts = await checkStatementBudget();
  const statements = await SqliteNodes.start(directory, bytes);
  const alone = await WorkerProcess.start({ role: 'sqlite alone', directory: statements.directory, bytes });
  try {
    const rows = [rowOf(COLUMNS)];
    const notes = new Set<string>();
    const leftOut = (error: unknown): number => {
      if (!(error instanceof NotInstalledError)) throw error;
      notes.add(`dqlite is left out: ${error.message}`);
      return Number.NaN;
    };
    for (const callers of clients) {
      const load = { bytes, reads, seconds, clients: callers };
      await runOn(statements, { ...load, seconds: warmup });
      await alone.run({ ...load, clients: 1, seconds: Math.min(warmup, 1) });
      const ours: Slice[] = [];
      const [single, dqlite]: [number[], number[]] = [[], []];
      for (let pair = 0; pair < pairs; pair++) {
        ours.push(await runOn(statements, load));
        single.push(rateOf(await alone.run({ ...load, clients: 1 })));
        if (notes.size === 0) dqlite.push(await dqliteRate(statements.directory, load).catch(leftOut));
      }
      const ratioTo = (rates: readonly number[]): string => `×${median(ours.map((each, i) => rateOf(each) / rates[i]!)).toFixed(2)}`;
      const medianOf = (slices: readonly Slice[], of: (slice: Slice) => number, digits = 0): string =>
        median(slices.map(of)).toFixed(digits);
      rows.push(
        rowOf([
          String(callers),
          medianOf(ours, rateOf),
          medianOf(ours, ({ p50ms }) => p50ms, 2),
          medianOf(ours, ({ p99ms }) => p99ms, 2),
          medianOf(ours, ({ cpu }) => cpu),
          median(single).toFixed(0),
          ratioTo(single),
          ...(notes.size > 0 ? [] : [median(dqlite).toFixed(0), ratioTo(dqlite)]),
        ]),
      );
    }
    return [...rows, ...notes, counts].join('\n');
  } finally {
    await alone.stop();
    await statements.destroy();
  }
};
