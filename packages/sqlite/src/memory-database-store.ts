import { StorageError } from '@synod/core';
import type { Database } from './database.js';
import { checkpointIn, type DatabaseStore, type Opener, type SnapshotReceiver, WAL_FLAG_OFFSETS } from './database-store.js';
import type { Connection } from './driver-types.js';
import { connect } from './load-driver.js';

const CHUNK_BYTES = 64 * 1024;

/** Keeps a database in memory. Used for simulations and for inspecting copies of a state. */
export class MemoryDatabaseStore implements DatabaseStore {
  create<Db extends Database>(opener: Opener<Db>): Db {
    return opener(':memory:');
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    const all = db.copier.serialize();
    return (function* () {
      for (let at = 0; at < all.length; at += CHUNK_BYTES) yield all.subarray(at, at + CHUNK_BYTES);
    })();
  }

  /** Opens a connection to a copy of the database, because an in-memory database has no WAL with which a reader could keep a snapshot. */
  readerOf(db: Database): Connection {
    return connect(db.copier.serialize());
  }

  receiveSnapshot(): SnapshotReceiver {
    const chunks: Uint8Array[] = [];
    return {
      add: (chunk) => chunks.push(chunk),
      open: (opener) => {
        if (chunks[0] !== undefined && checkpointIn(chunks[0]) !== undefined)
          throw new StorageError(
            'STATE_ELSEWHERE',
            'this database is stored in its own files, in the directory "state" next to the log. Open them with any SQLite tool, or take a backup from a running node',
          );
        // An in-memory database cannot have a WAL.
        return opener(Buffer.concat(chunks).fill(1, WAL_FLAG_OFFSETS.first, WAL_FLAG_OFFSETS.end));
      },
    };
  }
}
