import type { At } from '@synod/core';
import { encodeReply } from '../calls.js';
import type { Database } from '../database.js';
import { type Entry, type EntryResult, unpackTransactions } from './entry.js';
import { Executor } from './executor.js';
import { advanceTurn } from './write-turn.js';

/**
 * Applies a log entry and returns its encoded result. Every replica replays the statements, including the replica that first ran them. If a
 * statement fails, this throws and the node stops, because the transaction may already have been acknowledged.
 */
export const applyEntry = (db: Database, entry: Entry, { index, time }: At): Uint8Array => {
  const { isolation } = entry;
  // An isolated entry needs a commit before and after it, and the commands of one slot must be committed together.
  const isBlocked = db.hasKeysOff || (isolation !== null && db.progress.countIn(index) > 0);
  const hasWrites = entry.transactions.length > 0 || isolation !== null;
  const { state, isAccepted } = advanceTurn(db.turn, entry, { base: isBlocked ? undefined : db.base, time, hasWrites });
  if (isAccepted && isolation === 'vacuum') db.vacuum();
  if (isAccepted && isolation === 'foreign keys off') db.turnKeysOff();
  return db.call(
    index,
    () => {
      if (isAccepted) for (const transaction of unpackTransactions(entry)) Executor.of(db).replay(transaction);
      db.turn = state;
      return encodeReply({ value: { isAccepted, entries: state.entries, digest: db.runner.digest } satisfies EntryResult });
    },
    (cause) => {
      const advice = 'If the SQLite of this node is older than that of the others, update it';
      throw new Error(`a logged statement failed on this replica: ${(cause as Error).message}. ${advice}`, { cause });
    },
  );
};
