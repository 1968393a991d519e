import type { Connection } from '../driver-types.js';
import { quoteIdentifier } from '../sql-text.js';

/**
 * Exchanges the contents of two tables or indexes with the same layout, by swapping their root pages. Only an import may run it. This text
 * is in the log, so it must never change.
 */
export const SWAP_SQL =
  'UPDATE sqlite_schema SET rootpage = (SELECT sum(rootpage) FROM sqlite_schema WHERE name IN (:a, :b)) - rootpage WHERE name IN (:a, :b)';

/** Runs `SWAP_SQL`. (https://www.sqlite.org/pragma.html#pragma_writable_schema) */
export const swapContents = (db: Connection, values: readonly unknown[]): void => {
  db.unsafeMode(true);
  try {
    db.pragma('writable_schema = ON');
    db.prepare(SWAP_SQL).run(...values);
  } finally {
    db.pragma('writable_schema = RESET');
    db.unsafeMode(false);
  }
};

/**
 * A table that receives the rows of an imported one, and has the same layout but no constraints. SQLite cannot build the index of a `UNIQUE`
 * or `PRIMARY KEY` constraint after the rows, and inserting random keys rewrites a page per row. So the staging table gets ordinary indexes
 * after its rows, and then trades its contents with the empty table.
 */
export interface StagingTable {
  readonly name: string;
  readonly sql: string;
  /** The quoted names of the stored columns, including generated ones. */
  readonly columns: readonly string[];
  /** Each index of a constraint, with the name and definition of its counterpart. */
  readonly indexes: readonly { readonly original: string; readonly name: string; readonly sql: string }[];
}

type Column = Readonly<Record<'name' | 'type', string> & Record<'pk' | 'hidden', number>>;
type KeyColumn = Readonly<Record<'name' | 'coll', string> & { desc: number }>;

/** The value of `hidden` for a generated column that is not stored. */
const VIRTUAL_COLUMN = 2;

/** Returns a staging table called `name` for a table of `file`. Undefined if it needs none, or if its indexes cannot be reproduced. */
export const stagingTableFor = (file: Connection, table: string, name: string): StagingTable | undefined => {
  const all = <Row>(sql: string, of = table): Row[] => file.prepare(sql).all(of) as Row[];
  const [{ wr = 0, strict = 0 } = {}] = all<{ wr?: number; strict?: number }>('SELECT wr, strict FROM pragma_table_list(?)');
  const columns = all<Column>('SELECT * FROM pragma_table_xinfo(?)').filter(({ hidden }) => hidden !== VIRTUAL_COLUMN);
  const constraints = all<Record<'name' | 'origin', string>>("SELECT * FROM pragma_index_list(?) WHERE origin <> 'c'").map((index) => ({
    ...index,
    key: all<KeyColumn>('SELECT * FROM pragma_index_xinfo(?) WHERE key', index.name),
  }));
  const primary = constraints.find(({ origin }) => origin === 'pk');
  // A table without a rowid is itself the index of its primary key, and is read in that order.
  const indexes = constraints.filter((index) => !wr || index !== primary);
  const hasUnstoredKey = indexes.some(({ key }) => key.some((part) => columns.every((column) => column.name !== part.name)));
  // The index of a constraint orders a descending primary key differently from an ordinary index.
  if (indexes.length === 0 || hasUnstoredKey || (wr && primary?.key.some(({ desc }) => desc))) return undefined;

  const keyOf = (key: readonly KeyColumn[] = []): string =>
    key.map(({ name, coll, desc }) => `${quoteIdentifier(name)} COLLATE ${quoteIdentifier(coll)}${desc ? ' DESC' : ''}`).join();
  const definitions = columns.map(({ name, type, pk }) => {
    if (pk > 0 && primary === undefined) return `${quoteIdentifier(name)} INTEGER PRIMARY KEY`;
    // The type gives the column its affinity.
    return quoteIdentifier(name) + (type === '' || (strict && type.toUpperCase() === 'ANY') ? '' : ` ${quoteIdentifier(type)}`);
  });
  return {
    name,
    sql: `CREATE TABLE ${name} (${definitions.join()}${wr ? `, PRIMARY KEY (${keyOf(primary?.key)})) WITHOUT ROWID` : ')'}`,
    columns: columns.map((column) => quoteIdentifier(column.name)),
    indexes: indexes.map(({ name: original, key }, i) => ({
      original,
      name: `${name}_${i}`,
      sql: `CREATE UNIQUE INDEX ${name}_${i} ON ${name} (${keyOf(key)})`,
    })),
  };
};
