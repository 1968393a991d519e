import { StorageError } from '@synod/core';
import { Database } from './database.js';
import { CHECKPOINT_PREFIX, type DatabaseStore, type OpenArguments, type SnapshotReceiver } from './database-store.js';
import { connect } from './driver.js';
import type { Connection } from './driver-types.js';

const CHUNK_BYTES = 64 * 1024;
/**
 * Offsets of the two header bytes that mark a database as using a WAL, which in-memory databases do not support.
 * (https://www.sqlite.org/fileformat2.html#database_header)
 */
const WAL_FLAG_OFFSETS = { first: 18, end: 20 };

/** Keeps a database in memory. Used for simulations and for inspecting copies of a state. */
export class MemoryDatabaseStore implements DatabaseStore {
  begin(...how: OpenArguments): Database {
    return new Database(':memory:', ...how);
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    const all = db.serialized();
    return (function* () {
      for (let at = 0; at < all.length; at += CHUNK_BYTES) yield all.subarray(at, at + CHUNK_BYTES);
    })();
  }

  /** An in-memory database has no WAL that could pin a snapshot, so the reader gets a copy. */
  readerOf(db: Database): Connection {
    return connect(db.serialized());
  }

  take(): SnapshotReceiver {
    const pieces: Uint8Array[] = [];
    return {
      add: (piece) => pieces.push(piece),
      open: (...how) => {
        if (
          Buffer.from((pieces[0] ?? Buffer.alloc(0)).subarray(0, 64))
            .toString('latin1')
            .startsWith(CHECKPOINT_PREFIX)
        )
          throw new StorageError(
            'STATE_ELSEWHERE',
            'this database is stored in its own files, in the directory "state" next to the log. Open them with any SQLite tool, or take a backup from a running node',
          );
        return new Database(Buffer.concat(pieces).fill(1, WAL_FLAG_OFFSETS.first, WAL_FLAG_OFFSETS.end), ...how);
      },
    };
  }
}
