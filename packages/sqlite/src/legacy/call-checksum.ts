import { digestText, extendDigest } from '@synod/core/internal';
import { digestOf, typedDigestOf } from '../digest.js';
import type { Connection } from '../driver-types.js';
import type { RowChecksum } from '../row-checksum.js';
import {
  isSchemaChange,
  normalized,
  normalizedOutsideQuotes,
  quoteIdentifier,
  stripComments,
  stripCommentsAndQuoted,
  unquoteIdentifiers,
  withoutQuotes,
} from '../sql-text.js';

/*
 * The checksum of named writes from log format 9 on. Equal checksums must imply equal writes, so each statement is identified either by its
 * output (the rows, if triggers see all of them) or by its input (the SQL and the bound values). Neither depends on the query plan,
 * which differs between drivers. Changing anything here needs a new log format. (`RULES.md` §4.10)
 */

/** Returns a digest of SQL text, ignoring comments, whitespace and semicolons. */
export const sqlTextDigest = (sql: string): number => digestText(normalizedOutsideQuotes(sql));

/** Returns a digest of SQL that ignores case, whitespace and comments. */
export const normalizedSqlDigest = (sql: string): number => digestText(normalized(sql));

const definitionDigest = (sql: string): number => normalizedSqlDigest(unquoteIdentifiers(sql));

/** Selects the application's schema objects. The layout of internal tables depends on the SQLite version. */
const DEFINITIONS_SQL = `
  SELECT s.name, s.sql, s.type = 'table' AND t.type = 'table'
  FROM sqlite_schema s LEFT JOIN pragma_table_list t ON t.schema = 'main' AND t.name = s.name
  WHERE s.name NOT GLOB '_synod*' AND s.name NOT GLOB 'sqlite_*' AND t.type IS NOT 'shadow'`;

/** Returns a digest of the definitions of all tables, indexes, views and triggers. */
export const definitionsDigest = (db: Connection): number =>
  (db.prepare(DEFINITIONS_SQL).raw().all() as [string, string][]).reduce((sum, [, sql]) => (sum + definitionDigest(sql)) >>> 0, 0);

/**
 * Returns the checksum of a new database: its definitions, and the rows that `schema` put in ordinary tables. Equal writes have equal effects
 * only from an equal start, and each node creates its database from its own program.
 */
export const initialChecksum = (db: Connection): number => {
  let sum = 0;
  for (const [name, sql, isTable] of db.prepare(DEFINITIONS_SQL).raw().all() as [string, string, number][]) {
    const definition = definitionDigest(sql);
    sum = (sum + definition) >>> 0;
    if (!isTable) continue;
    const rows = db.prepare(`SELECT * FROM main.${quoteIdentifier(name)}`);
    for (const row of rows.raw().safeIntegers().iterate()) sum = (sum + extendDigest(definition, typedDigestOf(row))) >>> 0;
  }
  return sum;
};

/**
 * Returns a test of whether a statement may write to a table that cannot have triggers: a virtual table, or one of SQLite's own. The test
 * has false positives, but no false negatives. It is valid until the schema changes.
 */
export const unwatchedWriteTest = (db: Connection): ((sql: string) => boolean) => {
  const select = (sql: string): string[] => db.prepare(sql).pluck().all() as string[];
  const names = ['sqlite_', ...select("SELECT name FROM sqlite_schema WHERE sql LIKE 'CREATE VIRTUAL %'").map(withoutQuotes)];
  const mentionsOne = (sql: string): boolean => {
    const text = withoutQuotes(stripComments(sql));
    return names.some((name) => text.includes(name));
  };
  // Through foreign key actions and other triggers, a statement can fire a trigger on a table that it does not mention.
  return select("SELECT sql FROM sqlite_schema WHERE type = 'trigger'").some(mentionsOne) ? () => true : mentionsOne;
};

/** Computes what the executions of one SQL statement add to the checksum of named writes. */
export class CallChecksum {
  readonly #isInsert: boolean;
  readonly #sqlDigest: number;
  readonly #hasUnwatchedWrites: boolean;

  constructor(sql: string, mayWriteUnwatched: boolean) {
    this.#isInsert = /\binto\b/i.test(stripCommentsAndQuoted(sql));
    this.#sqlDigest = normalizedSqlDigest(sql);
    this.#hasUnwatchedWrites = mayWriteUnwatched || isSchemaChange(sql);
  }

  /** Returns the digest of a successful execution, or 0 if it wrote nothing. */
  ofSuccess(values: readonly unknown[], rows: Pick<RowChecksum, 'value' | 'count'>): number {
    // An insert may write one key twice, and the row checksum does not show which write came last.
    const needsInput = this.#hasUnwatchedWrites || (this.#isInsert && rows.count > 1);
    return needsInput ? extendDigest(this.ofInput(values), rows.value) : rows.value;
  }

  /** Returns the digest of the SQL and its values. A failed execution needs it: triggers cannot see which rows it keeps under `OR FAIL`. */
  ofInput(values: readonly unknown[]): number {
    return extendDigest(this.#sqlDigest, typedDigestOf(values));
  }
}

/**
 * Returns a digest of a writing statement's text, parameter values and result. Logs older than format 8 use it instead of row checksums.
 */
export const statementDigest = (text: number, values: readonly unknown[], how: 'run' | 'rows', result: unknown): number => {
  const run = result as { readonly changes: number; readonly lastInsertRowid: number | bigint };
  const outcome = how === 'run' ? extendDigest(run.changes, Number(run.lastInsertRowid)) : digestOf(result);
  return extendDigest(extendDigest(text, digestOf(values)), outcome);
};
