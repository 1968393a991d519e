import type { Connection } from './driver.js';

type Key = 'format' | 'failedVersion' | 'turn';

/** Replicated values of this package that files of earlier releases do not have. The first `set` creates their table. */
export class Metadata {
  #exists: boolean;

  constructor(private readonly db: Connection) {
    this.#exists = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = '_synod_metadata'").get() !== undefined;
  }

  get<T>(key: Key): T | undefined {
    if (!this.#exists) return undefined;
    const json = this.db.prepare('SELECT value FROM _synod_metadata WHERE key = ?').pluck().get(key) as string | undefined;
    return json === undefined ? undefined : (JSON.parse(json) as T);
  }

  /** Call it only in a transaction that commits, or whose failure stops the node. */
  set(key: Key, value: unknown): void {
    if (!this.#exists) this.db.exec('CREATE TABLE _synod_metadata (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID');
    this.#exists = true;
    this.db.prepare('REPLACE INTO _synod_metadata VALUES (?, ?)').run(key, JSON.stringify(value));
  }
}
