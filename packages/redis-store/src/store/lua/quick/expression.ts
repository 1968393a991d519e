import type { Names } from './names.js';
import { fail } from './reader.js';

/** Where a value is kept that can be given another. */
export type Place = { readonly local: string } | { readonly of: string; readonly key: string };

/** An expression in JavaScript. */
export interface Expression {
  readonly js: string;
  /** `calls` and `rest` may be any number of values; a `test` is true or false. */
  readonly kind: 'value' | 'test' | 'call' | 'rest';
  readonly place?: Place;
  /** It is written in the script: to compare it costs nothing. */
  readonly isShort?: boolean;
  /** What it is in any case, if it is made of numbers alone. */
  readonly constant?: number;
}

/** How tightly operators bind on their left and on their right. */
const BINDING: Readonly<Record<string, readonly [number, number]>> = {
  ...{ or: [1, 1], and: [2, 2], '<': [3, 3], '>': [3, 3], '<=': [3, 3], '>=': [3, 3], '~=': [3, 3], '==': [3, 3] },
  ...{ '..': [5, 4], '+': [6, 6], '-': [6, 6], '*': [7, 7], '/': [7, 7], '%': [7, 7] },
};
export const BINDING_OF_ONE = 8;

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

export const value = ({ js, kind }: Expression): string => (kind === 'call' ? `one(${js})` : kind === 'rest' ? `${js}[0]` : js);
export const test = (expression: Expression): string => (expression.kind === 'test' ? expression.js : `isTrue(${value(expression)})`);

/** As JavaScript's list of arguments or items. */
export const list = (expressions: readonly Expression[]): string =>
  expressions
    .map((each, i) => {
      if (i < expressions.length - 1 || each.kind === 'value' || each.kind === 'test') return value(each);
      return each.kind === 'rest' ? `...copied(${each.js})` : `...many(${each.js})`;
    })
    .join(', ');

/** 0 on both sides for what is no operator. */
export const bindingOf = (operator: string): readonly [left: number, right: number] =>
  Object.hasOwn(BINDING, operator) ? BINDING[operator]! : [0, 0];

export const unary = (operator: string, operand: Expression): Expression => {
  if (operator === 'not') return { js: `!${test(operand)}`, kind: 'test' };
  if (operator === '#') return { js: `lengthOf(${value(operand)})`, kind: 'value' };
  return { js: `negate(${value(operand)})`, kind: 'value', ...folded(operand.constant, (number) => -number) };
};

/** `names` has a place for a value that is needed twice. */
export const binary = (operator: string, one: Expression, other: Expression, names: Pick<Names, 'place'>): Expression => {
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
      return choice(operator, one, other, names);
    default:
      return {
        js: `${ARITHMETIC[operator]}(${left}, ${right})`,
        kind: 'value',
        ...folded(one.constant, (a) => (other.constant === undefined ? Number.NaN : FOLDED[operator]?.(a, other.constant))),
      };
  }
};

/** Lua computes what is constant beforehand, and takes 0 for -0 from then on if it has met that first: what comes to it is Lua's. */
const folded = (of: number | undefined, work: (number: number) => number | undefined): Pick<Expression, 'constant'> => {
  const constant = of === undefined ? undefined : work(of);
  if (constant === undefined || Number.isNaN(constant)) return {};
  return Object.is(constant, -0) ? fail() : { constant };
};

const choice = (operator: 'and' | 'or', one: Expression, other: Expression, names: Pick<Names, 'place'>): Expression => {
  const sign = operator === 'and' ? '&&' : '||';
  if (one.kind === 'test') return { js: `(${one.js} ${sign} ${value(other)})`, kind: other.kind === 'test' ? 'test' : 'value' };
  const place = names.place();
  const [yes, no] = operator === 'and' ? [value(other), place] : [place, value(other)];
  return { js: `(isTrue(${place} = ${value(one)}) ? ${yes} : ${no})`, kind: 'value' };
};
