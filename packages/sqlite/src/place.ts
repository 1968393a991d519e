import type { Database } from './database.js';
import type { Moment } from './same-everywhere.js';

/** How a database is opened: the SQL that makes the tables of a new one, and what its functions of time and chance answer. */
export type Opening = readonly [schema: string, moment: () => Moment];

/** A database that comes piece by piece, or where it is. */
export interface Taken {
  add(piece: Uint8Array): void;
  /** All has come. Throws `StorageError` (`STATE_LOST`) if it is not where it was. */
  open(...how: Opening): Database;
}

/** What a checkpoint begins with. Then come the number of the file, how far of the log it had come, and its version. */
export const CHECKPOINT = 'synod sqlite ';

/** Where the database of a node is. */
export interface Place {
  /** Present if it outlives the process. */
  readonly onDisk?: {
    /** Returns what finds again what the database has, and begins to make that durable. */
    checkpoint(db: Database): Uint8Array;
    /** Resolves once it is. */
    sync(): Promise<void>;
    /** The last checkpoint is durable itself. */
    saved(db: Database): void;
    /** Nobody reads pages any more. */
    close(): void;
  };
  /** A new one. */
  begin(...how: Opening): Database;
  /** All of it as it is now, for `take`. */
  pagesOf(db: Database): Iterable<Uint8Array>;
  take(): Taken;
}
