import { refuse, sqliteError } from '../result-codes.js';
import { isEmpty, stripComments, stripCommentsAndQuoted, usesRollback, verbOf, withoutLiterals } from '../sql-text.js';
import { StatementCache } from '../statement-cache.js';
import { nonPortableSyntaxOf, refuseNonPortable } from './portable-sql.js';

/**
 * The kind of a SQL statement, which decides where it runs. It follows from the keywords, because SQLite applies some pragmas as soon as
 * they are prepared. The tables and functions that the statement uses are checked later, from its bytecode.
 */
export type StatementKind =
  | { readonly kind: 'read' | 'write' | 'vacuum' | 'optimize' | 'nothing' | 'keys off' }
  | { readonly kind: 'defer keys' | 'legacy alter'; readonly isOn: boolean }
  | { readonly kind: 'savepoint' | 'release' | 'rollback to'; readonly name: string };

/** Pragmas that are read-only with any argument. */
const READ_ONLY_PRAGMAS =
  /^(table_x?info|table_list|index_x?info|index_list|foreign_key_list|foreign_key_check|integrity_check|quick_check)$/;
/** Pragmas that act without an argument. Any other then only reports a value. */
const ACTING_PRAGMAS = /^(incremental_vacuum|wal_checkpoint|shrink_memory)$/;
const PRAGMA = /^pragma\s+(?:["`[]?main["`\]]?\s*\.\s*)?["`[]?(\w+)["`\]]?\s*(?:[=(](.*))?$/is;
const SAVEPOINT =
  /^(savepoint|release|rollback)(?:\s+transaction)?(\s+to)?(?:\s+savepoint)?(?:[\t-\r ]+([\w$\u0080-\uffff]+)|\s*["'`[](.*)["'`\]])$/is;
/** The keywords that make a `WITH` statement a write. SQLite allows none of them as a bare name. */
const WRITE_VERB = /(?<![\w$:@\P{ASCII}])(insert|update|delete|replace\s+into)(?![\w$\P{ASCII}])/u;

const planPragma = (text: string): StatementKind => {
  const [, pragmaName = '', argument] = PRAGMA.exec(text) ?? [];
  const name = pragmaName.toLowerCase();
  const value = argument?.replace(/\)$/, '').trim().replace(/['"]/g, '').toLowerCase();
  if (name === 'optimize') return { kind: 'optimize' };
  if (READ_ONLY_PRAGMAS.test(name) || (value === undefined && name !== '' && !ACTING_PRAGMAS.test(name))) return { kind: 'read' };
  const isOn = /^(on|1|true|yes)$/.test(value ?? '');
  if (name === 'user_version' || name === 'application_id') return { kind: 'write' };
  if (name === 'foreign_keys') return { kind: isOn ? 'nothing' : 'keys off' };
  if (name === 'defer_foreign_keys') return { kind: 'defer keys', isOn };
  if (name === 'legacy_alter_table') return { kind: 'legacy alter', isOn };
  if (name === 'journal_mode' && value === 'wal') return { kind: 'nothing' };
  return refuse('this pragma would change one node only, so remove it', text);
};

const planWrite = (sql: string): StatementKind => {
  if (usesRollback(sql)) refuse('ROLLBACK would also roll back the transactions of other callers. Use ABORT instead', sql);
  refuseNonPortable(nonPortableSyntaxOf(sql), sql);
  return { kind: 'write' };
};

const plan = (sql: string): StatementKind => {
  if (isEmpty(sql)) return { kind: 'nothing' };
  const text = stripComments(sql)
    .replace(/^[\s;]+/, '')
    .replace(/(?<![\s;])[\s;]+$/, '');
  if (/\p{Surrogate}|\0/u.test(sql)) refuse('the SQL contains a NUL or an unpaired surrogate, so bind that value instead', sql);
  const bare = stripCommentsAndQuoted(text).toLowerCase();
  const verb = verbOf(text);
  if (verb === 'pragma') return bare.includes(';') ? refuse('pass one statement at a time', sql) : planPragma(text);
  if (/^vacuum(\s+main)?$/i.test(text)) return { kind: 'vacuum' };
  const [, action, to, bareName, quotedName] = SAVEPOINT.exec(text) ?? [];
  const name = bareName ?? quotedName?.replace(/(["'`])\1/g, '$1');
  if (name !== undefined && (verb === 'rollback') === (to !== undefined)) {
    const kind = verb === 'rollback' ? 'rollback to' : (action?.toLowerCase() as 'savepoint' | 'release');
    return { kind, name: name.toLowerCase() };
  }
  if (/^explain\s+(query\s+plan\s+)?pragma\b/.test(bare)) refuse('a pragma may take effect even under EXPLAIN', sql);
  if (/^(select|values|explain)$/.test(verb) || (verb === 'with' && !WRITE_VERB.test(bare))) return { kind: 'read' };
  if (/^(with|insert|replace|update|delete|create|drop|alter|analyze|reindex)$/.test(verb)) return planWrite(sql);
  if (/^(begin|commit|end|rollback)$/.test(verb)) return refuse('use transaction() or begin() instead of this statement', sql);
  if (/^(attach|detach|vacuum)$/.test(verb)) return refuse('a replicated database does not support this statement', sql);
  throw sqliteError('ERROR', `syntax error at the start of: ${withoutLiterals(sql)}`);
};

const plans = new StatementCache<StatementKind>();

/** Throws `TransactionError` (`SQLITE_MISUSE`, `SQLITE_ERROR`) for a statement that cannot be replicated. */
export const classifyStatement = (sql: string): StatementKind => {
  if (typeof sql !== 'string') throw sqliteError('MISUSE', `the SQL is ${typeof sql}; pass a string`);
  return plans.get(sql, plan);
};
