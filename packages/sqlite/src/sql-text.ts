/** Matches string literals, quoted names and comments, whose contents are never parameters. */
const QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?(?:\*\/|$)/g;

const TOKEN = new RegExp(`(${QUOTED.source}|[\\w$\\u0080-\\uffff]+)(\\s*\\()?`, 'g');

const isComment = (found: string): boolean => /^[-/]/.test(found);

export const stripComments = (sql: string): string => sql.replace(QUOTED, (found) => (isComment(found) ? ' ' : found));

/** Strips comments from SQL and empties all quoted text, except text that matches `keepPattern`. */
export const stripCommentsAndQuoted = (sql: string, keepPattern?: RegExp): string =>
  sql.replace(QUOTED, (found) => (keepPattern?.test(found) ? found : isComment(found) ? ' ' : "''"));

/** Replaces comments and quoted text with spaces, so that everything else keeps its offset. */
export const blankCommentsAndQuoted = (sql: string): string => sql.replace(QUOTED, (found) => ' '.repeat(found.length));

/** Returns SQL in lower case, without comments, whitespace and semicolons, and with all quoted text emptied. */
export const normalizedOutsideQuotes = (sql: string): string =>
  stripCommentsAndQuoted(sql)
    .replace(/[\s;]+/g, '')
    .toLowerCase();

/** Returns `normalizedOutsideQuotes`, followed by the quoted text unchanged. */
export const normalized = (sql: string): string => [normalizedOutsideQuotes(sql), ...(stripComments(sql).match(QUOTED) ?? [])].join();

/** Returns text in lower case and without quotation marks, in which a name can be found however it was written. */
export const withoutQuotes = (text: string): string => text.replace(/["'`[\]]/g, '').toLowerCase();

/** Removes the quotation marks around identifiers that are a single word. String literals are unchanged. */
export const unquoteIdentifiers = (sql: string): string => sql.replace(QUOTED, (found) => /^["`[](\w+).$/.exec(found)?.[1] ?? found);

/** Yields each word or quoted text that a parenthesis follows, as in a function call. The SQL must have no comments. */
export function* namesBeforeParenthesis(sql: string): Generator<{ readonly name: string; readonly index: number }> {
  for (const { 1: token = '', 2: parenthesis, index } of sql.matchAll(TOKEN)) if (parenthesis) yield { name: withoutQuotes(token), index };
}

const LITERAL = new RegExp(`${QUOTED.source}|'[\\s\\S]*|(?<![\\w$?:@])\\d[\\w.]*`, 'g');

/** Returns SQL for a message: without comments, and with `…` in place of its strings and numbers, which are user data. */
export const withoutLiterals = (sql: string): string =>
  sql.replace(LITERAL, (found) => (isComment(found) ? ' ' : /^['\d]/.test(found) ? '…' : found));

export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** True if the SQL contains only whitespace, comments and semicolons. */
export const isEmpty = (sql: string): boolean => !/[^\s;]/.test(stripCommentsAndQuoted(sql));

export const isSchemaChange = (sql: string): boolean => /^[\s;]*(create|drop|alter|analyze|reindex)\b/i.test(stripCommentsAndQuoted(sql));

const ROLLBACK = /\b((insert|update)\s+or|on\s+conflict)\s+rollback\b|\braise\s*\(\s*rollback\b/i;
const DEFERRED_KEY = /(?<!\bnot\s+)\bdeferrable\s+initially\s+deferred\b/i;

/** True if the SQL uses `ROLLBACK` as a conflict resolution or in `RAISE`. */
export const usesRollback = (sql: string): boolean => ROLLBACK.test(stripCommentsAndQuoted(sql));

export const hasDeferredKey = (sql: string): boolean => DEFERRED_KEY.test(stripCommentsAndQuoted(sql));

/** Returns the first keyword of a statement in lower case, which determines its type. */
export const verbOf = (sql: string): string => /^[\s;]*(\w*)/.exec(stripComments(sql))?.[1]?.toLowerCase() ?? '';
