import { oneLine } from '../../text/one-line.js';
import { childrenOf, hasKeys, type PathStep, stepToKey } from '../values/property-paths.js';

/** The first difference between two values: its path, and a human-readable description of each value there. */
export interface Difference {
  /** The path in JavaScript notation, such as `.scores[0].who`. Empty if the values differ at the top level. */
  readonly path: string;
  readonly one: string;
  readonly other: string;
}

/** Default max length in characters of a value's description. */
const MAX_DESCRIPTION_CHARACTERS = 80;
/** Max number of characters taken from one string. */
const MAX_STRING_CHARACTERS = 300;
/** Max number of nested values included in a description. */
const MAX_DESCRIBED_VALUES = 40;

/** Placeholder for a part that exists only in the other value. */
const ABSENT = Symbol('nothing');

/**
 * Returns the first difference between two values, or undefined if they are equal. A difference in key order is reported only if nothing
 * else differs, because it is rarely the root cause.
 */
export const firstDifference = (one: unknown, other: unknown): Difference | undefined =>
  new Comparison('in any order').of(one, other, '') ?? new Comparison('in this order').of(one, other, '');

class Comparison {
  /** The pairs that have been or are being compared. Tracked because a value may be cyclic. */
  readonly #met = new Map<object, Set<object>>();

  constructor(private readonly keys: 'in any order' | 'in this order') {}

  of(one: unknown, other: unknown, path: string): Difference | undefined {
    if (Object.is(one, other)) return undefined;
    if (!isObject(one) || !isObject(other) || kindOf(one) !== kindOf(other)) return differ(path, one, other);
    if (one instanceof Date) return Object.is(one.getTime(), (other as Date).getTime()) ? undefined : differ(path, one, other);
    if (this.#hasMet(one, other)) return undefined;
    if (ArrayBuffer.isView(one) || one instanceof ArrayBuffer) return this.#parts(itemsOf(one), itemsOf(other), path);
    if (one instanceof Set) return this.#sets(one, other as ReadonlySet<unknown>, path);
    return this.#parts(namedParts(one), namedParts(other), path);
  }

  #hasMet(one: object, other: object): boolean {
    let others = this.#met.get(one);
    if (others === undefined) this.#met.set(one, (others = new Set()));
    if (others.has(other)) return true;
    others.add(other);
    return false;
  }

  #parts(one: ReadonlyMap<unknown, Part>, other: ReadonlyMap<unknown, Part>, path: string): Difference | undefined {
    for (const [key, { step, part }] of one) {
      const there = other.get(key);
      const found = there === undefined ? differ(path + step, part, ABSENT) : this.of(part, there.part, path + step);
      if (found !== undefined) return found;
    }
    for (const [key, { step, part }] of other) if (!one.has(key)) return differ(path + step, ABSENT, part);
    return this.#order(namesOf(one), namesOf(other), path);
  }

  /** Compares two sets. Objects in a set have no keys, so they are compared by position. */
  #sets(one: ReadonlySet<unknown>, other: ReadonlySet<unknown>, path: string): Difference | undefined {
    for (const part of one) if (!isObject(part) && !other.has(part)) return differ(`${path}[…]`, part, ABSENT);
    for (const part of other) if (!isObject(part) && !one.has(part)) return differ(`${path}[…]`, ABSENT, part);
    const [objects, others] = [one, other].map((set) => [...set].filter(isObject)) as [object[], object[]];
    for (let i = 0; i < Math.max(objects.length, others.length); i++) {
      const found = this.of(i in objects ? objects[i] : ABSENT, i in others ? others[i] : ABSENT, `${path}[…]`);
      if (found !== undefined) return found;
    }
    return this.#order(textsOf(one), textsOf(other), path);
  }

  #order(one: readonly string[], other: readonly string[], path: string): Difference | undefined {
    if (this.keys === 'in any order') return undefined;
    const at = one.findIndex((name, i) => name !== other[i]);
    if (at < 0) return undefined;
    const text = (names: readonly string[]): string => shortened(`in the order ${names.slice(at, at + MAX_DESCRIBED_VALUES).join(', ')}`);
    return { path, one: text(one), other: text(other) };
  }
}

interface Part {
  readonly step: PathStep;
  readonly part: unknown;
}

/**
 * Returns the parts of a value, indexed by something that is equal in both compared values: the key, or its position if the key is an
 * object. An object key is also compared as a part itself.
 */
const namedParts = (value: object): ReadonlyMap<unknown, Part> => {
  const parts = new Map<unknown, Part>();
  if (!hasKeys(value)) for (const [step, part] of childrenOf(value)) parts.set(step, { step, part });
  else
    for (const [key, part] of value) {
      const step = stepToKey(key);
      if (isObject(key)) parts.set(`key ${parts.size}`, { step, part: key });
      parts.set(isObject(key) ? `value ${parts.size}` : key, { step, part });
    }
  return parts;
};

const textsOf = (set: ReadonlySet<unknown>): readonly string[] => Array.from(set, (part) => describeValue(part));

const namesOf = (parts: ReadonlyMap<unknown, Part>): readonly string[] => Array.from(parts.values(), ({ step }) => nameIn(step));

/** Returns the elements of an `ArrayBuffer` or of a view of one. */
const itemsOf = (value: object): ReadonlyMap<unknown, Part> => {
  const items = value instanceof ArrayBuffer ? new Uint8Array(value) : value instanceof DataView ? bytesOf(value) : value;
  return new Map(Array.from(items as Uint8Array, (part, i) => [i, { step: `[${i}]`, part }]));
};

const bytesOf = ({ buffer, byteOffset, byteLength }: DataView): Uint8Array => new Uint8Array(buffer, byteOffset, byteLength);

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const kindOf = (value: object): string => Object.prototype.toString.call(value);

const differ = (path: string, one: unknown, other: unknown): Difference => ({ path, one: describeValue(one), other: describeValue(other) });

/** Formats data as one human-readable line, truncated to `most` characters. */
export const describeValue = (part: unknown, most = MAX_DESCRIPTION_CHARACTERS): string =>
  shortened(oneLine(textOf(part, { left: MAX_DESCRIBED_VALUES })), most);

export const shortened = (text: string, most = MAX_DESCRIPTION_CHARACTERS): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

/** Formats a value. `budget` counts how many more nested values may be included. */
const textOf = (part: unknown, budget: { left: number }): string => {
  if (part === ABSENT) return 'nothing';
  if (typeof part === 'string') return JSON.stringify(part.slice(0, MAX_STRING_CHARACTERS));
  if (typeof part === 'bigint') return `${part}n`;
  if (!isObject(part)) return Object.is(part, -0) ? '-0' : String(part);
  if (part instanceof Date) return Number.isNaN(part.getTime()) ? 'an invalid date' : part.toISOString();
  if (ArrayBuffer.isView(part) || part instanceof ArrayBuffer) return `${part.byteLength} bytes`;
  const texts: string[] = [];
  for (const [step, inner] of childrenOf(part)) {
    if (budget.left-- <= 0) {
      texts.push('…');
      break;
    }
    const text = textOf(inner, budget);
    texts.push(Array.isArray(part) || part instanceof Set ? text : `${nameIn(step)}: ${text}`);
  }
  return Array.isArray(part) ? `[${texts.join(', ')}]` : texts.length === 0 ? '{}' : `{ ${texts.join(', ')} }`;
};

/** Extracts the key from a path step: `name` from `.name`, and `"key"` from `.get("key")`. */
const nameIn = (step: PathStep): string => /^\.get\((.*)\)$/s.exec(step)?.[1] ?? step.replace(/^\./, '');
