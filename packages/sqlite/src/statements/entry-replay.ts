import { extendDigest } from '@synod/core/internal';
import type { Database } from '../database.js';
import { sqliteVersion } from '../load-driver.js';
import { errorCodeOf, isLocalFailure } from '../result-codes.js';
import { type SqlLogEntry, unpackTransactions } from './entry.js';

/** A transaction that succeeded on the node that first ran it, but failed on this replica. `index` is its position in the log entry. */
export interface SkippedTransaction {
  readonly index: number;
  readonly error: Error;
}

/**
 * True if `error` shows that this replica's data differs from that of the node that first ran the entry. If the two run different SQLite
 * versions, only a constraint violation shows that, because other errors may come from SQL that this version lacks.
 */
const provesDivergence = ({ sqlite }: SqlLogEntry, error: unknown): boolean => {
  if (sqlite === undefined) return false;
  return errorCodeOf(error).startsWith(sqlite === sqliteVersion() ? 'SQLITE_' : 'SQLITE_CONSTRAINT');
};

const without = (entry: SqlLogEntry, skipped: readonly SkippedTransaction[], end = entry.transactions.length): SqlLogEntry => ({
  ...entry,
  transactions: entry.transactions.slice(0, end).filter((_, i) => skipped.every(({ index }) => index !== i)),
});

/**
 * Replays the transactions of an accepted entry, and returns the ones that it skipped.
 *
 * A transaction fails here only if this replica or its origin has diverged. Stopping would let one corrupt origin stop all healthy replicas,
 * so the replica skips the transaction and changes its digest. Divergence detection then repairs the side that is in the minority. Any other
 * failure throws.
 */
export const replayEntry = (db: Database, entry: SqlLogEntry): readonly SkippedTransaction[] => {
  const { executor, runner, uncommittedEntries } = db;
  const skipped: SkippedTransaction[] = [];
  for (const [index, transaction] of unpackTransactions(entry).entries()) {
    const { digest } = runner;
    try {
      executor.replay(transaction);
    } catch (cause) {
      if (isLocalFailure(cause)) throw cause;
      if (uncommittedEntries === undefined || !provesDivergence(entry, cause)) {
        const advice = 'If the SQLite of this node is older than that of the others, update it';
        throw new Error(`a logged statement failed on this replica: ${(cause as Error).message}. ${advice}`, { cause });
      }
      // Skip the failed transaction by rolling everything back and redoing the earlier ones. A savepoint instead would slow down every
      // entry.
      db.restartTransaction([...uncommittedEntries, without(entry, skipped, index)]);
      runner.digest = extendDigest(digest, index + 1);
      skipped.push({ index, error: cause as Error });
    }
  }
  uncommittedEntries?.push(skipped.length === 0 ? entry : without(entry, skipped));
  return skipped;
};
