import { createsTemporary, usesRollback } from '../forbidden-sql.js';
import { sqliteError } from '../result-codes.js';
import { isEmpty, stripComments, stripCommentsAndQuoted } from '../sql-text.js';
import { nonPortablePartOf } from './portable-sql.js';

/**
 * The kind of a SQL statement, which decides how it is executed. It is derived from the text without preparing the statement, because
 * SQLite applies some pragmas as soon as they are prepared.
 */
export type Plan =
  | { readonly kind: 'read' | 'write' | 'vacuum' | 'nothing' | 'keys off' }
  | { readonly kind: 'defer keys'; readonly isOn: boolean }
  | { readonly kind: 'savepoint' | 'release' | 'rollback to'; readonly name: string };

const MAX_CACHED_PLANS = 1000;

/** Pragmas that are read-only with any argument. */
const READ_ONLY_PRAGMAS =
  /^(table_x?info|table_list|index_x?info|index_list|foreign_key_list|foreign_key_check|integrity_check|quick_check)$/;
/** Pragmas that only report a value when they are given no argument, and so count as reads in that form. */
const SETTING_PRAGMAS =
  /^(user_version|application_id|foreign_keys|journal_mode|page_count|page_size|freelist_count|encoding|(function|module|collation)_list|compile_options)$/;
const PRAGMA = /^pragma\s+(?:main\s*\.\s*)?(\w+)\s*(?:[=(]\s*([^;]*?)\s*\)?)?$/is;
const SAVEPOINT = /^(savepoint|release|rollback)(?:\s+transaction)?(\s+to)?(?:\s+savepoint)?\s+(\w+|"[^"]+"|`[^`]+`|'[^']+'|\[[^\]]+\])$/i;
const WRITE_VERB = /(?<![\w$:@])(insert|update|delete|replace\s+into)\b/i;

const refuse = (reason: string, sql: string): never => {
  throw sqliteError('MISUSE', `${reason}: ${sql}`);
};

const planPragma = (text: string): Plan => {
  const [, pragmaName = '', argument] = PRAGMA.exec(text) ?? [];
  const name = pragmaName.toLowerCase();
  const value = argument?.replace(/['"]/g, '').toLowerCase();
  if (READ_ONLY_PRAGMAS.test(name) || (value === undefined && SETTING_PRAGMAS.test(name))) return { kind: 'read' };
  const isOn = /^(on|1|true|yes)$/.test(value ?? '');
  if (name === 'user_version' || name === 'application_id') return { kind: 'write' };
  if (name === 'foreign_keys') return { kind: isOn ? 'nothing' : 'keys off' };
  if (name === 'defer_foreign_keys' && value !== undefined) return { kind: 'defer keys', isOn };
  if (name === 'journal_mode' && value === 'wal') return { kind: 'nothing' };
  return refuse('this pragma would change or describe one node only, so remove it', text);
};

const planWrite = (sql: string): Plan => {
  if (createsTemporary(sql)) refuse('a temporary object would be gone after a restart, so create an ordinary one', sql);
  if (usesRollback(sql)) refuse('ROLLBACK would undo other transactions too, so write ABORT instead', sql);
  const construct = nonPortablePartOf(sql);
  if (construct !== undefined)
    refuse(`a write cannot use ${construct}, which is not the same in every supported SQLite. Read the values first, and bind them`, sql);
  return { kind: 'write' };
};

const plan = (sql: string): Plan => {
  if (isEmpty(sql)) return { kind: 'nothing' };
  const text = stripComments(sql)
    .replace(/^[\s;]+/, '')
    .replace(/(?<![\s;])[\s;]+$/, '');
  if (/\p{Surrogate}|\0/u.test(sql)) refuse('the SQL contains a NUL or an unpaired surrogate, so bind that value instead', sql);
  if (/\b_synod/i.test(text)) refuse('names that begin with _synod are reserved', sql);
  const bare = stripCommentsAndQuoted(text);
  const verb = /^\w*/.exec(bare)?.[0].toLowerCase() ?? '';
  if (verb === 'pragma') return planPragma(text);
  if (/^vacuum(\s+main)?$/i.test(text)) return { kind: 'vacuum' };
  const [, action, to, name] = SAVEPOINT.exec(text) ?? [];
  if (name !== undefined && (verb === 'rollback') === (to !== undefined)) {
    const kind = verb === 'rollback' ? 'rollback to' : (action?.toLowerCase() as 'savepoint' | 'release');
    return { kind, name: name.replace(/^\W|\W$/g, '').toLowerCase() };
  }
  const isExplain = /^explain\s+(query\s+plan\s+)?(select|values|with|insert|replace|update|delete)\b/i.test(bare);
  if (isExplain || verb === 'select' || verb === 'values' || (verb === 'with' && !WRITE_VERB.test(bare))) {
    if (/\b(pragma_optimize\b|optimize["`\]]?\s*\()/i.test(text)) refuse('optimize would write on one node only', sql);
    return { kind: 'read' };
  }
  if (/^(with|insert|replace|update|delete|create|drop|alter|analyze|reindex)$/.test(verb)) return planWrite(sql);
  if (/^(begin|commit|end|rollback)$/.test(verb)) return refuse('use transaction() or begin() instead of this statement', sql);
  if (/^(attach|detach|vacuum|explain)$/.test(verb)) return refuse('a replicated database does not support this statement', sql);
  throw sqliteError('ERROR', `syntax error at the start of: ${sql}`);
};

const plans = new Map<string, Plan>();

/**
 * Classifies a statement and caches the result. Throws `TransactionError` (`SQLITE_MISUSE`, `SQLITE_ERROR`) for a statement that cannot be
 * replicated.
 */
export const planOf = (sql: string): Plan => {
  let found = plans.get(sql);
  if (found !== undefined) return found;
  if (typeof sql !== 'string') throw sqliteError('MISUSE', `the SQL is ${typeof sql}; pass a string`);
  found = plan(sql);
  if (plans.size >= MAX_CACHED_PLANS) plans.clear();
  plans.set(sql, found);
  return found;
};
