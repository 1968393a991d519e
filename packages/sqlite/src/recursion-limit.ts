import type { Connection } from './driver-types.js';
import { sqliteError } from './result-codes.js';
import { blankCommentsAndQuoted, withInsertions } from './sql-text.js';
import type { TransactionError } from './transaction-error.js';

/** Max steps for the recursive common table expressions of one statement. Unlike a time limit, a step count is the same on every node. */
export const MAX_RECURSION_STEPS = 2_000_000;

const TOKENS =
  /[()]|(?<![\w$:@])(?:as\s*(?:(?:not\s+)?materialized\s*)?\(|(?:union(?:\s+all)?\s+select|union|except|intersect|where|group|having|order|limit|window(?=(?:\s+\w+\s+|\s\s+)as\b))(?![\w$]))/gi;
/** Matches a common table expression's name and optional column list, such as `tree(id, depth)`, in the text that ends at its `AS`. */
const TABLE_NAME = /(?<![\w$])([\w$]+)["'`\]]?\s*(?:\([^()]*\)\s*)?$/;
const MAX_HEAD_CHARS = 1000;
/** Depth of parentheses beyond which every `UNION SELECT` term counts as recursive, because searching nested terms takes quadratic time. */
const MAX_SEARCHED_DEPTH = 32;

/** State of the SQL scanner for one level of parentheses, used to find the recursive terms of common table expressions. */
interface Scope {
  /** Offset of the `AS` of the common table expression whose body this scope is, if any. */
  readonly head?: number;
  /** The name before `head`, once it was needed; empty if it was not found. */
  table?: string;
  /** Start offsets of the current `UNION SELECT` term and of its `WHERE` condition. */
  term?: { readonly start: number; condition?: number } | undefined;
}

/** Rewrites a statement so that every recursive term calls `_synod_step()`. Neither driver offers another way to interrupt a statement. */
export const withRecursionLimit = (sql: string): string => {
  const blank = blankCommentsAndQuoted(sql);
  if (!/\bwith\b/i.test(blank)) return sql;
  const insertions: (readonly [at: number, text: string])[] = [];
  const scopes: Scope[] = [];
  const endTerm = (scope: Scope, end: number): void => {
    const { head, term } = scope;
    scope.term = undefined;
    if (head === undefined || term === undefined) return;
    if (scopes.length <= MAX_SEARCHED_DEPTH) {
      scope.table ??= TABLE_NAME.exec(sql.slice(Math.max(0, head - MAX_HEAD_CHARS), head))?.[1]?.toLowerCase() ?? '';
      if (!sql.slice(term.start, end).toLowerCase().includes(scope.table)) return;
    }
    if (term.condition === undefined) insertions.push([end, ' WHERE _synod_step() ']);
    else insertions.push([term.condition, ' _synod_step() AND ('], [end, ') ']);
  };
  for (const { 0: token, index } of blank.matchAll(TOKENS)) {
    const scope = scopes.at(-1) ?? {};
    if (token === '(') scopes.push({});
    else if (token.endsWith('(')) scopes.push({ head: index });
    else if (/^where$/i.test(token)) {
      if (scope.term !== undefined) scope.term.condition = index + token.length;
    } else {
      endTerm(scope, index);
      if (token === ')') scopes.pop();
      else if (/select$/i.test(token)) scope.term = { start: index + token.length };
    }
  }
  return withInsertions(sql, insertions);
};

export const recursionError = (): TransactionError =>
  sqliteError(
    'INTERRUPT',
    `a recursive query took more than ${MAX_RECURSION_STEPS} steps. If the rows form a cycle, use UNION instead of UNION ALL, or limit the depth`,
  );

/** Limits recursive queries by defining `_synod_step()` on a connection. */
export class RecursionLimit {
  /** Steps left for the current statement. Reset it before each statement. */
  remaining = MAX_RECURSION_STEPS;

  constructor(db: Connection) {
    db.function('_synod_step', {}, () => {
      if (--this.remaining < 0) throw recursionError();
      return 1;
    });
  }
}
