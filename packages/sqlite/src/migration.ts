import type { Connection } from './driver.js';
import { guarded } from './guards.js';
import { bareOf, quoted } from './parameters.js';

/** Those that tools write into migrations, and that do the same at every node, whenever it has started. */
const HARMLESS = /^(foreign_keys|defer_foreign_keys|foreign_key_check|user_version|application_id)\b|^journal_mode\s*=\s*(wal|'')\s*$/i;
const KEYS_ON = /^foreign_keys\s*[=(]\s*['"]?(on|1|true|yes)\b/i;
const QUOTED_ON = /^['"](on|1|true|yes)['"]$/i;
/** As SQLite finds its end. */
const TRIGGER = /\bcreate\s+(temp\w*\s+)?trigger\b.*?;\s*end\b/gis;
const OF_TRANSACTIONS = /^(begin|commit|end|rollback(?!.*\bto\b)|vacuum|attach)\b/is;

/** Without what is quoted, and without triggers. */
const statementsIn = (sql: string): readonly string[] =>
  bareOf(sql, QUOTED_ON)
    .replace(TRIGGER, '')
    .split(';')
    .map((each) => each.trim());

const pragmasIn = (sql: string): readonly string[] => statementsIn(sql).flatMap((each) => /^pragma\b\s*(.*)/is.exec(each)?.[1] ?? []);

/** Why this SQL cannot make or change tables, and what to write instead: a sentence without its subject. */
export const mistakeIn = (sql: string): string | undefined => {
  const setting = pragmasIn(sql).find((text) => !HARMLESS.test(text));
  if (setting !== undefined) return `has PRAGMA ${setting}, which would not hold at every node, or not for long. Leave it out`;
  const other = statementsIn(sql).find((each) => OF_TRANSACTIONS.test(each));
  return other && `has ${other}, and is one transaction already. Leave out BEGIN, COMMIT, END, ROLLBACK, VACUUM and ATTACH`;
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
      guarded(db, () => {
        db.exec(each);
        dropTemporary(db);
      });
      if (areKeysOff || pragmasIn(each).some((text) => /^defer_foreign_keys/i.test(text))) checkKeys(db);
      db.pragma('defer_foreign_keys = OFF');
    }
    db.exec(end());
  } catch (error) {
    if (db.inTransaction) db.exec('ROLLBACK');
    if (error instanceof Error) error.message = `${error.message}, in "${option}" of sqlite({ … })`;
    throw error;
  } finally {
    if (areKeysOff) db.pragma('foreign_keys = ON');
    rereadTables(db);
  }
};

/** Executes one statement of a call that changes tables. If it throws, all stays as it was, for the call may catch that. */
export const changeInCall = <T>(db: Connection, run: () => T): T => {
  db.exec('SAVEPOINT change');
  try {
    return guarded(db, run);
  } catch (error) {
    if (db.inTransaction) db.exec('ROLLBACK TO change');
    throw error;
  } finally {
    if (db.inTransaction) db.exec('RELEASE change');
  }
};

/** SQLite plans by what `ANALYZE` has found even after that was taken back; other nodes would not, and may find rows in another order. */
export const rereadTables = (db: Connection): void => void db.pragma('writable_schema = RESET');

/** A node that starts again would not have them. */
const dropTemporary = (db: Connection): void => {
  // SQLite would not let it go, and it would hide that of the database.
  if (db.prepare("SELECT 1 FROM temp.sqlite_schema WHERE name = 'sqlite_sequence'").get() !== undefined)
    throw new Error('a temporary table has AUTOINCREMENT, of which something would stay until the next start. Leave that word out');
  const made = "SELECT type, name FROM temp.sqlite_schema WHERE type <> 'index' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*'";
  for (const [type, name] of db.prepare(made).raw().all() as [string, string][]) db.exec(`DROP ${type} IF EXISTS temp.${quoted(name)}`);
};

const checkKeys = (db: Connection): void => {
  const found = db.prepare('SELECT "table", parent FROM pragma_foreign_key_check').raw().get() as readonly [string, string] | undefined;
  if (found !== undefined) throw new Error(`rows of ${found[0]} would refer to rows that ${found[1]} does not have`);
};
