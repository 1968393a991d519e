import type { At } from '@synod/core';
import { encodeReply } from '../call-types.js';
import type { Database } from '../database.js';
import type { Entry, EntryResult } from './entry.js';
import { replayEntry, type SkippedTransaction } from './entry-replay.js';
import { advanceTurn, entryId, nodeOf } from './write-lease-state.js';

const skipWarning = ({ writer }: Entry, slot: number, { error }: SkippedTransaction): string =>
  `skipped a transaction in slot ${slot} that succeeded on ${nodeOf(writer)} and fails here: ${error.message}. The two databases differ, and the one in the minority will be replaced. Check the disks of both nodes`;

/**
 * Applies a log entry of SQL statements and returns its encoded result. The statements are replayed, unless this node ran them itself and
 * still has their uncommitted changes. `warn` logs a warning for the operator.
 */
export const applyEntry = (db: Database, entry: Entry, { index, time }: At, warn: (message: string) => void): Uint8Array => {
  const { isolation } = entry;
  // A VACUUM or foreign-keys-off entry needs its own SQLite transaction, but the commands of one slot must commit together. So reject such
  // an entry unless it is the first in its slot, and reject any entry while foreign keys are off.
  const isBlocked = db.foreignKeysOff || (isolation !== null && db.progress.countIn(index) > 0);
  const hasWrites = entry.transactions.length > 0 || isolation !== null;
  const { state, isAccepted } = advanceTurn(db.turn, entry, { base: isBlocked ? undefined : db.base, time, hasWrites });
  if (isAccepted && isolation === 'vacuum') db.vacuum();
  if (isAccepted && isolation === 'foreign keys off') db.disableForeignKeys();
  // Commit other pending writes first. If a transaction fails in the replay below, all uncommitted writes are rolled back, and only those
  // of SQL entries can be redone.
  if (isAccepted && hasWrites && db.uncommittedEntries === undefined && db.progress.countIn(index) === 0) db.commit();
  return db.callEntry(index, isAccepted ? entryId(entry) : undefined, (isApplied) => {
    if (isApplied) db.uncommittedEntries?.push(entry);
    const skipped = isAccepted && !isApplied ? replayEntry(db, entry) : [];
    db.turn = state;
    const result: EntryResult = { isAccepted, entries: state.entries, digest: db.runner.digest };
    if (skipped[0] === undefined) return encodeReply({ value: result });
    warn(skipWarning(entry, index, skipped[0]));
    return encodeReply({ value: { ...result, skipped: skipped.map(({ index }) => index) } satisfies EntryResult });
  });
};
