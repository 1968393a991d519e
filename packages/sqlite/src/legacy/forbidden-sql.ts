import type { Connection, Statement } from '../driver-types.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { hasDeferredKey, isSchemaChange, stripComments, stripCommentsAndQuoted, usesRollback } from '../sql-text.js';

/**
 * SQL that the application's write functions may not use. Their calls share one SQLite transaction and are answered before it commits, so
 * no call may end that transaction or make its commit fail.
 */
const FORBIDDEN_PATTERNS = [
  {
    isIn: usesRollback,
    replicatedText:
      'has ROLLBACK, which would take back other calls, too. Write ABORT instead: then the call throws, and nothing of it stays',
  },
  {
    isIn: hasDeferredKey,
    replicatedText:
      'has a foreign key that is INITIALLY DEFERRED, and would be checked only after callers have their answers. Leave these words out, and write rows before those that refer to them',
  },
] as const;

/** Statements that a call may not run: each call is already its own transaction, and a temporary table would be gone after a restart. */
const FORBIDDEN_STATEMENTS =
  /^[\s;]*(begin|commit|end|rollback|savepoint|release|pragma|attach|detach|vacuum|create\s(\s*temp|[a-z\s]*(\btemp|['"`[]temp['"`\]])\s*\.))/i;
const QUOTED_TEMP = /^.temp.$/i;
/** Matches this package's internal tables and the `pragma_` tables, which describe the local file. */
const INTERNAL_TABLES = /\b(_synod|pragma_)/i;

/**
 * Prepares a statement of a named write. Throws if the statement is not allowed in a call. These messages become results, which a replay
 * must reproduce and no caller receives, so they must not change.
 */
export const prepareForCall = (db: Connection, sql: string, limitsRecursion: boolean): Statement => {
  if (FORBIDDEN_STATEMENTS.test(stripCommentsAndQuoted(sql, QUOTED_TEMP)))
    throw new Error(`not allowed here, since each call is a transaction of its own: ${sql}`);
  if (INTERNAL_TABLES.test(stripComments(sql)))
    throw new Error(`not allowed here, since _synod and pragma_… may differ between nodes: ${sql}`);
  const problem = FORBIDDEN_PATTERNS.find(({ isIn }) => isIn(sql))?.replicatedText;
  if (problem !== undefined) throw new Error(`this statement ${problem}: ${sql}`);
  const text = limitsRecursion && !isSchemaChange(sql) ? withRecursionLimit(sql) : sql;
  try {
    return db.prepareForCall?.(text) ?? db.prepare(text);
  } catch (cause) {
    throw (cause as Error).name === 'RangeError'
      ? new Error(`prepare takes one statement, and this is none, or several: ${sql}`, { cause })
      : cause;
  }
};
