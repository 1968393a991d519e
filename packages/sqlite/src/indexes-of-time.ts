import type { Connection } from './driver.js';
import { bareOf } from './parameters.js';

// SQLite keeps the present time out of indexes and generated columns, but not with the functions of time that it has here.

const PRESENT = /'(now|subsec|subsecond)'/;
const ANY_TIME = /\b(date|time|datetime|julianday|unixepoch|timediff|strftime)\s*\(/;
const INDEX = /\bcreate\s+(unique\s+)?index\b[^;]*/;
/** As far as its first comma: what comes later may be the default of another column. */
const GENERATED = /\b(create|alter)\s+table\b[^;]*\bas\s*\((?!\s*(select|values|with|order|partition)\b)[^,;]*/;

const KEPT = new RegExp(`^${PRESENT.source}$`, 'i');
const OF_NOW = new RegExp(
  `(${INDEX.source}|${GENERATED.source})${ANY_TIME.source}((?<=strftime\\s*\\()\\s*''\\s*,?)?\\s*(\\)|${PRESENT.source})`,
  'i',
);
const MAY_BE_OF_TIME = new RegExp(String.raw`(${INDEX.source}|^create table\b.*\bas\s*\(.*)${ANY_TIME.source}`, 'is');

export const makesIndexOfNow = (sql: string): boolean => OF_NOW.test(bareOf(sql, KEPT));

/**
 * Whether an index that does not fit its row may be so at every node: a column of which it takes the date may hold `'now'`. Otherwise the file of this
 * node is damaged, and the others execute the call.
 */
export const isStaleIndex = (db: Connection, error: unknown): boolean => {
  if ((error as { readonly code?: unknown }).code !== 'SQLITE_CORRUPT_INDEX') return false;
  try {
    const schema = db.prepare('SELECT sql FROM sqlite_schema WHERE sql NOT NULL').pluck().all() as string[];
    return schema.some((sql) => MAY_BE_OF_TIME.test(bareOf(sql)));
  } catch {
    return false;
  }
};
