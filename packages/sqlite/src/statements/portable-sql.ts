import type { Connection } from '../driver-types.js';
import { connect } from '../load-driver.js';
import { isLocalFailure, refuse } from '../result-codes.js';
import { namesBeforeParenthesis, stripComments, stripCommentsAndQuoted } from '../sql-text.js';
import type { StatementBytecode } from './statement-bytecode.js';

/** The functions of SQLite 3.50, the oldest supported version, that both drivers have and whose results depend only on the data. */
const PORTABLE_FUNCTIONS = new Set(
  `-> ->> abs acos acosh asin asinh atan atan2 atanh avg bm25 ceil ceiling changes char coalesce concat concat_ws cos cosh count cume_dist
  current_date current_time current_timestamp date datetime degrees dense_rank exp first_value floor format fts5 fts5_get_locale
  fts5_insttoken fts5_locale glob group_concat hex highlight if ifnull iif instr json json_array json_array_length json_error_position
  json_extract json_group_array json_group_object json_insert json_object json_patch json_pretty json_quote json_remove json_replace
  json_set json_type json_valid jsonb jsonb_array jsonb_extract jsonb_group_array jsonb_group_object jsonb_insert jsonb_object jsonb_patch
  jsonb_remove jsonb_replace jsonb_set julianday lag last_insert_rowid last_value lead length like likelihood likely ln log log10 log2 lower
  ltrim match matchinfo max min mod nth_value ntile nullif octet_length offsets percent_rank pi pow power printf quote radians random
  randomblob rank replace round row_number rtrim sign sin sinh snippet sqrt strftime string_agg substr substring subtype sum tan tanh time
  timediff total trim trunc typeof unhex unicode unistr unistr_quote unixepoch unlikely upper zeroblob`.split(/\s+/),
);

/**
 * Built-in tables whose contents can differ between nodes: they describe the local file or connection, or exist only in newer SQLite
 * versions.
 */
const LOCAL_TABLES = /^(pragma_|jsonb_(each|tree)$|dbstat$|sqlite_(dbpage|stmt)$)/;
const NEWER_SYNTAX =
  /^[\s;]*(?:alter\s+table\s+\S+?(?:\s+|(?<=''))(alter|(?:add|drop)\s+(?:constraint|check))\b|(reindex\s+expressions)\b)/i;

let otherFunctions: ReadonlySet<string> | undefined;

/**
 * Returns the SQL functions that are not known to be portable. The list comes from the driver, so it covers functions of future versions.
 */
const nonPortableFunctions = (): ReadonlySet<string> => {
  if (otherFunctions !== undefined) return otherFunctions;
  const db = connect(':memory:');
  const names = db.prepare('SELECT name FROM pragma_function_list').pluck().all() as string[];
  db.close();
  otherFunctions = new Set(names.filter((name) => !PORTABLE_FUNCTIONS.has(name)));
  return otherFunctions;
};

/** True if an `UPDATE` or `DELETE` has a `LIMIT`, which only `better-sqlite3` is compiled to support. */
const hasLimitedChange = (bare: string): boolean => {
  let depth = 0;
  let verb: string | undefined;
  for (const [token] of bare
    .toLowerCase()
    .matchAll(/[()]|(?<![\w$:@\P{ASCII}])(?:insert|replace|create|update|delete|limit)(?![\w$\P{ASCII}])/gu)) {
    if (token === '(') depth++;
    else if (token === ')') depth--;
    else if (depth === 0 && token === 'limit') return verb === 'update' || verb === 'delete';
    else if (depth === 0) verb ??= token;
  }
  return false;
};

/** Returns the syntax in a writing statement that another node's SQLite may lack, if there is any. It leaves no trace in the bytecode. */
export const nonPortableSyntaxOf = (sql: string): string | undefined => {
  const bare = stripCommentsAndQuoted(sql);
  const [, alteration, reindex] = NEWER_SYNTAX.exec(bare) ?? [];
  if (alteration !== undefined) return `ALTER TABLE … ${alteration.toUpperCase()}`;
  return reindex ?? (hasLimitedChange(bare) ? 'LIMIT in an UPDATE or DELETE' : undefined);
};

/** Returns a function or built-in table that another node's SQLite may lack or evaluate differently. `includes` selects among the names. */
export const nonPortablePartIn = (code: StatementBytecode, includes: (name: string) => boolean = () => true): string | undefined => {
  const called = [...code.functions].find((name) => nonPortableFunctions().has(name) && includes(name));
  if (called !== undefined) return `${called}()`;
  const table = code.findBuiltInTable(LOCAL_TABLES);
  return table !== undefined && includes(table) ? table : undefined;
};

/**
 * Returns a function that another node's SQLite may lack, even if its call is not in the bytecode, as in an unused column or the body of a
 * trigger or view. That node could not prepare the statement or its uses. SQLite's parser distinguishes a function from a table or type of
 * the same name, because it accepts a unary plus only before an expression.
 */
export const nonPortableCallIn = (db: Connection, sql: string): string | undefined => {
  const text = stripComments(sql);
  for (const { name, index } of namesBeforeParenthesis(text)) {
    if (!nonPortableFunctions().has(name)) continue;
    try {
      db.prepare(`${text.slice(0, index)}+${text.slice(index)}`);
    } catch (error) {
      if (isLocalFailure(error)) throw error;
      if ((error as Error).message.includes('syntax error')) continue;
    }
    return `${name}()`;
  }
  return undefined;
};

/** Throws `TransactionError` (`SQLITE_MISUSE`) if there is a `part`. */
export const refuseNonPortable = (part: string | undefined, sql: string): void => {
  if (part === undefined) return;
  const advice = 'Read the values first, and bind them';
  refuse(`a write cannot use ${part}, which is not the same in every supported SQLite. ${advice}`, sql);
};
