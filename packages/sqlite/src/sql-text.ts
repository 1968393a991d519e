/** Max characters of SQL that a message quotes. */
const MAX_MESSAGE_CHARS = 2000;

/**
 * Matches a comment, or the first character of a quoted text. Logged checksums depend on where a `--` comment ends, so it ends at any line
 * terminator here, and only at LF in SQLite. `portableText` removes that difference from a caller's statement.
 */
const OPENING = /['"`[]|--.*|\/\*/;
const OPENING_IN_SQLITE = /['"`[]|--[^\n]*|\/\*/;

/** Returns the offset after the quoted text or comment that `opening` starts at `start`, or undefined if the text is not closed. */
const endOf = (sql: string, opening: string, start: number): number | undefined => {
  if (opening.startsWith('--')) return start + opening.length;
  if (opening === '/*') {
    const closing = sql.indexOf('*/', start + 2);
    return closing < 0 ? sql.length : closing + 2;
  }
  if (opening === '[') return sql.indexOf(']', start) + 1 || undefined;
  let end: number | undefined;
  // A doubled quotation mark continues the text.
  for (let at = start; sql[at] === opening; end = at) {
    at = sql.indexOf(opening, at + 1) + 1;
    if (at === 0) break;
  }
  return end;
};

/** Replaces the string literals, quoted names and comments of SQL, and optionally the code between them. Takes linear time. */
const replaceQuoted = (
  sql: string,
  replace: (found: string) => string,
  replaceCode = (code: string): string => code,
  pattern = OPENING,
): string => {
  const openings = new RegExp(pattern, 'g');
  const unclosed = new Set<string>();
  const parts: string[] = [];
  let copied = 0;
  for (let match = openings.exec(sql); match !== null; match = openings.exec(sql)) {
    const { 0: opening, index } = match;
    const end = unclosed.has(opening) ? undefined : endOf(sql, opening, index);
    if (end === undefined) unclosed.add(opening);
    else {
      parts.push(replaceCode(sql.slice(copied, index)) + replace(sql.slice(index, end)));
      copied = openings.lastIndex = end;
    }
  }
  return parts.join('') + replaceCode(sql.slice(copied));
};

const isComment = (found: string): boolean => /^[-/]/.test(found);

export const stripComments = (sql: string): string => replaceQuoted(sql, (found) => (isComment(found) ? ' ' : found));

/** Strips comments from SQL and empties all quoted text, except text that matches `keepPattern`. */
export const stripCommentsAndQuoted = (sql: string, keepPattern?: RegExp): string =>
  replaceQuoted(sql, (found) => (keepPattern?.test(found) ? found : isComment(found) ? ' ' : "''"));

/** Replaces comments and quoted text with spaces, so that everything else keeps its offset. */
export const blankCommentsAndQuoted = (sql: string): string => replaceQuoted(sql, (found) => ' '.repeat(found.length));

/** Returns SQL in lower case, without comments, whitespace and semicolons, and with all quoted text emptied. */
export const normalizedOutsideQuotes = (sql: string): string =>
  stripCommentsAndQuoted(sql)
    .replace(/[\s;]+/g, '')
    .toLowerCase();

/** Returns `normalizedOutsideQuotes`, followed by the quoted text unchanged. */
export const normalized = (sql: string): string =>
  normalizedOutsideQuotes(sql) +
  replaceQuoted(
    stripComments(sql),
    (found) => `,${found}`,
    () => '',
  );

/** Returns text in lower case and without quotation marks, in which a name can be found however it was written. */
export const withoutQuotes = (text: string): string => text.replace(/["'`[\]]/g, '').toLowerCase();

/** Removes the quotation marks around identifiers that are a single word. String literals are unchanged. */
export const unquoteIdentifiers = (sql: string): string => replaceQuoted(sql, (found) => /^["`[](\w+).$/.exec(found)?.[1] ?? found);

/** Yields each word or quoted text that a parenthesis follows, as in a function call. The SQL must have no comments. */
export function* namesBeforeParenthesis(sql: string): Generator<{ readonly name: string; readonly index: number }> {
  const masked = replaceQuoted(sql, (found) => '['.padEnd(found.length, ']'));
  for (const { 1: token = '', 2: parenthesis, index } of masked.matchAll(/(\[\]+|[\w$\u0080-\uffff]+)([\t-\r ]*\()?/g))
    if (parenthesis) yield { name: withoutQuotes(sql.slice(index, index + token.length)), index };
}

/** Returns the start of SQL for a message: without comments, and with `…` in place of its strings and numbers, which are user data. */
export const withoutLiterals = (sql: string): string => {
  let isInUnclosedString = false;
  const text = replaceQuoted(
    sql.slice(0, MAX_MESSAGE_CHARS),
    (found) => (isInUnclosedString ? '' : isComment(found) ? ' ' : found.startsWith("'") ? '…' : found),
    (code) => {
      if (isInUnclosedString) return '';
      isInUnclosedString = code.includes("'");
      return code.replace(/'.*|(?<![\w$?:@])\d[\w.]*/gs, '…');
    },
  );
  return sql.length > MAX_MESSAGE_CHARS ? `${text} …` : text;
};

/** Matches a parameter: its number, or its name without the prefix. */
export const PARAMETER = /\?(\d*)|(?:[@:]|(?<![\w$\u0080-\uffff])\$)([\w$\u0080-\uffff]+)/g;

/**
 * Returns an equivalent statement that every release and both drivers read alike. Its `--` comments have no inner line terminators, and
 * each parameter name has one prefix, because `node:sqlite` cannot bind both `:a` and `@a`.
 */
export const portableText = (sql: string): string => {
  const spellings = new Map<string, string>();
  const respell = (parameter: string, _: string, name?: string): string => {
    if (name === undefined) return parameter;
    if (!spellings.has(name)) spellings.set(name, parameter);
    // The space keeps a `$` from continuing the word before it.
    return spellings.get(name) === parameter ? parameter : ` ${spellings.get(name)}`;
  };
  return replaceQuoted(
    sql,
    (found) => (found.startsWith('--') ? found.replace(/\r(?!$)|[\u2028\u2029]/g, ' ') : found),
    (code) => code.replace(PARAMETER, respell),
    OPENING_IN_SQLITE,
  );
};

/** Inserts texts at offsets of `sql`. Of two at the same offset, the later one comes first. */
export const withInsertions = (sql: string, insertions: readonly (readonly [at: number, text: string])[]): string => {
  const sorted = insertions.toReversed().sort(([a], [b]) => a - b);
  return sql.slice(0, sorted[0]?.[0]) + sorted.map(([at, text], i) => text + sql.slice(at, sorted[i + 1]?.[0])).join('');
};

export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** True if the SQL contains only whitespace, comments and semicolons. */
export const isEmpty = (sql: string): boolean => !/[^\s;]/.test(stripCommentsAndQuoted(sql));

export const isSchemaChange = (sql: string): boolean => /^[\s;]*(create|drop|alter|analyze|reindex)\b/i.test(stripCommentsAndQuoted(sql));

const ROLLBACK = /\b((insert|update)\s+or|on\s+conflict)\s+rollback\b|\braise\s*\(\s*rollback\b/i;
const DEFERRED_KEY = /\bdeferrable(?<!\bnot\s+deferrable)\s+initially\s+deferred\b/i;

/** True if the SQL uses `ROLLBACK` as a conflict resolution or in `RAISE`. */
export const usesRollback = (sql: string): boolean => ROLLBACK.test(stripCommentsAndQuoted(sql));

export const hasDeferredKey = (sql: string): boolean => DEFERRED_KEY.test(stripCommentsAndQuoted(sql));

/** Returns the first keyword of a statement in lower case, which determines its type. */
export const verbOf = (sql: string): string => /^[\s;]*(\w*)/.exec(stripComments(sql))?.[1]?.toLowerCase() ?? '';
