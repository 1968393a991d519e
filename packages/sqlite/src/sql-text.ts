/** Matches string literals, quoted names and comments, whose contents are never parameters. */
const QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?(?:\*\/|$)/g;
const PARAMETER = /\?(\d*)|(?:[@:]|(?<![\w$\P{ASCII}])\$)([\w$\P{ASCII}]+)/gu;

const TOKEN = new RegExp(`(${QUOTED.source}|[\\w$\\u0080-\\uffff]+)(\\s*\\()?`, 'g');

const isComment = (found: string): boolean => /^[-/]/.test(found);

export const stripComments = (sql: string): string => sql.replace(QUOTED, (found) => (isComment(found) ? ' ' : found));

/** Strips comments from SQL and empties all quoted text, except text that matches `keepPattern`. */
export const stripCommentsAndQuoted = (sql: string, keepPattern?: RegExp): string =>
  sql.replace(QUOTED, (found) => (keepPattern?.test(found) ? found : isComment(found) ? ' ' : "''"));

/** Replaces comments and quoted text with spaces, so that everything else keeps its offset. */
export const blankCommentsAndQuoted = (sql: string): string => sql.replace(QUOTED, (found) => ' '.repeat(found.length));

/** Returns SQL without comments, in lower case and without whitespace, followed by its quoted text unchanged. */
export const normalized = (sql: string): string => {
  const quoted = stripComments(sql).match(QUOTED) ?? [];
  return [
    stripCommentsAndQuoted(sql)
      .replace(/[\s;]+/g, '')
      .toLowerCase(),
    ...quoted,
  ].join();
};

/** Returns text in lower case and without quotation marks, in which a name can be found however it was written. */
export const withoutQuotes = (text: string): string => text.replace(/["'`[\]]/g, '').toLowerCase();

/** Removes the quotation marks around identifiers that are a single word. String literals are unchanged. */
export const unquoteIdentifiers = (sql: string): string => sql.replace(QUOTED, (found) => /^["`[](\w+).$/.exec(found)?.[1] ?? found);

/** Yields each word or quoted text that a parenthesis follows, as in a function call. The SQL must have no comments. */
export function* namesBeforeParenthesis(sql: string): Generator<{ readonly name: string; readonly index: number }> {
  for (const { 1: token = '', 2: parenthesis, index } of sql.matchAll(TOKEN)) if (parenthesis) yield { name: withoutQuotes(token), index };
}

/** Quotes a name as an SQL identifier. */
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

const isPlain = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'number' || value === null || ArrayBuffer.isView(value);

const isNamed = (value: unknown): value is Readonly<Record<string, unknown>> => {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
};

/** Describes a value that SQLite cannot bind, and suggests a replacement. */
const adviceFor = (value: unknown): string => {
  if (typeof value === 'boolean') return 'a boolean: give Number(…) of it';
  if (typeof value === 'bigint') return 'a bigint of more than 64 bits: give it as a string';
  if (value instanceof Date) return 'a Date: give its toISOString() or getTime()';
  return `${typeof value === 'object' ? 'an object' : `a ${typeof value}`}: give a number, a string, a bigint, bytes or null, such as JSON.stringify(…) of it`;
};

/** The positional and named parameters of a statement. As in `better-sqlite3`, a numbered parameter uses its number as its name. */
export class Placeholders {
  readonly #count: number;
  readonly #names: readonly string[];

  constructor(private readonly sql: string) {
    const parameters: (string | undefined)[] = [];
    for (const [, number, name = number || undefined] of stripCommentsAndQuoted(sql).matchAll(PARAMETER)) {
      if (number) parameters[Number(number) - 1] = number;
      else if (name === undefined || !parameters.includes(name)) parameters.push(name);
    }
    this.#names = parameters.filter((name) => name !== undefined);
    this.#count = parameters.length - this.#names.length;
  }

  /**
   * Arranges the arguments in the form that every driver accepts: an object of named values first, then the positional ones. Throws if they
   * do not match the parameters, with the same message on every node.
   */
  fill(args: readonly unknown[]): readonly unknown[] {
    const names = this.#names;
    if (names.length === 0 && args.length === this.#count && args.every(isPlain)) return args;
    const flat = args.flat();
    const values = flat.filter((value) => !isNamed(value)).map((value, i) => this.#checkValue(`${i + 1}`, value));
    if (values.length !== this.#count) {
      const others = flat.length > values.length ? ', beside an object, which holds values by their names' : '';
      this.#refuse(`this statement has ${this.#count} of "?", and was given ${values.length} values${others}`);
    }
    if (names.length === 0) return values;
    const byName = flat.find(isNamed) ?? {};
    const named = names.map((name) =>
      Object.hasOwn(byName, name) ? [name, this.#checkValue(name, byName[name])] : this.#refuse(`no value was given for the name ${name}`),
    );
    return [Object.fromEntries(named), ...values];
  }

  #checkValue(name: string, value: unknown): unknown {
    if (value === undefined) return null;
    const fits = isPlain(value) || (typeof value === 'bigint' && BigInt.asIntN(64, value) === value);
    return fits ? value : this.#refuse(`value ${name} is ${adviceFor(value)}`);
  }

  #refuse(what: string): never {
    throw new Error(`${what}, in: ${this.sql}`);
  }
}
