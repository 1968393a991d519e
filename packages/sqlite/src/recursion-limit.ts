import type { TransactionError } from './calls.js';
import type { Connection } from './driver.js';
import { blanked } from './parameters.js';
import { sqliteError } from './result-codes.js';

/** Steps of the recursive common table expressions of one statement. A count, unlike a time, is the same on every node. */
export const MAX_RECURSION_STEPS = 2_000_000;

const TOKENS =
  /[()]|(?<![\w$:@])(?:as\s*(?:(?:not\s+)?materialized\s*)?\(|(?:union(?:\s+all)?\s+select|union|except|intersect|where|group|having|order|limit|window(?=\s+\w*\s+as\b))(?![\w$]))/gi;
/** The name and the columns of a common table expression, at the end of the text before its `AS`. */
const TABLE_NAME = /([\w$]+)["'`\]]?\s*(?:\([^()]*\)\s*)?$/;
const MAX_HEAD_CHARS = 1000;

/** One level of parentheses. */
interface Scope {
  /** Present in the body of a common table expression; empty if its name was not found. */
  readonly table?: string;
  /** Where the present `UNION SELECT` term begins, and where the condition of its `WHERE` does. */
  term?: { readonly start: number; condition?: number } | undefined;
}

/** The same statement, in which every recursive term calls `_synod_step()`. Neither driver can interrupt a statement in another way. */
export const withRecursionLimit = (sql: string): string => {
  const blank = blanked(sql);
  if (!/\bwith\b/i.test(blank)) return sql;
  const insertions: (readonly [at: number, text: string])[] = [];
  const endTerm = (scope: Scope, end: number): void => {
    const { table, term } = scope;
    scope.term = undefined;
    if (table === undefined || term === undefined || !sql.slice(term.start, end).toLowerCase().includes(table)) return;
    if (term.condition === undefined) insertions.push([end, ' WHERE _synod_step() ']);
    else insertions.push([term.condition, ' _synod_step() AND ('], [end, ') ']);
  };
  const scopes: Scope[] = [];
  for (const { 0: token, index } of blank.matchAll(TOKENS)) {
    const scope = scopes.at(-1) ?? {};
    if (token === '(') scopes.push({});
    else if (token.endsWith('(')) {
      const [, name = ''] = TABLE_NAME.exec(sql.slice(Math.max(0, index - MAX_HEAD_CHARS), index)) ?? [];
      scopes.push({ table: name.toLowerCase() });
    } else if (/^where$/i.test(token)) {
      if (scope.term !== undefined) scope.term.condition = index + token.length;
    } else {
      endTerm(scope, index);
      if (token === ')') scopes.pop();
      else if (/select$/i.test(token)) scope.term = { start: index + token.length };
    }
  }
  return insertions.sort(([a], [b]) => b - a).reduce((text, [at, inserted]) => text.slice(0, at) + inserted + text.slice(at), sql);
};

export const recursionError = (): TransactionError =>
  sqliteError(
    'INTERRUPT',
    `a recursive query took more than ${MAX_RECURSION_STEPS} steps. If the rows form a cycle, use UNION instead of UNION ALL, or limit the depth`,
  );

/** Defines `_synod_step()` on a connection. */
export class RecursionLimit {
  /** Set it before each statement. */
  remaining = MAX_RECURSION_STEPS;

  constructor(db: Connection) {
    db.function('_synod_step', {}, () => {
      if (--this.remaining < 0) throw recursionError();
      return 1;
    });
  }
}
