import type { At } from '@synod/core';
import { encodeReply } from '../calls.js';
import type { Database } from '../database.js';
import { type Entry, type EntryResult, unpackTransactions } from './entry.js';
import { Executor } from './executor.js';
import { advanceTurn, entryId } from './write-turn.js';

const replay = (db: Database, entry: Entry): void => {
  const executor = Executor.of(db);
  try {
    for (const transaction of unpackTransactions(entry)) executor.replay(transaction);
  } catch (cause) {
    const advice = 'If the SQLite of this node is older than that of the others, update it';
    throw new Error(`a logged statement failed on this replica: ${(cause as Error).message}. ${advice}`, { cause });
  }
};

/**
 * Applies a log entry and returns its encoded result. Every replica replays the statements, unless it still has them as its draft. If a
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
  return db.callEntry(index, isAccepted ? entryId(entry) : undefined, (isApplied) => {
    if (isAccepted && !isApplied) replay(db, entry);
    db.turn = state;
    return encodeReply({ value: { isAccepted, entries: state.entries, digest: db.runner.digest } satisfies EntryResult });
  });
};
