import type { Connection, Statement } from './driver.js';
import { bareOf, isSchemaChange, uncommented } from './parameters.js';
import { withRecursionLimit } from './recursion-limit.js';

const ROLLBACK = /\b((insert|update)\s+or|on\s+conflict)\s+rollback\b|\braise\s*\(\s*rollback\b/i;
const DEFERRED_KEY = /(?<!\bnot\s+)\bdeferrable\s+initially\s+deferred\b/i;

export const rollbackIn = (sql: string): boolean => ROLLBACK.test(bareOf(sql));

export const hasDeferredKey = (sql: string): boolean => DEFERRED_KEY.test(bareOf(sql));

/** Calls share a transaction, and are answered before it is committed. So none may end it, or make its commit fail. */
const HARMS = [
  [ROLLBACK, 'has ROLLBACK, which would take back other calls, too. Write ABORT instead: then the call throws, and nothing of it stays'],
  [
    DEFERRED_KEY,
    'has a foreign key that is INITIALLY DEFERRED, and would be checked only after callers have their answers. Leave these words out, and write rows before those that refer to them',
  ],
] as const;

/** What this SQL would do to other calls, and what to write instead: a sentence without its subject. */
export const harmIn = (sql: string): string | undefined => {
  const bare = bareOf(sql);
  return HARMS.find(([pattern]) => pattern.test(bare))?.[1];
};

/** Each call is a transaction of its own, and a temporary table would be gone after a restart. */
const NOT_YOURS =
  /^[\s;]*(begin|commit|end|rollback|savepoint|release|pragma|attach|detach|vacuum|create\s+(temp|[a-z\s]*(\btemp|['"`[]temp['"`\]])\s*\.))/i;
const QUOTED_TEMP = /^.temp.$/i;
/** Tables of this package, and what tells of the file. */
const NOT_DATA = /\b(_synod|pragma_)/i;

/** For a statement that writes. */
export const createsTemporary = (sql: string): boolean => NOT_YOURS.test(bareOf(sql, QUOTED_TEMP));

/** Throws what a call may not do. */
export const prepareForCall = (db: Connection, sql: string, limitsRecursion: boolean): Statement => {
  if (NOT_YOURS.test(bareOf(sql, QUOTED_TEMP))) throw new Error(`not allowed here, since each call is a transaction of its own: ${sql}`);
  if (NOT_DATA.test(uncommented(sql))) throw new Error(`not allowed here, since _synod and pragma_… may differ between nodes: ${sql}`);
  const harm = harmIn(sql);
  if (harm !== undefined) throw new Error(`this statement ${harm}: ${sql}`);
  const text = limitsRecursion && !isSchemaChange(sql) ? withRecursionLimit(sql) : sql;
  try {
    return db.prepareForCall?.(text) ?? db.prepare(text);
  } catch (cause) {
    throw cause instanceof RangeError ? new Error(`prepare takes one statement, and this is none, or several: ${sql}`, { cause }) : cause;
  }
};
