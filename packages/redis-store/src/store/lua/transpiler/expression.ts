import type { SymbolTable } from './symbol-table.js';
import { fail } from './token-reader.js';

export type AssignmentTarget = { readonly local: string } | { readonly of: string; readonly key: string };

/** A Lua expression translated to JavaScript. */
export interface Expression {
  readonly js: string;
  /** The kind of result: a function call (`call`) or Lua's `...` (`rest`) may yield any number of values, and a `test` is a boolean. */
  readonly kind: 'value' | 'test' | 'call' | 'rest';
  readonly place?: AssignmentTarget;
  /**
   * True if the Lua expression is a short literal. Comparing with one is so cheap that it compiles to a plain `===`, which is not charged
   * to the script's work budget.
   */
  readonly isShort?: boolean;
  /** The constant value, if the expression consists only of numbers. */
  readonly constant?: number;
}

/** Left and right precedence of each binary operator. */
const BINARY_PRECEDENCE: Readonly<Record<string, readonly [number, number]>> = {
  ...{ or: [1, 1], and: [2, 2], '<': [3, 3], '>': [3, 3], '<=': [3, 3], '>=': [3, 3], '~=': [3, 3], '==': [3, 3] },
  ...{ '..': [5, 4], '+': [6, 6], '-': [6, 6], '*': [7, 7], '/': [7, 7], '%': [7, 7] },
};
export const UNARY_PRECEDENCE = 8;

const ARITHMETIC: Readonly<Record<string, string>> = {
  ...{ '+': 'add', '-': 'subtract', '*': 'multiply', '/': 'divide', '%': 'modulo', '..': 'concatenate' },
};

const FOLDED: Readonly<Record<string, (one: number, other: number) => number>> = {
  '+': (one, other) => one + other,
  '-': (one, other) => one - other,
  '*': (one, other) => one * other,
  '/': (one, other) => one / other,
  '%': (one, other) => one - Math.floor(one / other) * other,
};

/**
 * Returns JavaScript that evaluates a Lua expression to exactly one value. For a call or `...`, which may yield several, that is the first.
 */
export const value = ({ js, kind }: Expression): string => (kind === 'call' ? `one(${js})` : kind === 'rest' ? `${js}[0]` : js);
/** Returns JavaScript for an expression as a condition, with Lua's truthiness. */
export const test = (expression: Expression): string => (expression.kind === 'test' ? expression.js : `isTrue(${value(expression)})`);

/** Returns JavaScript for a list of arguments or items. Only the last expression expands to several values. */
export const list = (expressions: readonly Expression[]): string =>
  expressions
    .map((each, i) => {
      if (i < expressions.length - 1 || each.kind === 'value' || each.kind === 'test') return value(each);
      return each.kind === 'rest' ? `...copied(${each.js})` : `...many(${each.js})`;
    })
    .join(', ');

/** Returns the left and right precedence of an operator, or 0 for both if the token is not an operator. */
export const precedenceOf = (operator: string): readonly [left: number, right: number] =>
  Object.hasOwn(BINARY_PRECEDENCE, operator) ? BINARY_PRECEDENCE[operator]! : [0, 0];

export const unary = (operator: string, operand: Expression): Expression => {
  if (operator === 'not') return { js: `!${test(operand)}`, kind: 'test' };
  if (operator === '#') return { js: `lengthOf(${value(operand)})`, kind: 'value' };
  return { js: `negate(${value(operand)})`, kind: 'value', ...folded(operand.constant, (number) => -number) };
};

/** Translates a Lua binary operation to JavaScript. `names` allocates a temporary variable if an operand is needed twice. */
export const binary = (operator: string, one: Expression, other: Expression, names: Pick<SymbolTable, 'temporary'>): Expression => {
  const [left, right] = [value(one), value(other)];
  switch (operator) {
    case '==':
    case '~=': {
      const isSame = one.isShort || other.isShort ? `(${left} === ${right})` : `isSame(${left}, ${right})`;
      return { js: operator === '==' ? isSame : `!${isSame}`, kind: 'test' };
    }
    case '<':
    case '<=':
      return { js: `${operator === '<' ? 'isLess' : 'isAtMost'}(${left}, ${right})`, kind: 'test' };
    case '>':
    case '>=':
      return { js: `${operator === '>' ? 'isMore' : 'isAtLeast'}(${left}, ${right})`, kind: 'test' };
    case 'and':
    case 'or':
      return shortCircuit(operator, one, other, names);
    default:
      return {
        js: `${ARITHMETIC[operator]}(${left}, ${right})`,
        kind: 'value',
        ...folded(one.constant, (a) => (other.constant === undefined ? Number.NaN : FOLDED[operator]?.(a, other.constant))),
      };
  }
};

/**
 * Computes the value of a constant expression at translation time. If that is -0, the script is left to the interpreter: Lua folds
 * constants too, and uses 0 in place of -0 if it has seen 0 first.
 */
const folded = (of: number | undefined, work: (number: number) => number | undefined): Pick<Expression, 'constant'> => {
  const constant = of === undefined ? undefined : work(of);
  if (constant === undefined || Number.isNaN(constant)) return {};
  return Object.is(constant, -0) ? fail() : { constant };
};

const shortCircuit = (operator: 'and' | 'or', one: Expression, other: Expression, names: Pick<SymbolTable, 'temporary'>): Expression => {
  const sign = operator === 'and' ? '&&' : '||';
  if (one.kind === 'test') return { js: `(${one.js} ${sign} ${value(other)})`, kind: other.kind === 'test' ? 'test' : 'value' };
  const temporary = names.temporary();
  const [yes, no] = operator === 'and' ? [value(other), temporary] : [temporary, value(other)];
  return { js: `(isTrue(${temporary} = ${value(one)}) ? ${yes} : ${no})`, kind: 'value' };
};
