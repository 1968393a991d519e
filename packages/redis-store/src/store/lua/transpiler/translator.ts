import { hasLegacyRules } from '../../behaviour-version.js';
import { nestingOf } from './bracket-depth.js';
import { MAX_STACK_WORDS } from './budget.js';
import { type AssignmentTarget, binary, type Expression, list, precedenceOf, test, UNARY_PRECEDENCE, unary, value } from './expression.js';
import type { Library } from './library.js';
import { SymbolTable } from './symbol-table.js';
import { fail, TokenReader, UnsupportedSyntax } from './token-reader.js';
import { tokensOf } from './tokens.js';

/**
 * Max nesting depth of Lua source, and max number of expressions in one comma-separated list. A script beyond either is left to the
 * interpreter.
 */
const [MAX_DEPTH, MAX_VALUES] = [100, 100];

/** Max nesting depth of the generated code. V8 parses it recursively, and `a + b + c` becomes a call within a call. */
const MAX_NESTING_DEPTH = 150;

/**
 * A single-pass transpiler from Lua to the body of a JavaScript function. It rejects rarely used constructs, and anything for which Lua
 * might report an error.
 */
export class Translator {
  readonly #symbolTable = new SymbolTable();
  /** The standard library functions and values that the script uses, by their name in the generated JavaScript. */
  readonly #used = new Map<string, string>();
  #depth = 0;
  /**
   * Estimated run-time cost of the operators and calls translated so far, in steps. The generated code charges it to the script's work
   * budget.
   */
  #steps = 0;
  #isInLoop = false;

  private constructor(
    private readonly tokenReader: TokenReader,
    private readonly library: Library,
    private readonly operations: readonly string[],
  ) {}

  /**
   * Translates a script, or returns undefined if only the interpreter can run it. The generated body returns a function of `KEYS` and
   * `ARGV`. It expects an object `lua` with the members named in `operations`, and the library as `library`.
   */
  static translate(source: string, library: Library, operations: readonly string[]): string | undefined {
    const tokens = tokensOf(source, MAX_STACK_WORDS);
    if (tokens === undefined) return undefined;
    try {
      return new Translator(new TokenReader(tokens), library, operations).#script();
    } catch (error) {
      if (error instanceof UnsupportedSyntax) return undefined;
      throw error;
    }
  }

  #script(): string {
    const names = this.#symbolTable;
    names.enterFunction(false);
    const [keys, args] = ['KEYS', 'ARGV'].map((name) => names.declare(name));
    const body = this.#function(() => {
      const block = this.#block();
      if (this.tokenReader.token.kind !== 'end') fail();
      return block;
    });
    if (
      names.hasTooManyVariables ||
      names.dependsOnOrder ||
      (names.usesImplicitArg && !hasLegacyRules()) ||
      nestingOf(body) > MAX_NESTING_DEPTH
    )
      fail();
    const used = [...this.#used].map(([name, where]) => `const ${name} = library${where};\n`).join('');
    return `'use strict';
const { ${this.operations.join(', ')} } = lua;
${used}return (${keys}, ${args}) => {${body}};`;
  }

  /**
   * Translates a function body with `read`, and adds code that charges its work and stack use to the script's budget. The function's scope
   * must already be open.
   */
  #function(read: () => string): string {
    const first = this.tokenReader.at;
    const [block, steps] = this.#withOwnSteps(read, { isInLoop: false });
    const temporaries = this.#symbolTable.leaveFunction();
    const declarations = temporaries.length === 0 ? '' : `let ${temporaries.join(', ')};`;
    // Estimate the function's stack use from its number of tokens, since no token needs more than a word or two.
    const words = `${this.tokenReader.at - first} + arguments.length`;
    return `const stack = budget.enterFunction(${steps}, ${words});${declarations}\n${block}budget.stack = stack; return NOTHING;`;
  }

  /** Returns the JavaScript, and how many steps of the script's work budget one execution of it costs. */
  #withOwnSteps(read: () => string, { isInLoop }: { readonly isInLoop: boolean }): readonly [block: string, steps: number] {
    const before = [this.#steps, this.#isInLoop] as const;
    [this.#steps, this.#isInLoop] = [1, isInLoop];
    const first = this.tokenReader.at;
    const block = read();
    // Charge at least one step per four tokens, because field chains and declarations have no operators and would otherwise be free.
    const found = [block, Math.max(this.#steps, hasLegacyRules() ? 0 : (this.tokenReader.at - first) >> 2)] as const;
    [this.#steps, this.#isInLoop] = before;
    return found;
  }

  #nested<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH) fail();
    const found = read();
    this.#depth--;
    return found;
  }

  /** Translates the statements up to the keyword that ends the block, in a scope of their own. */
  #block(): string {
    this.#symbolTable.openBlock();
    const block = this.#statements();
    this.#symbolTable.closeBlock();
    return block;
  }

  #statements(): string {
    let text = '';
    while (!this.tokenReader.isAtEndOfBlock) {
      const isLast = this.tokenReader.is('return') || this.tokenReader.is('break');
      text += `${this.#nested(() => this.#symbolTable.trackStatement(() => this.#statement()))}\n`;
      this.tokenReader.skip(';');
      if (isLast && !this.tokenReader.isAtEndOfBlock) fail();
    }
    return text;
  }

  #statement(): string {
    if (this.tokenReader.token.kind === 'name')
      switch (this.tokenReader.token.text) {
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
          return this.#functionStatement();
        case 'return':
          return this.#return();
        case 'break':
          this.tokenReader.advance();
          return this.#isInLoop ? 'break;' : fail();
      }
    return this.#callOrAssignment();
  }

  #body(begin: string): string {
    this.tokenReader.expect(begin);
    const block = this.#block();
    this.tokenReader.expect('end');
    return block;
  }

  #if(): string {
    this.tokenReader.advance();
    let text = `if (${test(this.#expression())}) {`;
    this.tokenReader.expect('then');
    text += this.#block();
    if (this.tokenReader.is('elseif')) return `${text}} else {${this.#nested(() => this.#if())}}`;
    if (this.tokenReader.skip('else')) text += `} else {${this.#block()}`;
    this.tokenReader.expect('end');
    return `${text}}`;
  }

  /** Translates a loop body, prefixed with code that deducts the cost of each iteration from the script's work budget. */
  #loop(read: () => string): string {
    const [block, steps] = this.#withOwnSteps(read, { isInLoop: true });
    return `budget.spendSteps(${steps});\n${block}`;
  }

  #while(): string {
    this.tokenReader.advance();
    return `for (;;) {${this.#loop(() => `if (!${test(this.#expression())}) break; {${this.#body('do')}}`)}}`;
  }

  /** Translates `repeat … until`. The condition is within the scope of the block. */
  #repeat(): string {
    this.tokenReader.advance();
    this.#symbolTable.openBlock();
    const block = this.#loop(() => {
      const text = this.#statements();
      this.tokenReader.expect('until');
      return `${text}if (${test(this.#expression())}) break;`;
    });
    this.#symbolTable.closeBlock();
    return `for (;;) {${block}}`;
  }

  #for(): string {
    this.tokenReader.advance();
    const names = [this.tokenReader.name()];
    if (this.tokenReader.is('=')) return this.#numericFor(names[0]!);
    while (this.tokenReader.skip(',')) names.push(this.tokenReader.name());
    this.tokenReader.expect('in');
    const iterator =
      this.tokenReader.token.kind === 'name' && this.#symbolTable.find(this.tokenReader.token.text) === undefined
        ? this.tokenReader.token.text
        : '';
    return iterator === 'pairs' || iterator === 'ipairs' ? this.#pairsFor(iterator, names) : this.#genericFor(names);
  }

  #numericFor(name: string): string {
    this.tokenReader.advance();
    const bounds = [this.#expression()];
    while (this.tokenReader.skip(',')) bounds.push(this.#expression());
    if (bounds.length < 2 || bounds.length > 3) fail();
    const [at, last, step, checked] = ['at', 'last', 'step', 'checked'].map((each) => this.#symbolTable.uniqueName(each));
    const [from, to, by = '1'] = bounds.map((each) => `count(${value(each)})`);
    const condition = bounds.length === 2 ? `${at} <= ${last}` : `${step} > 0 ? ${at} <= ${last} : ${last} <= ${at}`;
    this.#symbolTable.openBlock();
    const local = this.#symbolTable.declare(name);
    const block = this.#loop(() => this.#body('do'));
    this.#symbolTable.closeBlock();
    return `for (let ${at} = ${from}, ${last} = ${to}, ${step} = ${by}, ${checked} = checkStart(${at}, ${step}); ${condition}; ${at} += ${step}) {let ${local} = ${at}; ${block}}`;
  }

  #pairsFor(iterator: 'pairs' | 'ipairs', names: readonly string[]): string {
    this.tokenReader.advance();
    this.tokenReader.expect('(');
    const over = value(this.#expression());
    this.tokenReader.expect(')');
    if (names.length > 2) fail();
    const [table, at] = ['table', 'at'].map((each) => this.#symbolTable.uniqueName(each));
    this.#symbolTable.openBlock();
    const [key, item = this.#symbolTable.uniqueName('item')] = names.map((name) => this.#symbolTable.declare(name));
    const block = this.#loop(() => this.#body('do'));
    this.#symbolTable.closeBlock();
    const begin = `const ${table} = tableIn(${over});`;
    return iterator === 'pairs'
      ? `{${begin} for (const ${at} of keysOf(${table})) {let ${key} = ${at}, ${item} = ${table}.get(${at}); if (${item} === undefined) continue; ${block}}}`
      : `{${begin} for (let ${at} = 1; ; ${at}++) {let ${key} = ${at}, ${item} = ${table}.get(${at}); if (${item} === undefined) break; ${block}}}`;
  }

  #genericFor(names: readonly string[]): string {
    const by = list(this.#expressions());
    const [next, state, last, found] = ['next', 'state', 'last', 'found'].map((each) => this.#symbolTable.uniqueName(each));
    this.#symbolTable.openBlock();
    const locals = names.map((name) => this.#symbolTable.declare(name));
    const block = this.#loop(() => this.#body('do'));
    this.#symbolTable.closeBlock();
    return (
      `{let [${next}, ${state}, ${last}] = [${by}]; for (;;) {const ${found} = many(${next}(${state}, ${last})); ${last} = ${found}[0]; ` +
      `if (${last} === undefined) break; let ${locals.map((local, i) => `${local} = ${found}[${i}]`).join(', ')}; ${block}}}`
    );
  }

  #local(): string {
    this.tokenReader.advance();
    if (this.tokenReader.skip('function')) {
      const local = this.#symbolTable.declare(this.tokenReader.name());
      return `let ${local} = ${this.#functionBody([])};`;
    }
    const names = [this.tokenReader.name()];
    while (this.tokenReader.skip(',')) names.push(this.tokenReader.name());
    const values = this.tokenReader.skip('=') ? this.#expressions() : [];
    // Declare the locals after the values, which may refer to outer variables of the same names.
    const locals = names.map((name) => this.#symbolTable.declare(name));
    if (values.length === 0) return `let ${locals.join(', ')};`;
    if (values.length === locals.length) return `let ${locals.map((local, i) => `${local} = ${value(values[i]!)}`).join(', ')};`;
    const results = this.#symbolTable.uniqueName('values');
    return `const ${results} = [${list(values)}]; let ${locals.map((local, i) => `${local} = ${results}[${i}]`).join(', ')};`;
  }

  #functionStatement(): string {
    this.tokenReader.advance();
    const name = this.tokenReader.name();
    const local = this.#symbolTable.find(name) ?? fail();
    const keys: string[] = [];
    let isMethod = false;
    while (!isMethod && (this.tokenReader.is('.') || this.tokenReader.is(':'))) {
      isMethod = this.tokenReader.is(':');
      this.tokenReader.advance();
      keys.push(JSON.stringify(this.tokenReader.name()));
    }
    const body = this.#functionBody(isMethod ? ['self'] : []);
    const last = keys.pop();
    const table = keys.reduce((of, key) => `get(${of}, ${key})`, local);
    return last === undefined ? this.#assign({ local }, body) : `set(${table}, ${last}, ${body});`;
  }

  #return(): string {
    this.tokenReader.advance();
    const values = this.tokenReader.isAtEndOfBlock || this.tokenReader.is(';') ? [] : this.#expressions();
    const [first, ...more] = values;
    if (first === undefined) return '{budget.stack = stack; return NOTHING;}';
    const returned = more.length > 0 ? `[${list(values)}]` : first.js;
    return `{const returned = ${returned}; budget.stack = stack; return returned;}`;
  }

  #callOrAssignment(): string {
    const first = this.#suffixed();
    if (first.kind === 'call' && !this.tokenReader.is('=') && !this.tokenReader.is(',')) return `${first.js};`;
    const targets = [first.place ?? fail()];
    while (this.tokenReader.skip(',')) targets.push(this.#suffixed().place ?? fail());
    this.tokenReader.expect('=');
    const values = this.#expressions();
    const [target] = targets;
    if (targets.length === 1 && values.length === 1) return this.#assign(target!, value(values[0]!));
    // In a multiple assignment, all tables and keys are evaluated before anything is assigned.
    const resolved = targets.map((each) =>
      'local' in each
        ? each
        : { of: this.#symbolTable.uniqueName('of'), key: this.#symbolTable.uniqueName('key'), from: `${each.of}, ${each.key}` },
    );
    const lookups = resolved.map((each) => ('from' in each ? `const [${each.of}, ${each.key}] = [${each.from}]; ` : '')).join('');
    const results = this.#symbolTable.uniqueName('values');
    const changes = resolved.map((each, i) => this.#assign(each, `${results}[${i}]`)).toReversed();
    return `{${lookups}const ${results} = [${list(values)}]; ${changes.join(' ')}}`;
  }

  #assign(target: AssignmentTarget, js: string): string {
    if (!('local' in target)) return `set(${target.of}, ${target.key}, ${js});`;
    this.#symbolTable.recordAssignment(target.local);
    return `${target.local} = ${js};`;
  }

  #expressions(): readonly Expression[] {
    const all = [this.#expression()];
    while (this.tokenReader.skip(',')) all.push(this.#expression());
    return all.length > MAX_VALUES ? fail() : all;
  }

  /** Translates an expression, up to the next operator that binds no tighter than `limit`. */
  #expression(limit = 0): Expression {
    let left = this.#nested(() => this.#operand());
    for (;;) {
      const operator =
        this.tokenReader.token.kind === 'text' || this.tokenReader.token.kind === 'number' ? '' : this.tokenReader.token.text;
      const [leftPrecedence, rightPrecedence] = precedenceOf(operator);
      if (leftPrecedence <= limit) break;
      this.tokenReader.advance();
      const right = this.#nested(() => this.#expression(rightPrecedence));
      left = binary(operator, left, right, this.#symbolTable);
    }
    return left;
  }

  #operand(): Expression {
    this.#steps++;
    const operator = ['not', '-', '#'].find((each) => this.tokenReader.skip(each));
    return operator === undefined ? this.#simple() : unary(operator, this.#expression(UNARY_PRECEDENCE));
  }

  #simple(): Expression {
    const { kind, text } = this.tokenReader.token;
    if (kind === 'number' || kind === 'text') {
      this.tokenReader.advance();
      if (kind === 'number') return { js: text, kind: 'value', isShort: true, constant: Number(text) };
      return { js: JSON.stringify(text), kind: 'value', isShort: text.length < 64 };
    }
    if (this.tokenReader.skip('nil')) return { js: 'undefined', kind: 'value', isShort: true };
    if (this.tokenReader.skip('true')) return { js: 'true', kind: 'test' };
    if (this.tokenReader.skip('false')) return { js: 'false', kind: 'test' };
    if (this.tokenReader.skip('function')) return { js: this.#functionBody([]), kind: 'value' };
    if (this.tokenReader.is('{')) return this.#table();
    if (this.tokenReader.skip('...')) return this.#symbolTable.isVariadic ? { js: 'rest$', kind: 'rest' } : fail();
    return this.#suffixed();
  }

  #functionBody(implicitParameters: readonly string[]): string {
    this.tokenReader.expect('(');
    const parameters = [...implicitParameters];
    let isVariadic = false;
    for (let hasMore = !this.tokenReader.is(')'); hasMore; hasMore = !isVariadic && this.tokenReader.skip(',')) {
      isVariadic = this.tokenReader.skip('...');
      if (!isVariadic) parameters.push(this.tokenReader.name());
    }
    this.tokenReader.expect(')');
    this.#symbolTable.enterFunction(isVariadic);
    const locals = parameters.map((name) => this.#symbolTable.declare(name));
    const body = this.#function(() => {
      const block = this.#block();
      this.tokenReader.expect('end');
      return block;
    });
    return `function (${[...locals, ...(isVariadic ? ['...rest$'] : [])].join(', ')}) {${body}}`;
  }

  #table(): Expression {
    this.tokenReader.advance();
    const fields: (readonly [key: string | undefined, item: Expression])[] = [];
    while (!this.tokenReader.is('}')) {
      fields.push(this.#field());
      if (!this.tokenReader.skip(',') && !this.tokenReader.skip(';')) break;
    }
    this.tokenReader.expect('}');
    const named = fields.filter(([key]) => key !== undefined).length;
    if (named === 0) return { js: `make([${list(fields.map(([, item]) => item))}])`, kind: 'value' };
    // Leave a constructor with both computed keys and positional items to the interpreter: Lua stores the positional items last, so they
    // replace fields with the same index.
    const hasComputedKey = fields.some(([key]) => key !== undefined && !/^"\w*"$/.test(key));
    if (hasComputedKey && named < fields.length && !hasLegacyRules()) fail();
    const table = this.#symbolTable.temporary();
    const steps = fields.map(([key, item], i) => {
      if (key !== undefined) return `set(${table}, ${key}, ${value(item)})`;
      // A trailing call or `...` may yield any number of items, which is not supported here.
      return i === fields.length - 1 && (item.kind === 'call' || item.kind === 'rest') ? fail() : `${table}.push(${value(item)})`;
    });
    return { js: `(${table} = new Table([], ${named}), ${steps.join(', ')}, ${table})`, kind: 'value' };
  }

  #field(): readonly [key: string | undefined, item: Expression] {
    if (this.tokenReader.skip('[')) {
      const key = value(this.#expression());
      this.tokenReader.expect(']');
      this.tokenReader.expect('=');
      return [key, this.#expression()];
    }
    const next = this.tokenReader.next;
    if (this.tokenReader.token.kind !== 'name' || next.kind !== 'sign' || next.text !== '=') return [undefined, this.#expression()];
    const name = JSON.stringify(this.tokenReader.name());
    this.tokenReader.advance();
    return [name, this.#expression()];
  }

  /** Translates a name or a parenthesized expression, with all its suffixes: fields, indexes and calls. */
  #suffixed(): Expression {
    let from: Expression;
    if (this.tokenReader.skip('(')) {
      const { constant, ...within } = this.#expression();
      from = { js: `(${value(within)})`, kind: 'value', ...(constant !== undefined && { constant }) };
      this.tokenReader.expect(')');
    } else from = this.#variable();
    for (;;) {
      const { kind, text, isFirst: startsLine } = this.tokenReader.token;
      if (kind === 'text' || (kind === 'sign' && (text === '(' || text === '{'))) {
        // Lua rejects a call whose `(` starts a new line as ambiguous syntax.
        if (text === '(' && kind === 'sign' && startsLine) fail();
        from = { js: `${value(from)}(${this.#arguments()})`, kind: 'call' };
      } else if (this.tokenReader.skip('.')) from = this.#member(from, JSON.stringify(this.tokenReader.name()));
      else if (this.tokenReader.skip('[')) {
        const key = value(this.#expression());
        this.tokenReader.expect(']');
        from = this.#member(from, key);
      } else if (this.tokenReader.skip(':')) {
        const receiver = this.#symbolTable.temporary();
        const name = JSON.stringify(this.tokenReader.name());
        const given = this.#arguments();
        from = { js: `get(${receiver} = ${value(from)}, ${name})(${receiver}${given === '' ? '' : `, ${given}`})`, kind: 'call' };
      } else return from;
    }
  }

  #member(from: Expression, key: string): Expression {
    const of = value(from);
    return { js: `get(${of}, ${key})`, kind: 'value', place: { of, key } };
  }

  #arguments(): string {
    this.#steps += 5;
    this.#symbolTable.recordCall();
    const { kind, text } = this.tokenReader.token;
    if (kind === 'text') {
      this.tokenReader.advance();
      return JSON.stringify(text);
    }
    if (this.tokenReader.is('{')) return this.#table().js;
    this.tokenReader.expect('(');
    if (this.tokenReader.skip(')')) return '';
    const given = list(this.#expressions());
    this.tokenReader.expect(')');
    return given;
  }

  #variable(): Expression {
    const name = this.tokenReader.name();
    const local = this.#symbolTable.find(name);
    if (local !== undefined) return { js: local, kind: 'value', place: { local } };
    const found = Object.hasOwn(this.library, name) ? this.library[name] : fail();
    if (typeof found === 'function') return this.#use(name, `.${name}`);
    this.tokenReader.expect('.');
    const member = this.tokenReader.name();
    return Object.hasOwn(found as object, member) ? this.#use(`${name}_${member}`, `.${name}.${member}`) : fail();
  }

  #use(name: string, where: string): Expression {
    this.#used.set(`$${name}`, where);
    return { js: `$${name}`, kind: 'value' };
  }
}
