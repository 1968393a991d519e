import { stripCommentsAndQuoted, withoutLiterals } from './sql-text.js';

// The messages of this file become replicated results of named writes, so they must not change.

const PARAMETER = /\?(\d*)|(?:[@:]|(?<![\w$\P{ASCII}])\$)([\w$\P{ASCII}]+)/gu;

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
export class ParameterBinder {
  readonly #count: number;
  readonly #names: readonly string[];

  /** `describe` returns the SQL as messages show it. */
  constructor(
    private readonly sql: string,
    private readonly describe = withoutLiterals,
  ) {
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
    throw new Error(`${what}, in: ${this.describe(this.sql)}`);
  }
}
