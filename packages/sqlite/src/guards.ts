import type { Connection } from './driver.js';
import { blanked, quoted, uncommented } from './parameters.js';
import { guardRowids, refusingLargest } from './rowids.js';
import { timesAskedForNow, withoutNow } from './same-everywhere.js';

// SQLite keeps the present time out of indexes and generated columns, but not with the functions of time that it has here. Such an index would not fit
// its rows later, and every node would take its file for damaged. So temporary triggers compute the same again, with functions that refuse 'now'.

/** The terms of the list whose parenthesis opens at `open`. */
const termsAt = (sql: string, open: number): readonly string[] => {
  const blank = blanked(sql);
  const terms: string[] = [];
  for (let [at, from, depth] = [open + 1, open + 1, 1]; depth > 0; at++) {
    depth += Number(blank[at] === '(') - Number(blank[at] === ')');
    if (depth > 1 || (depth === 1 && blank[at] !== ',')) continue;
    terms.push(sql.slice(from, at));
    from = at + 1;
  }
  return terms;
};

/** What an index, or the generated columns of a table, compute, and of which rows. */
const computedBy = (type: string, sql: string): { readonly terms: readonly string[]; readonly where: string } => {
  const blank = blanked(sql);
  if (type === 'table')
    return { terms: [...blank.matchAll(/\bas\s*\(/gi)].flatMap(({ index }) => termsAt(sql, blank.indexOf('(', index))), where: '1' };
  const terms = termsAt(sql, blank.indexOf('(')).map((term) => term.replace(/\b(asc|desc)\s*$/i, ''));
  const where = blank.search(/(?<=\)\s*where)\b/i);
  return { terms, where: where < 0 ? '1' : `(${sql.slice(where)})` };
};

const DEFINITIONS = `
  SELECT type, tbl_name, sql FROM sqlite_schema WHERE type IN ('table', 'index') AND sql NOT LIKE 'CREATE VIRTUAL %' ORDER BY name`;

/** What indexes and generated columns compute with functions of time, as parts of a query that throws where they would depend on the present. */
const ofTime = (db: Connection): readonly Readonly<Record<'table' | 'values' | 'where', string>>[] =>
  (db.prepare(DEFINITIONS).raw().all() as [string, string, string][]).flatMap(([type, table, sql]) => {
    const { terms, where } = computedBy(type, uncommented(sql));
    const values = terms.filter((term) => withoutNow(term) !== term).map(withoutNow);
    return values.length === 0 && withoutNow(where) === where ? [] : [{ table, values: [1, ...values].join(), where: withoutNow(where) }];
  });

/** Of a table without rowids. */
const KEY = `
  SELECT c.name, c.coll FROM pragma_table_list(?) t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) c
  WHERE t.wr AND i.origin = 'pk' AND c.key`;

/** Makes the triggers that keep rows from harming all nodes. They are not in the file: call this once it is open. */
export const guard = (db: Connection): void => {
  guardRowids(db);
  for (const [i, { table, values, where }] of ofTime(db).entries()) {
    const key = db.prepare(KEY).raw().all(table) as [name: string, collation: string][];
    const isNew =
      key.map(([name, collation]) => `${quoted(name)} = new.${quoted(name)} COLLATE ${collation}`).join(' AND ') || '_rowid_ = new._rowid_';
    // Nodes may run their triggers in different orders, and must refuse a row that is wrong twice in the same words.
    const first = key.length > 0 ? '' : refusingLargest('_rowid_');
    for (const event of ['INSERT', 'UPDATE'])
      db.exec(`
        CREATE TEMP TRIGGER _synod_time_${i}_${event} AFTER ${event} ON main.${quoted(table)}
        BEGIN ${first} SELECT ${values} FROM main.${quoted(table)} WHERE ${isNew} AND ${where}; END`);
  }
};

/** Lets `change` make, alter or drop tables and indexes, and guards those that there are then. If it throws, take back what it has done. */
export const guarded = <T>(db: Connection, change: () => T): T => {
  for (const name of db.prepare("SELECT name FROM temp.sqlite_schema WHERE name GLOB '_synod_time_*'").pluck().all())
    db.exec(`DROP TRIGGER temp.${name}`);
  const asked = timesAskedForNow();
  const result = change();
  for (const { table, values, where } of ofTime(db)) {
    // With a row of NULLs, so that a mistake shows before there are rows.
    db.exec(`SELECT ${values}, ${where} FROM (SELECT 1) LEFT JOIN main.${quoted(table)} ON 0`);
    // Otherwise no row has got the present time.
    if (timesAskedForNow() > asked) db.exec(`SELECT ${values} FROM main.${quoted(table)} WHERE ${where}`);
  }
  guard(db);
  return result;
};
