import { currentTimeReadCount, forbidCurrentTime } from './deterministic-functions.js';
import type { Connection } from './driver-types.js';
import { guardRowids, rowidLimitCheck } from './rowid-limit.js';
import { memoized, type Schema } from './schema-catalog.js';
import { blankCommentsAndQuoted, quoteIdentifier, stripComments } from './sql-text.js';

// SQLite normally rejects the current time in indexes and generated columns, but that check does not cover this package's replacement time
// functions. Such an index would later mismatch its rows, and every node would treat its file as corrupt. So temporary triggers evaluate
// the same expressions again, using functions that reject 'now'.

/** Splits the parenthesized list that starts at index `open` into its comma-separated terms. `blank` is `blankCommentsAndQuoted(sql)`. */
export const termsAt = (sql: string, blank: string, open: number): readonly string[] => {
  const terms: string[] = [];
  for (let [at, from, depth] = [open + 1, open + 1, 1]; depth > 0 && at < blank.length; at++) {
    depth += Number(blank[at] === '(') - Number(blank[at] === ')');
    if (depth > 1 || (depth === 1 && blank[at] !== ',')) continue;
    terms.push(sql.slice(from, at));
    from = at + 1;
  }
  return terms;
};

/** Returns the expressions that an index or a table's generated columns compute, and the condition that selects the affected rows. */
const computedExpressions = (type: string, sql: string): { readonly terms: readonly string[]; readonly where: string } => {
  const blank = blankCommentsAndQuoted(sql);
  if (type === 'table')
    return { terms: [...blank.matchAll(/\bas\s*\(/gi)].flatMap(({ index }) => termsAt(sql, blank, blank.indexOf('(', index))), where: '1' };
  const terms = termsAt(sql, blank, blank.indexOf('(')).map((term) => term.replace(/\b(asc|desc)\s*$/i, ''));
  const where = blank.search(/(?<=\)\s*where)\b/i);
  return { terms, where: where < 0 ? '1' : `(${sql.slice(where)})` };
};

/**
 * Finds the expressions in an index or in generated columns that call time functions. Returns them as query fragments, rewritten to throw if
 * they read the current time.
 */
const timeExpressionsOf = memoized(({ type, table, sql }): readonly Readonly<Record<'table' | 'values' | 'where', string>>[] => {
  if ((type !== 'table' && type !== 'index') || sql === '' || sql.startsWith('CREATE VIRTUAL ')) return [];
  const { terms, where } = computedExpressions(type, stripComments(sql));
  const values = terms.filter((term) => forbidCurrentTime(term) !== term).map(forbidCurrentTime);
  return values.length === 0 && forbidCurrentTime(where) === where
    ? []
    : [{ table, values: [1, ...values].join(), where: forbidCurrentTime(where) }];
});

/** Selects the primary key columns of a `WITHOUT ROWID` table, with their collations. */
const PRIMARY_KEY_SQL = `
  SELECT c.name, c.coll FROM pragma_table_list(?) t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) c
  WHERE t.wr AND i.origin = 'pk' AND c.key`;

/**
 * Creates the guard triggers, which reject rows that would break every node: rowids near the maximum, and index or generated values that
 * depend on the current time. The triggers are temporary, so call this after opening the file. `newTables`, if
 * known, lists the only tables that can lack the rowid guard.
 */
export const createGuardTriggers = (db: Connection, schema: Schema, newTables?: readonly string[]): void => {
  guardRowids(db, newTables);
  for (const [i, { table, values, where }] of schema.flatMap(timeExpressionsOf).entries()) {
    const key = db.prepare(PRIMARY_KEY_SQL).raw().all(table) as [name: string, collation: string][];
    const isNew =
      key.map(([name, collation]) => `${quoteIdentifier(name)} = new.${quoteIdentifier(name)} COLLATE ${collation}`).join(' AND ') ||
      '_rowid_ = new._rowid_';
    // Repeat the rowid limit check in this current-time trigger. Trigger order may differ between nodes, but a row that fails both checks
    // must be rejected with the same message everywhere.
    const first = key.length > 0 ? '' : rowidLimitCheck('_rowid_');
    for (const event of ['INSERT', 'UPDATE'])
      db.exec(`
        CREATE TEMP TRIGGER _synod_time_${i}_${event} AFTER ${event} ON main.${quoteIdentifier(table)}
        BEGIN ${first} SELECT ${values} FROM main.${quoteIdentifier(table)} WHERE ${isNew} AND ${where}; END`);
  }
};

/**
 * Runs `change`, which may create, alter or drop tables and indexes, then installs guard triggers for the schema that it returns. If this
 * throws, the caller must roll back the change.
 */
export const withGuardTriggers = <T extends { readonly schema: Schema; readonly newTables?: readonly string[] | undefined }>(
  db: Connection,
  change: () => T,
): T => {
  for (const name of db.prepare("SELECT name FROM temp.sqlite_schema WHERE name GLOB '_synod_time_*'").pluck().all())
    db.exec(`DROP TRIGGER temp.${name}`);
  const readsBefore = currentTimeReadCount();
  const changed = change();
  for (const { table, values, where } of changed.schema.flatMap(timeExpressionsOf)) {
    // Evaluate the expressions on a row of NULLs, so that an error shows up even while the table is empty.
    db.exec(`SELECT ${values}, ${where} FROM (SELECT 1) LEFT JOIN main.${quoteIdentifier(table)} ON 0`);
    // Check the existing rows for time-dependent values only if the schema change read the current time.
    if (currentTimeReadCount() > readsBefore) db.exec(`SELECT ${values} FROM main.${quoteIdentifier(table)} WHERE ${where}`);
  }
  createGuardTriggers(db, changed.schema, changed.newTables);
  return changed;
};
