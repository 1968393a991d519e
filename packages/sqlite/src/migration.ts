import type { Connection } from './driver.js';
import { bareOf, quoted } from './parameters.js';
import { guardRowids } from './rowids.js';

const PRAGMA = /(?:^|;)\s*pragma\s+([^;]*)/gi;
/** Those that tools write into migrations, and that do the same at every node, whenever it has started. */
const HARMLESS = /^(foreign_keys|defer_foreign_keys|foreign_key_check|user_version|application_id)\b|^journal_mode\s*=\s*(wal|'')\s*$/i;
const KEYS_ON = /^foreign_keys\s*[=(]\s*(on|1|true|yes)\b/i;

const pragmasIn = (sql: string): readonly string[] => Array.from(bareOf(sql).matchAll(PRAGMA), ([, text]) => text as string);

/** Why this SQL cannot make or change tables, and what to write instead: a sentence without its subject. */
export const mistakeIn = (sql: string): string | undefined => {
  const setting = pragmasIn(sql).find((text) => !HARMLESS.test(text));
  if (setting !== undefined) return `has PRAGMA ${setting.trim()}, which would not hold at every node, or not for long. Leave it out`;
  return /(^|;)\s*(commit|begin(\s+(deferred|immediate|exclusive|transaction))*|end\s+transaction|vacuum|attach\b[^;]*)\s*(;|$)/i.test(
    bareOf(sql),
  )
    ? 'has BEGIN, COMMIT, VACUUM or ATTACH, and is one transaction already. Leave these statements out'
    : undefined;
};

export const turnsKeysOff = (sql: string): boolean =>
  pragmasIn(sql).some((text) => /^foreign_keys\s*[=(]/i.test(text) && !KEYS_ON.test(text));

/**
 * Executes the SQL of an option, and then `end`, in one transaction. If something throws, all stays as it was. Within a transaction SQLite ignores
 * `PRAGMA foreign_keys = OFF`, and to rebuild a table would delete the rows that refer to it. So that is done beforehand, and keys are checked at the end.
 */
export const changeTables = (
  db: Connection,
  sql: readonly string[],
  option: 'schema' | 'migrate',
  end: () => 'COMMIT' | 'ROLLBACK',
): void => {
  const areKeysOff = sql.some(turnsKeysOff);
  if (areKeysOff) db.pragma('foreign_keys = OFF');
  try {
    db.exec('BEGIN IMMEDIATE');
    for (const each of sql) {
      db.exec(each);
      if (areKeysOff || pragmasIn(each).some((text) => /^defer_foreign_keys/i.test(text))) checkKeys(db);
      db.pragma('defer_foreign_keys = OFF');
      dropTemporary(db);
      guardRowids(db);
    }
    db.exec(end());
  } catch (error) {
    if (db.inTransaction) db.exec('ROLLBACK');
    if (error instanceof Error) error.message = `${error.message}, in "${option}" of sqlite({ … })`;
    throw error;
  } finally {
    if (areKeysOff) db.pragma('foreign_keys = ON');
  }
};

/** A node that starts again would not have them. */
const dropTemporary = (db: Connection): void => {
  const made = "SELECT type, name FROM temp.sqlite_schema WHERE type <> 'index' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*'";
  for (const [type, name] of db.prepare(made).raw().all() as [string, string][]) db.exec(`DROP ${type} IF EXISTS temp.${quoted(name)}`);
};

const checkKeys = (db: Connection): void => {
  const found = db.prepare('SELECT "table", parent FROM pragma_foreign_key_check').raw().get() as readonly [string, string] | undefined;
  if (found !== undefined) throw new Error(`rows of ${found[0]} would refer to rows that ${found[1]} does not have`);
};
