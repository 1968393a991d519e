import type { SqlEnvironment } from '../deterministic-functions.js';
import type { Connection } from '../driver-types.js';
import { withGuardTriggers } from '../guard-triggers.js';
import { isError } from '../is-error.js';
import { readSchema, reloadSchema } from '../schema-catalog.js';
import { quoteIdentifier, stripCommentsAndQuoted } from '../sql-text.js';

/** Pragmas allowed in a schema migration: migration tools emit them, and they behave the same on every node, whenever it started. */
const HARMLESS_PRAGMAS =
  /^(foreign_keys|defer_foreign_keys|foreign_key_check|user_version|application_id)\b|^journal_mode\s*=\s*(wal|'')\s*$/i;
const FOREIGN_KEYS_ON = /^foreign_keys\s*[=(]\s*['"]?(on|1|true|yes)\b/i;
const QUOTED_ON = /^['"](on|1|true|yes)['"]$/i;
/** Matches a `CREATE TRIGGER` statement, finding its end the way SQLite does. */
const TRIGGER = /\bcreate\s+(temp\w*\s+)?trigger\b.*?;\s*end\b/gis;
const TRANSACTION_CONTROL = /^(begin|commit|end|rollback(?!.*\bto\b)|vacuum|attach)\b/is;

const refuseInSchema = (): never => {
  throw new Error(
    'the schema uses the current time or randomness, which would differ between nodes, because each node creates the tables by itself. Specify such values explicitly, also for columns with a default, or insert these rows in a write',
  );
};

/** The `SqlEnvironment` in effect while the initial schema is created. It throws on any use of time or randomness. */
export const INITIAL_SCHEMA_ENVIRONMENT: SqlEnvironment = {
  get time() {
    return refuseInSchema();
  },
  random: refuseInSchema,
};

/** Splits SQL into statements, with quoted text and trigger definitions removed. */
const statementsIn = (sql: string): readonly string[] =>
  stripCommentsAndQuoted(sql, QUOTED_ON)
    .replace(TRIGGER, '')
    .split(';')
    .map((each) => each.trim());

const pragmasIn = (sql: string): readonly string[] => statementsIn(sql).flatMap((each) => /^pragma\b\s*(.*)/is.exec(each)?.[1] ?? []);

/**
 * Checks SQL for use as a schema or migration. If it is not allowed, returns the reason and the remedy, as the rest of a sentence whose
 * subject the caller adds.
 */
export const migrationProblem = (sql: string): string | undefined => {
  const setting = pragmasIn(sql).find((text) => !HARMLESS_PRAGMAS.test(text));
  if (setting !== undefined) return `has PRAGMA ${setting}, which would not take effect on every node, or would not persist. Remove it`;
  const other = statementsIn(sql).find((each) => TRANSACTION_CONTROL.test(each));
  return other && `has ${other}, but already runs as one transaction. Remove BEGIN, COMMIT, END, ROLLBACK, VACUUM and ATTACH`;
};

/** True if the SQL has a pragma that turns foreign keys off. */
export const disablesForeignKeys = (sql: string): boolean =>
  pragmasIn(sql).some((text) => /^foreign_keys\s*[=(]/i.test(text) && !FOREIGN_KEYS_ON.test(text));

/**
 * Executes the SQL of the `schema` or `migrate` option, and then `end`, in one transaction. Rolls back if anything throws.
 *
 * SQLite ignores `PRAGMA foreign_keys = OFF` inside a transaction, and rebuilding a table would then delete the rows that reference it. So
 * foreign keys are turned off before the transaction starts, and checked at the end.
 */
export const runMigration = (
  db: Connection,
  sql: readonly string[],
  option: 'schema' | 'migrate',
  end: () => 'COMMIT' | 'ROLLBACK',
): void => {
  const areKeysOff = sql.some(disablesForeignKeys);
  if (areKeysOff) db.pragma('foreign_keys = OFF');
  try {
    db.exec('BEGIN IMMEDIATE');
    for (const each of sql) {
      withGuardTriggers(db, () => {
        db.exec(each);
        dropTemporary(db);
        return { schema: readSchema(db) };
      });
      if (areKeysOff || pragmasIn(each).some((text) => /^defer_foreign_keys/i.test(text))) checkForeignKeys(db);
      db.pragma('defer_foreign_keys = OFF');
    }
    db.exec(end());
  } catch (error) {
    if (db.inTransaction) db.exec('ROLLBACK');
    if (isError(error)) error.message = `${error.message}, in "${option}" of sqlite({ … })`;
    throw error;
  } finally {
    if (areKeysOff) db.pragma('foreign_keys = ON');
    reloadSchema(db);
  }
};

/** Drops the user's temporary objects, which a restarted node would not have. */
const dropTemporary = (db: Connection): void => {
  // SQLite refuses to drop the temporary `sqlite_sequence` table, and it would shadow the one in the main database.
  if (db.prepare("SELECT 1 FROM temp.sqlite_schema WHERE name = 'sqlite_sequence'").get() !== undefined)
    throw new Error('a temporary table has AUTOINCREMENT, which would leave state behind until the next start. Remove AUTOINCREMENT');
  const temporaryObjectsSql =
    "SELECT type, name FROM temp.sqlite_schema WHERE type <> 'index' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*'";
  for (const [type, name] of db.prepare(temporaryObjectsSql).raw().all() as [string, string][])
    db.exec(`DROP ${type} IF EXISTS temp.${quoteIdentifier(name)}`);
};

const checkForeignKeys = (db: Connection): void => {
  const found = db.prepare('SELECT "table", parent FROM pragma_foreign_key_check').raw().get() as readonly [string, string] | undefined;
  if (found !== undefined) throw new Error(`rows of ${found[0]} would refer to rows that ${found[1]} does not have`);
};
