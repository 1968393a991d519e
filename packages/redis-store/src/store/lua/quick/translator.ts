import { MAX_STACK } from './budget.js';
import type { Library } from './library.js';
import { Names } from './names.js';
import { nestingOf } from './nesting.js';
import { type Token, tokensOf } from './tokens.js';

/** Where a value is kept that can be given another. */
type Place = { readonly local: string } | { readonly of: string; readonly key: string };

/** An expression in JavaScript. */
interface Expression {
  readonly js: string;
  /** `calls` and `rest` may be any number of values; a `test` is true or false. */
  readonly kind: 'value' | 'test' | 'call' | 'rest';
  readonly place?: Place;
  /** It is written in the script: to compare it costs nothing. */
  readonly isShort?: boolean;
  /** What it is in any case, if it is made of numbers alone. */
  readonly constant?: number;
}

/** Not what is translated here, or no Lua at all. */
class Untranslated extends Error {}

/** How tightly operators bind on their left and on their right. */
const BINDING: Readonly<Record<string, readonly [number, number]>> = {
  ...{ or: [1, 1], and: [2, 2], '<': [3, 3], '>': [3, 3], '<=': [3, 3], '>=': [3, 3], '~=': [3, 3], '==': [3, 3] },
  ...{ '..': [5, 4], '+': [6, 6], '-': [6, 6], '*': [7, 7], '/': [7, 7], '%': [7, 7] },
};
const BINDING_OF_ONE = 8;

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

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(' '),
);

const ENDS = new Set(['end', 'else', 'elseif', 'until']);

/** As deep as a source may be nested, and values that one call may name. */
const [MAX_DEPTH, MAX_VALUES] = [100, 100];

/** As deep as a translation may be nested: V8 reads it by recursion, and `a + b + c` is a call within a call. */
const MAX_NESTING = 150;

const value = ({ js, kind }: Expression): string => (kind === 'call' ? `one(${js})` : kind === 'rest' ? `${js}[0]` : js);
const test = (expression: Expression): string => (expression.kind === 'test' ? expression.js : `isTrue(${value(expression)})`);

/** As JavaScript's list of arguments or items. */
const list = (expressions: readonly Expression[]): string =>
  expressions
    .map((each, i) => {
      if (i < expressions.length - 1 || each.kind === 'value' || each.kind === 'test') return value(each);
      return each.kind === 'rest' ? `...copied(${each.js})` : `...many(${each.js})`;
    })
    .join(', ');

/**
 * Turns a script into a function body in JavaScript, while it reads it. What scripts rarely do is not translated, nor anything that Lua may have to say
 * an error of.
 */
export class Translator {
  readonly #names = new Names();
  /** What the script uses of the library, by its name in JavaScript. */
  readonly #used = new Map<string, string>();
  readonly #tokens: readonly Token[];
  #at = 0;
  #depth = 0;
  /** Operators and calls so far: about as many steps as they take. */
  #steps = 0;
  #isInLoop = false;

  private constructor(
    tokens: readonly Token[],
    private readonly library: Library,
    private readonly operations: readonly string[],
  ) {
    this.#tokens = tokens;
  }

  /**
   * Undefined if it is Lua's alone. The body returns a function of `KEYS` and `ARGV`; it finds `operations`, of which these are the names, as `lua`,
   * and the library as `library`.
   */
  static translate(source: string, library: Library, operations: readonly string[]): string | undefined {
    const tokens = tokensOf(source, MAX_STACK);
    if (tokens === undefined) return undefined;
    try {
      return new Translator(tokens, library, operations).#script();
    } catch (error) {
      if (error instanceof Untranslated) return undefined;
      throw error;
    }
  }

  #script(): string {
    const names = this.#names;
    names.enter(false);
    const [keys, args] = ['KEYS', 'ARGV'].map((name) => names.declare(name));
    const body = this.#function(() => {
      const block = this.#block();
      if (this.#token.kind !== 'end') this.#fail();
      return block;
    });
    if (names.areTooMany || names.dependOnOrder || nestingOf(body) > MAX_NESTING) this.#fail();
    const used = [...this.#used].map(([name, where]) => `const ${name} = library${where};\n`).join('');
    return `'use strict';
const { ${this.operations.join(', ')} } = lua;
${used}return (${keys}, ${args}) => {${body}};`;
  }

  /** The inside of a function, whose names have begun. */
  #function(read: () => string): string {
    const first = this.#at;
    const [block, steps] = this.#apart(read, { isInLoop: false });
    const places = this.#names.leave();
    const kept = places.length === 0 ? '' : `let ${places.join(', ')};`;
    // No token needs more than a word or two of the stack.
    const words = `${this.#at - first} + arguments.length`;
    return `const stack = budget.enter(${steps}, ${words});${kept}\n${block}budget.stack = stack; return NOTHING;`;
  }

  /** The inside of a function or a loop, and the steps that it takes each time. */
  #apart(read: () => string, { isInLoop }: { readonly isInLoop: boolean }): readonly [block: string, steps: number] {
    const before = [this.#steps, this.#isInLoop] as const;
    [this.#steps, this.#isInLoop] = [1, isInLoop];
    const found = [read(), this.#steps] as const;
    [this.#steps, this.#isInLoop] = before;
    return found;
  }

  /** What lies within something else. */
  #nested<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH) this.#fail();
    const found = read();
    this.#depth--;
    return found;
  }

  get #token(): Token {
    return this.#tokens[this.#at]!;
  }

  #fail(): never {
    throw new Untranslated();
  }

  #is(word: string): boolean {
    const { kind, text } = this.#token;
    return text === word && (kind === 'sign' || kind === 'name');
  }

  #skip(word: string): boolean {
    const is = this.#is(word);
    if (is) this.#at++;
    return is;
  }

  #expect(word: string): void {
    if (!this.#skip(word)) this.#fail();
  }

  #name(): string {
    const { kind, text } = this.#token;
    if (kind !== 'name' || KEYWORDS.has(text)) this.#fail();
    this.#at++;
    return text;
  }

  /** What stands between here and the word that ends it, whose names are its own. */
  #block(): string {
    this.#names.open();
    const block = this.#statements();
    this.#names.close();
    return block;
  }

  #statements(): string {
    let text = '';
    while (!this.#isAtEnd()) {
      const isLast = this.#is('return') || this.#is('break');
      text += `${this.#nested(() => this.#names.statement(() => this.#statement()))}\n`;
      this.#skip(';');
      if (isLast && !this.#isAtEnd()) this.#fail();
    }
    return text;
  }

  /** Of a block. */
  #isAtEnd(): boolean {
    const { kind, text } = this.#token;
    return kind === 'end' || (kind === 'name' && ENDS.has(text));
  }

  #statement(): string {
    if (this.#token.kind === 'name')
      switch (this.#token.text) {
        case 'if':
          return this.#if();
        case 'while':
          return this.#while();
        case 'repeat':
          return this.#repeat();
        case 'for':
          return this.#for();
        case 'do':
          return `{${this.#body('do')}}`;
        case 'local':
          return this.#local();
        case 'function':
          return this.#named();
        case 'return':
          return this.#return();
        case 'break':
          this.#at++;
          return this.#isInLoop ? 'break;' : this.#fail();
      }
    return this.#callOrAssignment();
  }

  /** A block with the word before it, and `end`. */
  #body(begin: string): string {
    this.#expect(begin);
    const block = this.#block();
    this.#expect('end');
    return block;
  }

  #if(): string {
    this.#at++;
    let text = `if (${test(this.#expression())}) {`;
    this.#expect('then');
    text += this.#block();
    if (this.#is('elseif')) return `${text}} else {${this.#nested(() => this.#if())}}`;
    if (this.#skip('else')) text += `} else {${this.#block()}`;
    this.#expect('end');
    return `${text}}`;
  }

  /** What a loop does each time, which costs so much each time. */
  #loop(read: () => string): string {
    const [block, steps] = this.#apart(read, { isInLoop: true });
    return `budget.spend(${steps});\n${block}`;
  }

  #while(): string {
    this.#at++;
    return `for (;;) {${this.#loop(() => `if (!${test(this.#expression())}) break; {${this.#body('do')}}`)}}`;
  }

  /** The condition sees the names of the block. */
  #repeat(): string {
    this.#at++;
    this.#names.open();
    const block = this.#loop(() => {
      const text = this.#statements();
      this.#expect('until');
      return `${text}if (${test(this.#expression())}) break;`;
    });
    this.#names.close();
    return `for (;;) {${block}}`;
  }

  #for(): string {
    this.#at++;
    const names = [this.#name()];
    if (this.#is('=')) return this.#counting(names[0]!);
    while (this.#skip(',')) names.push(this.#name());
    this.#expect('in');
    const iterator = this.#token.kind === 'name' && this.#names.find(this.#token.text) === undefined ? this.#token.text : '';
    return iterator === 'pairs' || iterator === 'ipairs' ? this.#walking(iterator, names) : this.#iterating(names);
  }

  #counting(name: string): string {
    this.#at++;
    const bounds = [this.#expression()];
    while (this.#skip(',')) bounds.push(this.#expression());
    if (bounds.length < 2 || bounds.length > 3) this.#fail();
    const [at, last, step] = ['at', 'last', 'step'].map((each) => this.#names.fresh(each));
    const [from, to, by = '1'] = bounds.map((each) => `count(${value(each)})`);
    const goesOn = bounds.length === 2 ? `${at} <= ${last}` : `${step} > 0 ? ${at} <= ${last} : ${last} <= ${at}`;
    this.#names.open();
    const local = this.#names.declare(name);
    const block = this.#loop(() => this.#body('do'));
    this.#names.close();
    return `for (let ${at} = ${from}, ${last} = ${to}, ${step} = ${by}; ${goesOn}; ${at} += ${step}) {let ${local} = ${at}; ${block}}`;
  }

  /** Over a table. */
  #walking(iterator: 'pairs' | 'ipairs', names: readonly string[]): string {
    this.#at++;
    this.#expect('(');
    const over = value(this.#expression());
    this.#expect(')');
    if (names.length > 2) this.#fail();
    const [table, at] = ['table', 'at'].map((each) => this.#names.fresh(each));
    this.#names.open();
    const [key, item = this.#names.fresh('item')] = names.map((name) => this.#names.declare(name));
    const block = this.#loop(() => this.#body('do'));
    this.#names.close();
    const begin = `const ${table} = tableIn(${over});`;
    return iterator === 'pairs'
      ? `{${begin} for (const ${at} of keysOf(${table})) {let ${key} = ${at}, ${item} = ${table}.get(${at}); if (${item} === undefined) continue; ${block}}}`
      : `{${begin} for (let ${at} = 1; ; ${at}++) {let ${key} = ${at}, ${item} = ${table}.get(${at}); if (${item} === undefined) break; ${block}}}`;
  }

  /** By a function that is called for the next. */
  #iterating(names: readonly string[]): string {
    const by = list(this.#expressions());
    const [next, state, last, found] = ['next', 'state', 'last', 'found'].map((each) => this.#names.fresh(each));
    this.#names.open();
    const locals = names.map((name) => this.#names.declare(name));
    const block = this.#loop(() => this.#body('do'));
    this.#names.close();
    return (
      `{let [${next}, ${state}, ${last}] = [${by}]; for (;;) {const ${found} = many(${next}(${state}, ${last})); ${last} = ${found}[0]; ` +
      `if (${last} === undefined) break; let ${locals.map((local, i) => `${local} = ${found}[${i}]`).join(', ')}; ${block}}}`
    );
  }

  #local(): string {
    this.#at++;
    if (this.#skip('function')) {
      const local = this.#names.declare(this.#name());
      return `let ${local} = ${this.#functionBody([])};`;
    }
    const names = [this.#name()];
    while (this.#skip(',')) names.push(this.#name());
    const values = this.#skip('=') ? this.#expressions() : [];
    // Only now: the values may use others of the same names.
    const locals = names.map((name) => this.#names.declare(name));
    if (values.length === 0) return `let ${locals.join(', ')};`;
    if (values.length === locals.length) return `let ${locals.map((local, i) => `${local} = ${value(values[i]!)}`).join(', ')};`;
    const results = this.#names.fresh('values');
    return `const ${results} = [${list(values)}]; let ${locals.map((local, i) => `${local} = ${results}[${i}]`).join(', ')};`;
  }

  /** `function a.b:c() … end`. */
  #named(): string {
    this.#at++;
    const name = this.#name();
    const local = this.#names.find(name) ?? this.#fail();
    const keys: string[] = [];
    let isMethod = false;
    while (!isMethod && (this.#is('.') || this.#is(':'))) {
      isMethod = this.#is(':');
      this.#at++;
      keys.push(JSON.stringify(this.#name()));
    }
    const body = this.#functionBody(isMethod ? ['self'] : []);
    const last = keys.pop();
    const table = keys.reduce((of, key) => `get(${of}, ${key})`, local);
    return last === undefined ? this.#assign({ local }, body) : `set(${table}, ${last}, ${body});`;
  }

  #return(): string {
    this.#at++;
    const values = this.#isAtEnd() || this.#is(';') ? [] : this.#expressions();
    const [first, ...more] = values;
    if (first === undefined) return '{budget.stack = stack; return NOTHING;}';
    const returned = more.length > 0 ? `[${list(values)}]` : first.js;
    return `{const returned = ${returned}; budget.stack = stack; return returned;}`;
  }

  #callOrAssignment(): string {
    const first = this.#suffixed();
    if (first.kind === 'call' && !this.#is('=') && !this.#is(',')) return `${first.js};`;
    const places = [first.place ?? this.#fail()];
    while (this.#skip(',')) places.push(this.#suffixed().place ?? this.#fail());
    this.#expect('=');
    const values = this.#expressions();
    const [place] = places;
    if (places.length === 1 && values.length === 1) return this.#assign(place!, value(values[0]!));
    // All that is named is looked up before anything changes.
    const kept = places.map((each) =>
      'local' in each ? each : { of: this.#names.fresh('of'), key: this.#names.fresh('key'), from: `${each.of}, ${each.key}` },
    );
    const lookups = kept.map((each) => ('from' in each ? `const [${each.of}, ${each.key}] = [${each.from}]; ` : '')).join('');
    const results = this.#names.fresh('values');
    const changes = kept.map((each, i) => this.#assign(each, `${results}[${i}]`)).toReversed();
    return `{${lookups}const ${results} = [${list(values)}]; ${changes.join(' ')}}`;
  }

  #assign(place: Place, js: string): string {
    if (!('local' in place)) return `set(${place.of}, ${place.key}, ${js});`;
    this.#names.changes(place.local);
    return `${place.local} = ${js};`;
  }

  #expressions(): readonly Expression[] {
    const all = [this.#expression()];
    while (this.#skip(',')) all.push(this.#expression());
    return all.length > MAX_VALUES ? this.#fail() : all;
  }

  /** Up to the next operator that binds no tighter than `limit`. */
  #expression(limit = 0): Expression {
    let left = this.#nested(() => this.#operand());
    for (;;) {
      const operator = this.#token.kind === 'text' || this.#token.kind === 'number' ? '' : this.#token.text;
      const [binds, onRight] = Object.hasOwn(BINDING, operator) ? BINDING[operator]! : [0, 0];
      if (binds <= limit) break;
      this.#at++;
      left = this.#both(
        operator,
        left,
        this.#nested(() => this.#expression(onRight)),
      );
    }
    return left;
  }

  #operand(): Expression {
    this.#steps++;
    const operator = ['not', '-', '#'].find((each) => this.#skip(each));
    if (operator === undefined) return this.#simple();
    const operand = this.#expression(BINDING_OF_ONE);
    if (operator === 'not') return { js: `!${test(operand)}`, kind: 'test' };
    if (operator === '#') return { js: `lengthOf(${value(operand)})`, kind: 'value' };
    return { js: `negate(${value(operand)})`, kind: 'value', ...this.#constant(operand.constant, (number) => -number) };
  }

  #both(operator: string, one: Expression, other: Expression): Expression {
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
        return this.#choice(operator, one, other);
      default:
        return {
          js: `${ARITHMETIC[operator]}(${left}, ${right})`,
          kind: 'value',
          ...this.#constant(one.constant, (a) => (other.constant === undefined ? Number.NaN : FOLDED[operator]?.(a, other.constant))),
        };
    }
  }

  /** Lua computes what is constant beforehand, and takes 0 for -0 from then on if it has met that first: what comes to it is Lua's. */
  #constant(of: number | undefined, work: (number: number) => number | undefined): Pick<Expression, 'constant'> {
    const constant = of === undefined ? undefined : work(of);
    if (constant === undefined || Number.isNaN(constant)) return {};
    return Object.is(constant, -0) ? this.#fail() : { constant };
  }

  #choice(operator: 'and' | 'or', one: Expression, other: Expression): Expression {
    const sign = operator === 'and' ? '&&' : '||';
    if (one.kind === 'test') return { js: `(${one.js} ${sign} ${value(other)})`, kind: other.kind === 'test' ? 'test' : 'value' };
    const place = this.#names.place();
    const [yes, no] = operator === 'and' ? [value(other), place] : [place, value(other)];
    return { js: `(isTrue(${place} = ${value(one)}) ? ${yes} : ${no})`, kind: 'value' };
  }

  #simple(): Expression {
    const { kind, text } = this.#token;
    if (kind === 'number' || kind === 'text') {
      this.#at++;
      if (kind === 'number') return { js: text, kind: 'value', isShort: true, constant: Number(text) };
      return { js: JSON.stringify(text), kind: 'value', isShort: text.length < 64 };
    }
    if (this.#skip('nil')) return { js: 'undefined', kind: 'value', isShort: true };
    if (this.#skip('true')) return { js: 'true', kind: 'test' };
    if (this.#skip('false')) return { js: 'false', kind: 'test' };
    if (this.#skip('function')) return { js: this.#functionBody([]), kind: 'value' };
    if (this.#is('{')) return this.#table();
    if (this.#skip('...')) return this.#names.takesRest ? { js: 'rest$', kind: 'rest' } : this.#fail();
    return this.#suffixed();
  }

  /** Parameters and what follows. */
  #functionBody(before: readonly string[]): string {
    this.#expect('(');
    const parameters = [...before];
    let takesRest = false;
    for (let goesOn = !this.#is(')'); goesOn; goesOn = !takesRest && this.#skip(',')) {
      takesRest = this.#skip('...');
      if (!takesRest) parameters.push(this.#name());
    }
    this.#expect(')');
    this.#names.enter(takesRest);
    const locals = parameters.map((name) => this.#names.declare(name));
    const body = this.#function(() => {
      const block = this.#block();
      this.#expect('end');
      return block;
    });
    return `function (${[...locals, ...(takesRest ? ['...rest$'] : [])].join(', ')}) {${body}}`;
  }

  #table(): Expression {
    this.#at++;
    const fields: (readonly [key: string | undefined, item: Expression])[] = [];
    while (!this.#is('}')) {
      fields.push(this.#field());
      if (!this.#skip(',') && !this.#skip(';')) break;
    }
    this.#expect('}');
    const named = fields.filter(([key]) => key !== undefined).length;
    if (named === 0) return { js: `make([${list(fields.map(([, item]) => item))}])`, kind: 'value' };
    const table = this.#names.place();
    const steps = fields.map(([key, item], i) => {
      if (key !== undefined) return `set(${table}, ${key}, ${value(item)})`;
      // It may be any number of them.
      return i === fields.length - 1 && (item.kind === 'call' || item.kind === 'rest') ? this.#fail() : `${table}.push(${value(item)})`;
    });
    return { js: `(${table} = new Table([], ${named}), ${steps.join(', ')}, ${table})`, kind: 'value' };
  }

  #field(): readonly [key: string | undefined, item: Expression] {
    if (this.#skip('[')) {
      const key = value(this.#expression());
      this.#expect(']');
      this.#expect('=');
      return [key, this.#expression()];
    }
    const next = this.#tokens[this.#at + 1]!;
    if (this.#token.kind !== 'name' || next.kind !== 'sign' || next.text !== '=') return [undefined, this.#expression()];
    const name = JSON.stringify(this.#name());
    this.#at++;
    return [name, this.#expression()];
  }

  /** A name or what is in brackets, with all that hangs on it. */
  #suffixed(): Expression {
    let from: Expression;
    if (this.#skip('(')) {
      const { constant, ...within } = this.#expression();
      from = { js: `(${value(within)})`, kind: 'value', ...(constant !== undefined && { constant }) };
      this.#expect(')');
    } else from = this.#variable();
    for (;;) {
      const { kind, text, isFirst } = this.#token;
      if (kind === 'text' || (kind === 'sign' && (text === '(' || text === '{'))) {
        // Lua calls it ambiguous.
        if (text === '(' && kind === 'sign' && isFirst) this.#fail();
        from = { js: `${value(from)}(${this.#arguments()})`, kind: 'call' };
      } else if (this.#skip('.')) from = this.#member(from, JSON.stringify(this.#name()));
      else if (this.#skip('[')) {
        const key = value(this.#expression());
        this.#expect(']');
        from = this.#member(from, key);
      } else if (this.#skip(':')) {
        const place = this.#names.place();
        const name = JSON.stringify(this.#name());
        const given = this.#arguments();
        from = { js: `get(${place} = ${value(from)}, ${name})(${place}${given === '' ? '' : `, ${given}`})`, kind: 'call' };
      } else return from;
    }
  }

  #member(from: Expression, key: string): Expression {
    const of = value(from);
    return { js: `get(${of}, ${key})`, kind: 'value', place: { of, key } };
  }

  #arguments(): string {
    this.#steps += 5;
    this.#names.calls();
    const { kind, text } = this.#token;
    if (kind === 'text') {
      this.#at++;
      return JSON.stringify(text);
    }
    if (this.#is('{')) return this.#table().js;
    this.#expect('(');
    if (this.#skip(')')) return '';
    const given = list(this.#expressions());
    this.#expect(')');
    return given;
  }

  /** A local, or what the library has. */
  #variable(): Expression {
    const name = this.#name();
    const local = this.#names.find(name);
    if (local !== undefined) return { js: local, kind: 'value', place: { local } };
    const found = Object.hasOwn(this.library, name) ? this.library[name] : this.#fail();
    if (typeof found === 'function') return this.#use(name, `.${name}`);
    this.#expect('.');
    const member = this.#name();
    return Object.hasOwn(found as object, member) ? this.#use(`${name}_${member}`, `.${name}.${member}`) : this.#fail();
  }

  #use(name: string, where: string): Expression {
    this.#used.set(`$${name}`, where);
    return { js: `$${name}`, kind: 'value' };
  }
}
