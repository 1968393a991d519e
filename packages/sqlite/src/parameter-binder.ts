import { PARAMETER, stripCommentsAndQuoted, withoutLiterals } from './sql-text.js';

const isPlain = (value: unknown): boolean =>
  typeof value === 'string' || typeof value === 'number' || value === null || ArrayBuffer.isView(value);

const isNamed = (value: unknown): value is Readonly<Record<string, unknown>> => {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
};

/** The parts of the messages about arguments that do not fit a statement. */
export interface BinderWording {
  sql(sql: string): string;
  /** Describes a value that SQLite cannot bind. */
  value(value: unknown): string;
  count(expected: number, given: number, hasObject: boolean): string;
  missing(name: string): string;
}

const WORDING: BinderWording = {
  sql: withoutLiterals,
  value: (value) => `of type ${typeof value}. Pass a number, a bigint, a string, bytes or null`,
  count: (expected, given) => `the statement has ${expected} positional parameters, but ${given} positional arguments were passed`,
  missing: (name) => `no argument was passed for the parameter ${name}`,
};

/** The positional and named parameters of a statement. As in `better-sqlite3`, a numbered parameter uses its number as its name. */
export class ParameterBinder {
  readonly #count: number;
  readonly #names: readonly string[];

  constructor(
    private readonly sql: string,
    private readonly wording = WORDING,
  ) {
    const nameAt = new Map<number, string>();
    const indexOf = new Map<string, number>();
    let length = 0;
    for (const [, number, name = number || undefined] of stripCommentsAndQuoted(sql).matchAll(PARAMETER)) {
      if (name === undefined) length++;
      else if (number || nameAt.get(indexOf.get(name) ?? -1) !== name) {
        const index = number ? Number(number) - 1 : length;
        nameAt.set(index, name);
        indexOf.set(name, index);
        length = Math.max(length, index + 1);
      }
    }
    this.#names = [...nameAt].sort(([a], [b]) => a - b).map(([, name]) => name);
    this.#count = length - this.#names.length;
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
    if (values.length !== this.#count) this.#refuse(this.wording.count(this.#count, values.length, flat.length > values.length));
    if (names.length === 0) return values;
    const byName = flat.find(isNamed) ?? {};
    const named = names.map((name) =>
      Object.hasOwn(byName, name) ? [name, this.#checkValue(name, byName[name])] : this.#refuse(this.wording.missing(name)),
    );
    return [Object.fromEntries(named), ...values];
  }

  #checkValue(name: string, value: unknown): unknown {
    if (value === undefined) return null;
    const fits = isPlain(value) || (typeof value === 'bigint' && BigInt.asIntN(64, value) === value);
    return fits ? value : this.#refuse(`value ${name} is ${this.wording.value(value)}`);
  }

  #refuse(what: string): never {
    throw new Error(`${what}, in: ${this.wording.sql(this.sql)}`);
  }
}
