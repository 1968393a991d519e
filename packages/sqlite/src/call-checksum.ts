import { digestText, extendDigest } from '@synod/core/consensus';
import { typedDigestOf } from './digest.js';
import type { Connection } from './driver-types.js';
import type { RowHashing } from './row-checksum.js';
import { isSchemaChange, normalized, stripComments, stripCommentsAndQuoted, withoutQuotes } from './sql-text.js';

/*
 * The checksum of named writes from log format 9 on. Equal checksums must imply equal writes, so each statement is identified either by its
 * output (the rows, if triggers see all of them) or by its input (the SQL and the bound values). The choice depends only on text, so all
 * SQLite versions make it alike. Changing anything here needs a new log format. (`RULES.md` §4.10)
 */

/** Returns a digest of SQL that ignores case, whitespace and comments. */
export const normalizedSqlDigest = (sql: string): number => digestText(normalized(sql));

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
  /**
   * An insert may write one key twice, so its order matters. An update or a delete visits each row once, in an order that depends on the
   * query plan.
   */
  readonly rowHashing: RowHashing;
  readonly #sqlDigest: number;
  readonly #hasUnwatchedWrites: boolean;

  constructor(sql: string, mayWriteUnwatched: boolean) {
    this.rowHashing = /\binto\b/i.test(stripCommentsAndQuoted(sql)) ? 'ordered' : 'unordered';
    this.#sqlDigest = normalizedSqlDigest(sql);
    this.#hasUnwatchedWrites = mayWriteUnwatched || isSchemaChange(sql);
  }

  /** Returns the digest of a successful execution whose rows have the checksum `rows`, or 0 if it wrote nothing. */
  ofSuccess(values: readonly unknown[], rows: number): number {
    return this.#hasUnwatchedWrites ? extendDigest(this.#ofInput(values), rows) : rows;
  }

  /** Returns the digest of a failed execution. It may keep some rows, as under `OR FAIL`, and triggers cannot see which. */
  ofFailure(values: readonly unknown[]): number {
    return this.#ofInput(values);
  }

  #ofInput(values: readonly unknown[]): number {
    return extendDigest(this.#sqlDigest, typedDigestOf(values));
  }
}
