import type { TurnRequest } from './write-turn.js';

/**
 * A statement as stored in the log. `values` are encoded once and decoded for every execution, so the first execution binds exactly the
 * same values as the replicas.
 */
export type LoggedStatement<Text> = readonly [sql: Text, values: Uint8Array];

/**
 * A transaction as stored in the log. `time` and `seed` feed SQL's time and random functions. `defersKeys` is true if a foreign key may be
 * violated between its statements.
 */
export type LoggedTransaction<Text = string> = readonly [
  time: number,
  seed: Uint8Array,
  defersKeys: boolean,
  statements: readonly LoggedStatement<Text>[],
];

/** The kinds of entry that cannot share a SQLite transaction with other entries. */
export type Isolation = 'foreign keys off' | 'vacuum';

/** A log command: transactions that succeeded on the state identified by `base`. */
export interface Entry extends TurnRequest {
  /** The distinct SQL texts. Statements refer to them by index. */
  readonly texts: readonly string[];
  readonly transactions: readonly LoggedTransaction<number>[];
  readonly isolation: Isolation | null;
}

export interface EntryResult {
  readonly isAccepted: boolean;
  /** The value of `TurnState.entries` after this entry. */
  readonly entries: number;
  /**
   * Digest of all rows written so far. It is part of the result because replicas compare the results of every slot, but compare states only
   * when they pause at the same slot.
   */
  readonly digest: number;
}

/** The read barrier: a query that waits until the replica is as up to date as the caller requires. It returns the replica's `WriterId`. */
export const BARRIER = null;

/** Converts transactions to their entry form, in which each distinct SQL text is stored once. */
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
