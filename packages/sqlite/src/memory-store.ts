import { StorageError } from '@synod/core';
import { Database } from './database.js';
import { CHECKPOINT_PREFIX, type DatabaseStore, type OpenArguments, type SnapshotReceiver } from './database-store.js';
import type { Connection } from './driver-types.js';
import { connect } from './load-driver.js';

const CHUNK_BYTES = 64 * 1024;
/**
 * Offsets of the two header bytes that mark a database as using a WAL, which in-memory databases do not support.
 * (https://www.sqlite.org/fileformat2.html#database_header)
 */
const WAL_FLAG_OFFSETS = { first: 18, end: 20 };

/** Keeps a database in memory. Used for simulations and for inspecting copies of a state. */
export class MemoryDatabaseStore implements DatabaseStore {
  create(...args: OpenArguments): Database {
    return new Database(':memory:', ...args);
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    const all = db.serialize();
    return (function* () {
      for (let at = 0; at < all.length; at += CHUNK_BYTES) yield all.subarray(at, at + CHUNK_BYTES);
    })();
  }

  /** Opens a connection to a copy of the database, because an in-memory database has no WAL with which a reader could keep a snapshot. */
  readerOf(db: Database): Connection {
    return connect(db.serialize());
  }

  receiveSnapshot(): SnapshotReceiver {
    const chunks: Uint8Array[] = [];
    return {
      add: (chunk) => chunks.push(chunk),
      open: (...args) => {
        if (
          Buffer.from((chunks[0] ?? Buffer.alloc(0)).subarray(0, 64))
            .toString('latin1')
            .startsWith(CHECKPOINT_PREFIX)
        )
          throw new StorageError(
            'STATE_ELSEWHERE',
            'this database is stored in its own files, in the directory "state" next to the log. Open them with any SQLite tool, or take a backup from a running node',
          );
        return new Database(Buffer.concat(chunks).fill(1, WAL_FLAG_OFFSETS.first, WAL_FLAG_OFFSETS.end), ...args);
      },
    };
  }
}
