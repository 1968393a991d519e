import type { SqlEnvironment } from '../deterministic-functions.js';
import type { Connection } from '../driver-types.js';
import { withGuardTriggers } from '../guard-triggers.js';
import { readSchema, reloadSchema } from '../schema-catalog.js';
import { quoteIdentifier, stripCommentsAndQuoted } from '../sql-text.js';

const FOREIGN_KEYS_ON = /^foreign_keys\s*[=(]\s*['"]?(on|1|true|yes)\b/i;
const QUOTED_ON = /^['"](on|1|true|yes)['"]$/i;
/** Matches a `CREATE TRIGGER` statement, finding its end the way SQLite does. */
const TRIGGER = /\bcreate\s+(temp\w*\s+)?trigger\b.*?;\s*end\b/gis;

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

/** True if the SQL has a pragma that turns foreign keys off. */
const disablesForeignKeys = (sql: string): boolean =>
  pragmasIn(sql).some((text) => /^foreign_keys\s*[=(]/i.test(text) && !FOREIGN_KEYS_ON.test(text));

/**
 * Executes the SQL of the `schema` or `migrate` option, and then `end`, in one transaction. Rolls back if anything throws.
 *
 * SQLite ignores `PRAGMA foreign_keys = OFF` inside a transaction, and rebuilding a table would then delete the rows that reference it. So
 * foreign keys are turned off before the transaction starts, and checked at the end.
 */
export const runMigration = (db: Connection, sql: readonly string[], option: 'schema' | 'migrate', end: () => void): void => {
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
    end();
    db.exec('COMMIT');
  } catch (error) {
    if (db.inTransaction) db.exec('ROLLBACK');
    if (Error.isError(error)) error.message = `${error.message}, in "${option}" of sqlite({ … })`;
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
