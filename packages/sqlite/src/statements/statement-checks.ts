import { forbidCurrentTime } from '../deterministic-functions.js';
import type { Connection } from '../driver-types.js';
import { termsAt } from '../guard-triggers.js';
import { errorCodeOf, isLocalFailure, refuse } from '../result-codes.js';
import { changedObjects, type Schema, type SchemaObject } from '../schema-catalog.js';
import { blankCommentsAndQuoted, quoteIdentifier, stripComments, verbOf } from '../sql-text.js';
import { IMPORT_MARKER_TABLE, IMPORTED_TABLES } from './import-target.js';
import { nonPortableCallIn, nonPortablePartIn, refuseNonPortable } from './portable-sql.js';
import { StatementBytecode } from './statement-bytecode.js';

/*
 * The checks that a statement passes on the caller's node before it first runs. They ask SQLite which tables and functions it uses. A replay
 * checks nothing, so changing them needs no log format.
 */

const RESERVED_NAME = /^_synod/i;
const RESERVED = 'names that begin with _synod are reserved';
const TIME_CALL = /_synod_(?:date|time|datetime|julianday|unixepoch|strftime|timediff)\s*\(/gi;

/** The properties of a statement that decide how it runs. */
export interface StatementTraits {
  /** True if the statement or one of its triggers calls `last_insert_rowid()` or `changes()`. */
  readonly usesCounters: boolean;
  /** True if such a call is about an earlier statement. */
  readonly needsEarlierWrite: boolean;
  /** True if SQLite may keep the statement's earlier changes when it fails. */
  readonly mayKeepRowsOnError: boolean;
  readonly isRecursive: boolean;
  /** True if the statement reads or writes a table of an unfinished import, or any virtual table during one. */
  readonly usesImportedTable: boolean;
}

const NO_TRAITS: StatementTraits = {
  usesCounters: false,
  needsEarlierWrite: false,
  mayKeepRowsOnError: false,
  isRecursive: false,
  usesImportedTable: false,
};

export const COUNTERS_ADVICE =
  'last_insert_rowid() and changes() describe only earlier writes of the same transaction. Use lastInsertRowid and rowsAffected of the result, or RETURNING';

const isImporting = (db: Connection): boolean =>
  db.prepare(`SELECT 1 FROM main.sqlite_schema WHERE name = '${IMPORT_MARKER_TABLE}'`).get() !== undefined;

const hasCounter = (functions: ReadonlySet<string>): boolean => functions.has('last_insert_rowid') || functions.has('changes');

/**
 * Throws `TransactionError` (`SQLITE_MISUSE`) if the statement cannot run as this kind, and SQLite's error if it is invalid. `limitedSql`
 * is the text that runs, with the limit on recursion.
 */
export const checkStatement = (
  db: Connection,
  sql: string,
  limitedSql: string,
  values: readonly unknown[],
  kind: 'read' | 'write',
): StatementTraits => {
  const verb = verbOf(sql);
  if (verb === 'pragma' || verb === 'explain') return NO_TRAITS;
  const code = new StatementBytecode(db, limitedSql, values);
  const { functions } = code;
  if (functions.has('total_changes')) refuse('total_changes() differs between nodes, so add up rowsAffected instead', sql);
  if (kind === 'write') checkWrite(db, code, verb, sql);
  else if (code.writes || functions.has('optimize') || code.findBuiltInTable(/^pragma_optimize$/) !== undefined)
    refuse('this read would write on one node only', sql);
  // In RETURNING, the counters describe the statement itself.
  const [beforeReturning = ''] = stripComments(sql).split(/\breturning\b/i);
  return {
    usesCounters: hasCounter(functions),
    needsEarlierWrite: hasCounter(code.ownFunctions) && (kind === 'read' || /(last_insert_rowid|changes)\W*\(/i.test(beforeReturning)),
    mayKeepRowsOnError: code.mayKeepRowsOnError,
    isRecursive: code.isRecursive,
    usesImportedTable: isImporting(db) && (code.findTable(IMPORTED_TABLES) !== undefined || code.usesVirtualTable),
  };
};

const checkWrite = (db: Connection, code: StatementBytecode, verb: string, sql: string): void => {
  if (code.changesOnlyTemporary) refuse('a temporary object would be gone after a restart, so create an ordinary one', sql);
  // These statements maintain internal tables by themselves, and read none for the caller.
  if (/^(drop|alter|analyze|reindex)$/.test(verb)) return;
  if (code.findTable("tbl_name GLOB '_synod*'") !== undefined) refuse(RESERVED, sql);
  const statistics = code.findTable("tbl_name GLOB 'sqlite_stat*'");
  refuseNonPortable(code.opensTemporary ? 'a temporary table' : (statistics ?? nonPortablePartIn(code) ?? nonPortableCallIn(db, sql)), sql);
};

/** Returns statements that use a table, view or trigger. SQLite resolves the names in its definition only when it compiles those. */
const usesOf = ({ db, type, table }: SchemaObject): readonly string[] => {
  const name = `main.${quoteIdentifier(table)}`;
  if (type === 'view') return [`SELECT * FROM ${name}`];
  if (type === 'table') return [`INSERT INTO ${name} DEFAULT VALUES`];
  if (type === 'index') return [];
  const columns = db.prepare('SELECT name FROM pragma_table_info(?)').pluck().all(table) as string[];
  const assignments = columns.map((column) => `${quoteIdentifier(column)} = NULL`);
  return [`INSERT INTO ${name} DEFAULT VALUES`, `UPDATE ${name} SET ${assignments.join()}`, `DELETE FROM ${name}`];
};

/** Returns the result of `compile`, or the error with which SQLite rejects its SQL. */
const orSqlError = <T>(compile: () => T): T | Error => {
  try {
    return compile();
  } catch (error) {
    if (isLocalFailure(error) || !errorCodeOf(error).startsWith('SQLITE_')) throw error;
    return error as Error;
  }
};

/** Compiles the uses of an object. Some may fail, because a definition can refer to a table that is created later. */
export const compileUsesOf = (object: SchemaObject): readonly (StatementBytecode | Error)[] => {
  const uses = orSqlError(() => usesOf(object));
  return Error.isError(uses) ? [uses] : uses.map((sql) => orSqlError(() => new StatementBytecode(object.db, sql)));
};

/**
 * Refuses a `CHECK` that reads the current time. SQLite would refuse every row, but cannot recognize this package's time functions. Each
 * call is evaluated on its own, on a row of NULLs, because a condition around it might skip it.
 */
const checkConstraints = ({ db, name }: SchemaObject, sql: string): void => {
  const blank = blankCommentsAndQuoted(sql);
  for (const { index } of blank.matchAll(/\bcheck\s*\(/gi)) {
    const condition = forbidCurrentTime(stripComments(termsAt(sql, blank, blank.indexOf('(', index)).join()));
    const blankCondition = blankCommentsAndQuoted(condition);
    for (const { 0: start, index: at } of blankCondition.matchAll(TIME_CALL))
      try {
        const call = `${start}${termsAt(condition, blankCondition, at + start.length - 1).join()})`;
        db.exec(`SELECT ${call} FROM (SELECT 1) LEFT JOIN main.${quoteIdentifier(name)} ON 0`);
      } catch (error) {
        if (isLocalFailure(error)) throw error;
        refuse(
          'SQLite accepts no row in a table whose CHECK depends on the current time or time zone. Test that in a trigger instead',
          sql,
        );
      }
  }
};

const checkDefinition = (object: SchemaObject, sql: string): void => {
  const { db, type, name } = object;
  if (type === 'table') {
    const parents = db.prepare('SELECT "table" FROM pragma_foreign_key_list(?)').pluck().all(name) as string[];
    if (parents.some((parent) => RESERVED_NAME.test(parent))) refuse(RESERVED, sql);
    if (object.sql.startsWith('CREATE VIRTUAL '))
      return refuseNonPortable(/\busing\s+["'`[]?(dbstat|sqlite_dbpage)\b/i.exec(stripComments(sql))?.[1], sql);
    // The first table with AUTOINCREMENT also creates this one, which lacks the columns of the statement's constraints.
    if (name !== 'sqlite_sequence') checkConstraints(object, sql);
  }
  // Do not blame this statement for what the table's other triggers or columns use.
  const isMentioned = (part: string): boolean => sql.toLowerCase().includes(part);
  for (const code of compileUsesOf(object))
    if (code instanceof StatementBytecode) refuseNonPortable(nonPortablePartIn(code, isMentioned), sql);
};

/** Checks the objects that the statement `sql` has just created, changed or dropped. */
export const checkSchemaChange = (sql: string, before: Schema, after: Schema): void => {
  const changed = changedObjects(after, before);
  if ([...changed, ...changedObjects(before, after)].some(({ name, table }) => RESERVED_NAME.test(name) || RESERVED_NAME.test(table)))
    refuse(RESERVED, sql);
  for (const object of changed) checkDefinition(object, sql);
};
