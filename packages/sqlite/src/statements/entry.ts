import { verbOf } from '../sql-text.js';
import type { EntryHeader } from './write-turn-state.js';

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

/** The reason why a log entry needs a SQLite transaction of its own, instead of sharing one with other entries. */
export type Isolation = 'foreign keys off' | 'vacuum';

/**
 * A log command with a batch of transactions that one node has already run speculatively. It takes effect only if no other write has been
 * applied since they ran, which replicas check with the write count `base`.
 */
export interface SqlLogEntry extends EntryHeader {
  /** The distinct SQL texts. Statements refer to them by index. */
  readonly texts: readonly string[];
  readonly transactions: readonly LoggedTransaction<number>[];
  readonly isolation: Isolation | null;
  /**
   * The SQLite version of the node that first ran the transactions. Entries from releases up to commit baf7f6f7 lack it, and a replica
   * never skips a transaction of such an entry that fails in replay.
   */
  readonly sqlite?: string;
}

export interface EntryResult {
  readonly isAccepted: boolean;
  /** Number of log entries of SQL statements that the replica has applied, including this one. */
  readonly entries: number;
  /**
   * Digest of all rows written so far. Putting it in the result detects divergence early: replicas compare their results at every slot, but
   * their states only when they pause at the same slot.
   */
  readonly digest: number;
  /** The indexes of the entry's transactions that failed on this replica and were skipped, if there are any. */
  readonly skipped?: readonly number[];
}

/** The read barrier: a query that waits until the replica is as up to date as the caller requires. It returns the replica's `WriterId`. */
export const BARRIER = null;

/** True if the entry only deletes data, or only manages the write turn. A `VACUUM` needs room for a copy. */
export const onlyRemoves = ({ texts, isolation }: SqlLogEntry): boolean =>
  isolation !== 'vacuum' && texts.every((sql) => /^(delete|drop)$/.test(verbOf(sql)));

/** Packs transactions for a log entry: each distinct SQL text is stored once, and statements refer to it by index. */
export const packTransactions = (all: readonly LoggedTransaction[]): Pick<SqlLogEntry, 'texts' | 'transactions'> => {
  const indexes = new Map<string, number>();
  const indexOf = (sql: string): number => {
    return indexes.getOrInsertComputed(sql, () => indexes.size);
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

export const unpackTransactions = ({ texts, transactions }: SqlLogEntry): readonly LoggedTransaction[] =>
  transactions.map(([time, seed, defersKeys, statements]) => [
    time,
    seed,
    defersKeys,
    statements.map(([index, values]) => [texts[index] as string, values]),
  ]);
