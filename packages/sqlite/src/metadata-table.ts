import { digestText } from '@synod/core/internal';
import type { Connection, Statement } from './driver-types.js';
import { readSchema } from './schema-catalog.js';
import { schemaDigest } from './schema-digest.js';

export const INTERNAL_TABLES_SQL = `
  CREATE TABLE _synod (id INTEGER PRIMARY KEY CHECK (id = 0), next INTEGER NOT NULL, version INTEGER NOT NULL, knows INTEGER NOT NULL, digest INTEGER NOT NULL, made INTEGER NOT NULL, come INTEGER NOT NULL);
  CREATE TABLE _synod_results (first INTEGER PRIMARY KEY, results BLOB NOT NULL);
  INSERT INTO _synod VALUES (0, 0, 1, 0, 0, 0, 0);`;

export const createInternalTables = (db: Connection): void => {
  db.exec(`BEGIN IMMEDIATE; ${INTERNAL_TABLES_SQL}`);
  db.prepare('UPDATE _synod SET digest = ?, made = ?').run(schemaDigest(readSchema(db)), digestText(''));
  db.exec('COMMIT');
};

type Key = 'format' | 'failedVersion' | 'turn';

/**
 * A replicated key-value table for this package's own bookkeeping. Database files from earlier releases lack it; the first `set` creates
 * it.
 */
export class MetadataTable {
  #exists: boolean;
  #replace: Statement | undefined;

  constructor(private readonly db: Connection) {
    this.#exists = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = '_synod_metadata'").get() !== undefined;
  }

  get<T>(key: Key): T | undefined {
    if (!this.#exists) return undefined;
    const json = this.db.prepare('SELECT value FROM _synod_metadata WHERE key = ?').pluck().get(key) as string | undefined;
    return json === undefined ? undefined : (JSON.parse(json) as T);
  }

  /** Stores a value. Call it only in a transaction that either commits or stops the node on failure. */
  set(key: Key, value: unknown): void {
    if (!this.#exists) this.db.exec('CREATE TABLE _synod_metadata (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID');
    this.#exists = true;
    this.#replace ??= this.db.prepare('REPLACE INTO _synod_metadata VALUES (?, ?)');
    this.#replace.run(key, JSON.stringify(value));
  }
}
