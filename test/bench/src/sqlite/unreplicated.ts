import { join } from 'node:path';
import { connect } from '../../../../packages/sqlite/dist/load-driver.js';
import type { Target } from '../closed-loop.js';
import { INSERT, SCHEMA } from './node.js';

/** One database, without replication, that syncs each write. */
export const sqliteAlone = (directory: string, bytes: number): Target => {
  const db = connect(join(directory, 'alone.sqlite'));
  db.pragma('journal_mode = WAL');
  db.pragma('synchronous = FULL');
  db.exec(SCHEMA);
  const insert = db.prepare(INSERT);
  const last = db.prepare('SELECT * FROM items ORDER BY id DESC LIMIT 1');
  const value = 'x'.repeat(bytes);
  return { put: async () => insert.run(value), get: async () => last.get() };
};
