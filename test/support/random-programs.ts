import * as fc from 'fast-check';

/*
 * Random initial values and commands, as JSON, and their interpreter. `test/released` replays recordings of this interpreter
 * on earlier releases, so add to its lists only at the end, and change nothing that exists. It must not import Synod.
 */

/** One statement of a command. Paths and kinds are reduced modulo what exists. */
export interface Step {
  readonly path: readonly number[];
  readonly otherPath: readonly number[];
  readonly action: number;
  readonly key: number;
  readonly value: number;
  readonly n: number;
}

export interface Command {
  readonly steps: readonly Step[];
  /** True if the command throws after its steps. */
  readonly throws: boolean;
}

type Fields = Record<string, unknown>;

/** The methods that `Map` and `entries()` share. */
interface Keyed extends Iterable<readonly [unknown, unknown]> {
  readonly size: number;
  get(key: unknown): unknown;
  set(key: unknown, value: unknown): unknown;
  delete(key: unknown): boolean;
}

class Point {
  constructor(readonly x: number) {}
}

const CONSTANT = Object.freeze({ name: 'open' });
const KEYS = ['a', 'b', 'c', '1', '0', 'length'];

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isLeaf = (value: object): value is Date | Uint8Array => value instanceof Date || ArrayBuffer.isView(value);
const isKeyed = (value: object): value is Keyed => typeof (value as Keyed).get === 'function';

const entriesOf = (value: object): (readonly [unknown, unknown])[] => {
  if (value instanceof Set) return [...value.entries()];
  return isKeyed(value) ? [...value] : Object.entries(value);
};

/**
 * Returns a string that distinguishes everything that a program can, except classes. With `'contents'`, an object in two places equals
 * two objects.
 */
export const dump = (root: unknown, what: 'identities' | 'contents' = 'identities'): string => {
  const numbers = new Map<object, number>();
  const textOf = (value: unknown): string => {
    if (typeof value === 'string') return JSON.stringify(value);
    if (!isObject(value)) return Object.is(value, -0) ? '-0' : `${String(value)}${typeof value === 'bigint' ? 'n' : ''}`;
    if (numbers.has(value)) return `#${numbers.get(value)}`;
    numbers.set(value, numbers.size);
    const kind = Array.isArray(value) ? `Array${value.length}` : value instanceof Set ? 'Set' : isKeyed(value) ? `Map${value.size}` : '';
    const text = isLeaf(value)
      ? `${value.constructor.name}(${value instanceof Date ? value.getTime() : value.join()})`
      : `${kind}{${entriesOf(value).map(([key, part]) => `${textOf(key)}:${textOf(part)}`)}}`;
    if (what === 'contents') numbers.delete(value);
    return text;
  };
  return textOf(root);
};

/** Paths do not lead into the constant, because changing it would be a bug in the program. */
const walk = (root: object, path: readonly number[]): object =>
  path.reduce<object>((at, step) => {
    const inner = isLeaf(at) ? [] : entriesOf(at).flatMap(([, part]) => (isObject(part) && part !== CONSTANT ? [part] : []));
    return inner[step % inner.length] ?? at;
  }, root);

const VALUES: readonly ((n: number, other: () => unknown) => unknown)[] = [
  (n) => n,
  (n) => ({ n, list: [] }),
  (n) => [n, { a: -0 }, 2],
  (n) =>
    new Map<unknown, unknown>([
      ['b', { n }],
      ['a', 1],
    ]),
  () => new Set(['b', 'a', {}]),
  (_, other) => other(),
  (_, other) => ({ ref: other() }),
  (n) => new Array(2).fill({ n }),
  (n) => new Date(n),
  (n) => Uint8Array.of(n, 2),
  (n) => Int8Array.of(-n, 3),
  (n) => new Array(n),
  (n) => new Point(n),
  (n) => `${'long '.repeat(n * 5)}\ud83c`,
  (n) => [BigInt(n) << 40n, undefined, Number.NaN],
  () => CONSTANT,
];

const make = (kind: number, n: number, other: () => unknown): unknown => VALUES[kind % VALUES.length]?.(n, other);

const asData = (part: unknown): unknown => (part instanceof Point ? { ...part } : part);

/** Returns a command that creates a plain object in place of each instance, which log format 12 would refuse. */
export const withoutInstances = (command: Command): Command => ({
  ...command,
  steps: command.steps.map((step) => (make(step.value, 0, () => 0) instanceof Point ? { ...step, value: 1 } : step)),
});

/** An initial value with one part of each given kind, and `filler` further parts. */
export const initialOf = (kinds: readonly number[], filler: number): Fields => {
  const shared = { n: 0 };
  const parts = kinds.map((kind, i) => [`part ${i}`, asData(make(kind, i + 1, () => shared))]);
  return Object.fromEntries([...parts, ['a', {}], ['b', [3, {}, 1]], ...Array.from({ length: filler }, (_, i) => [`filler ${i}`, i])]);
};

const actionsOn = (at: object, { key: keyIndex, n }: Step, made: () => unknown, other: () => unknown): readonly (() => unknown)[] => {
  const key = KEYS[keyIndex] as string;
  if (at instanceof Date) return [() => at.setTime(at.getTime() + 1)];
  if (at instanceof Uint8Array || at instanceof Int8Array) return [() => at.fill((at[0] ?? 0) + 1, 0, 1)[0]];
  if (Array.isArray(at))
    return [
      () => at.push(made()),
      () => typeof at.pop(),
      () => typeof at.shift(),
      () => at.unshift(made()),
      () => at.splice(n - 2, keyIndex, made(), 7).length,
      () => at.reverse().length,
      () => at.sort((a, b) => Number(isObject(a)) - Number(isObject(b))).length,
      () => (at.length = n),
      () => [at.indexOf(other()), at.indexOf(undefined), at.includes(CONSTANT)],
      () => typeof (at[n] = made()),
      () => delete at[n],
      () => at.push(at.filter(isObject), at.map((item) => [item]).length),
      () => [at.findIndex(isObject), at.find(isObject) === other(), at.reduce((count) => count + 1, 0), [...at.slice(1)].length],
    ];
  if (at instanceof Set)
    return [
      () => at.add(key).size,
      () => at.delete(key),
      () => at.add(made()).size,
      () => at.delete(other()),
      () => at.has(CONSTANT),
      () => at.clear(),
    ];
  if (isKeyed(at)) {
    const common = [
      () => [at.set(key, made()), at.size][1],
      () => at.delete(key),
      () => [at.delete(key), at.set(key, n), at.size][2],
      () => typeof at.get(key),
    ];
    if (!(at instanceof Map)) return common;
    const drain = (): void => {
      for (let i = 0; i <= n; i++) at.delete(at.keys().next().value);
    };
    const renew = (): number => {
      let visited = 0;
      for (const [one, part] of at) if (++visited <= n && at.delete(one)) at.set(one, part);
      return visited;
    };
    return [...common, () => at.set(made(), n).size, () => at.delete(other()), () => at.clear(), drain, renew];
  }
  const fields = at as Fields;
  return [
    () => typeof (fields[key] = made()),
    () => delete fields[key],
    () => [delete fields[key], (fields[key] = n)][1],
    () => ((fields[key] ??= []) as Partial<unknown[]>).push?.(made()),
    () => [Object.keys(fields).slice(-8), key in fields],
    () => fields[key] === CONSTANT,
  ];
};

/** Executes a command, and returns what its steps observed as a string. */
export const execute = (root: object, { steps, throws }: Command): string => {
  const observed = steps.map((step) => {
    // `entries()` cannot contain itself.
    const other = (): unknown => {
      const found = walk(root, step.otherPath);
      return found === root && isKeyed(root) ? 0 : found;
    };
    const actions = actionsOn(walk(root, step.path), step, () => make(step.value, step.n, other), other);
    return String(actions[step.action % actions.length]?.());
  });
  if (throws) throw new Error('refused');
  return observed.join('|');
};

const path = fc.array(fc.nat(7), { maxLength: 3 });
const kind = fc.nat(VALUES.length - 1);
const step = fc.record(
  { path, otherPath: path, action: fc.nat(467), key: fc.nat(KEYS.length - 1), value: kind, n: fc.nat(5) },
  { noNullPrototype: true },
);

export const anyKinds = fc.array(kind, { minLength: 2, maxLength: 6 });

export const anyCommand: fc.Arbitrary<Command> = fc.record(
  { steps: fc.array(step, { minLength: 1, maxLength: 5 }), throws: fc.nat(4).map((n) => n === 4) },
  { noNullPrototype: true },
);
