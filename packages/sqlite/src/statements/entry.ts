import type { TurnRequest } from './turn.js';

/** `values` are encoded once, and decoded for every execution, so the first execution binds exactly what the replicas do. */
export type LoggedStatement<Text> = readonly [sql: Text, values: Uint8Array];

/** `time` and `seed` answer SQL's functions of time and randomness. `defersKeys`: a foreign key may be violated between its statements. */
export type LoggedTransaction<Text = string> = readonly [
  time: number,
  seed: Uint8Array,
  defersKeys: boolean,
  statements: readonly LoggedStatement<Text>[],
];

/** What cannot share a SQLite transaction with other entries. */
export type Isolation = 'foreign keys off' | 'vacuum';

/** A command of the log: transactions that have succeeded on the state with that base. */
export interface Entry extends TurnRequest {
  /** Each distinct SQL text once. Statements refer to them by index. */
  readonly texts: readonly string[];
  readonly transactions: readonly LoggedTransaction<number>[];
  readonly isolation: Isolation | null;
}

export interface EntryResult {
  readonly isAccepted: boolean;
  /** `TurnState.entries` after it. */
  readonly entries: number;
  /** Of all rows written so far. Replicas compare the results of every slot, but their states only when they pause at the same one. */
  readonly digest: number;
}

/** The query that waits until the replica is as current as the caller wants. Its answer is the replica's `WriterId`. */
export const BARRIER = null;

export const packTransactions = (all: readonly LoggedTransaction[]): Pick<Entry, 'texts' | 'transactions'> => {
  const indexes = new Map<string, number>();
  const indexOf = (sql: string): number => {
    if (!indexes.has(sql)) indexes.set(sql, indexes.size);
    return indexes.get(sql) as number;
  };
  const transactions = all.map(
    ([time, seed, defersKeys, statements]): LoggedTransaction<number> => [
      time,
      seed,
      defersKeys,
      statements.map(([sql, values]) => [indexOf(sql), values]),
    ],
  );
  return { texts: [...indexes.keys()], transactions };
};

export const unpackTransactions = ({ texts, transactions }: Entry): readonly LoggedTransaction[] =>
  transactions.map(([time, seed, defersKeys, statements]) => [
    time,
    seed,
    defersKeys,
    statements.map(([index, values]) => [texts[index] as string, values]),
  ]);
