import { setImmediate } from 'node:timers/promises';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { connect } from '../../../../packages/sqlite/dist/load-driver.js';
import { database, targetOf } from './node.js';

/** Max SQLite statements that a node runs for each call of one statement. */
export const STATEMENT_BUDGET = 2;

const CALLERS = 256;
const ROUNDS = 4;

export interface StatementCount {
  /** Executions per call of the statements that run for at least every second call. */
  readonly own: number;
  /** Executions per call of all other statements, such as `COMMIT`. The number depends on timing. */
  readonly shared: number;
}

interface Prepared {
  readonly source: string;
}

type Method = (this: Prepared, ...values: unknown[]) => unknown;

/** Counts the executions of each prepared statement in this process while `run` runs. */
const executionsDuring = async (run: (counts: ReadonlyMap<Prepared, number>) => Promise<void>): Promise<readonly number[]> => {
  const db = connect(':memory:');
  const prototype = Object.getPrototypeOf(db.prepare('SELECT 1')) as Record<'run' | 'get' | 'all', Method>;
  db.close();
  const originals = { run: prototype.run, get: prototype.get, all: prototype.all };
  const counts = new Map<Prepared, number>();
  for (const name of ['run', 'get', 'all'] as const)
    prototype[name] = function (...values) {
      counts.set(this, (counts.get(this) ?? 0) + 1);
      return originals[name].apply(this, values);
    };
  try {
    await run(counts);
  } finally {
    Object.assign(prototype, originals);
  }
  return [...counts.values()];
};

/** Counts the SQLite statements per insert at the caller's node, which runs at least as many as any other replica. */
export const countStatements = async (): Promise<StatementCount> => {
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), database] as const;
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  try {
    const target = targetOf(node, 1);
    // The first transaction also sets up the database. A timer commits it.
    await executionsDuring(async (counts) => {
      do {
        await target.put('');
        await setImmediate();
      } while (![...counts.keys()].some(({ source }) => source === 'COMMIT'));
    });
    const counts = await executionsDuring(async () => {
      for (let round = 0; round < ROUNDS; round++) await Promise.all(Array.from({ length: CALLERS }, () => target.put('')));
    });
    const calls = ROUNDS * CALLERS;
    const perCall = (some: readonly number[]): number => some.reduce((sum, count) => sum + count, 0) / calls;
    return { own: perCall(counts.filter((count) => count >= calls / 2)), shared: perCall(counts.filter((count) => count < calls / 2)) };
  } finally {
    await node.stop();
  }
};
