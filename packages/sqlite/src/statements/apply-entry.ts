import type { LogPosition } from '@synod/core';
import type { Database } from '../database.js';
import { encodeReply } from '../encoded-reply.js';
import { errorCodeOf } from '../result-codes.js';
import type { EntryResult, SqlLogEntry } from './entry.js';
import { replayEntry, type SkippedTransaction } from './entry-replay.js';
import { vacuum } from './vacuum.js';
import { advanceTurn, entryId, nodeOf } from './write-turn-state.js';

const skipWarning = ({ writer }: SqlLogEntry, slot: number, { error }: SkippedTransaction): string =>
  `skipped a transaction in slot ${slot} that succeeded on ${nodeOf(writer)} and fails here with ${errorCodeOf(error)}. The two databases differ, and the one in the minority will be replaced. Check the disks of both nodes`;

/** Makes the writes of an accepted entry. They are replayed, unless this node ran them itself and still has their uncommitted changes. */
const write = (db: Database, entry: SqlLogEntry, isFirstInSlot: boolean): readonly SkippedTransaction[] => {
  if (db.promoteDraftOf(entryId(entry))) {
    db.uncommittedEntries?.push(entry);
    return [];
  }
  if (entry.isolation === 'vacuum') vacuum(db);
  if (entry.isolation === 'foreign keys off') db.disableForeignKeys();
  // Commit other pending writes first. If the replay fails, all uncommitted writes are rolled back, and only those of entries can be
  // redone.
  if (db.uncommittedEntries === undefined && isFirstInSlot) db.commit();
  db.begin();
  return replayEntry(db, entry);
};

/** Applies a log entry of SQL statements and returns its encoded result. `warn` logs a warning for the operator. */
export const applyEntry = (db: Database, entry: SqlLogEntry, { index, time }: LogPosition, warn: (message: string) => void): Uint8Array =>
  db.applyEntry(index, () => {
    const isFirstInSlot = db.progress.executedCallsIn(index) === 0;
    // A VACUUM or foreign-keys-off entry needs its own SQLite transaction, but the commands of one slot must commit together. So reject
    // such an entry unless it is the first in its slot, and reject any entry while foreign keys are off.
    const isBlocked = db.foreignKeysOff || (entry.isolation !== null && !isFirstInSlot);
    const hasWrites = entry.transactions.length > 0 || entry.isolation !== null;
    const { state, isAccepted } = advanceTurn(db.turn, entry, { base: isBlocked ? undefined : db.base, time, hasWrites });
    const skipped = isAccepted && hasWrites ? write(db, entry, isFirstInSlot) : [];
    db.turn = state;
    const result: EntryResult = { isAccepted, entries: state.entries, digest: db.runner.digest };
    if (skipped[0] === undefined) return encodeReply({ value: result });
    warn(skipWarning(entry, index, skipped[0]));
    return encodeReply({ value: { ...result, skipped: skipped.map(({ index }) => index) } satisfies EntryResult });
  });
