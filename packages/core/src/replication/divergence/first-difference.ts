import { describeValue, MAX_DESCRIBED_VALUES, nameIn, shortened } from '../describe-value.js';
import { isObject } from '../values/owned-object.js';
import { kindOf } from '../values/plain-data.js';
import { childrenOf, hasKeys, type PathStep, stepToKey } from '../values/property-paths.js';
import { isTemporal, type TemporalValue, textOfTemporal } from '../values/temporal-values.js';

/** The first difference between two values: its path, and a human-readable description of each value there. */
export interface Difference {
  /** The path in JavaScript notation, such as `.scores[0].who`. Empty if the values differ at the top level. */
  readonly path: string;
  readonly one: string;
  readonly other: string;
}

/** Placeholder for a property or element that one of the two compared values lacks. */
const ABSENT = Symbol('nothing');

/**
 * Returns the first difference between two values, or undefined if they are equal. A difference in key order is reported only if nothing
 * else differs, because it is rarely the root cause. The values may differ in which objects they share: see `firstSharingDifference`.
 */
export const firstDifference = (one: unknown, other: unknown): Difference | undefined =>
  new DeepComparison('in any order').of(one, other, '') ?? new DeepComparison('in this order').of(one, other, '');

/** Returns the first place at which only one of two otherwise equal values refers to an object that it holds elsewhere too. */
export const firstSharingDifference = (one: unknown, other: unknown): Difference | undefined => {
  const [paths, otherPaths] = [new Map<object, string>(), new Map<object, string>()];
  const text = (first: string | undefined): string => (first === undefined ? 'a separate object' : `the same object as value${first}`);
  const pending = [{ path: '', here: one, there: other }];
  for (const { path, here, there } of pending) {
    if (!isObject(here) || !isObject(there)) continue;
    const [first, otherFirst] = [paths.get(here), otherPaths.get(there)];
    if (first !== otherFirst) return { path, one: text(first), other: text(otherFirst) };
    if (first !== undefined) continue;
    paths.set(here, path);
    otherPaths.set(there, path);
    const counterparts = [...childrenOf(there)];
    for (const [i, [step, part]] of [...childrenOf(here)].entries())
      pending.push({ path: path + step, here: part, there: counterparts[i]?.[1] });
  }
  return undefined;
};

class DeepComparison {
  /** The pairs that have been or are being compared. Tracked because a value may be cyclic. */
  readonly #visited = new Map<object, Set<object>>();

  constructor(private readonly keyOrder: 'in any order' | 'in this order') {}

  of(one: unknown, other: unknown, path: string): Difference | undefined {
    if (Object.is(one, other)) return undefined;
    if (!isObject(one) || !isObject(other) || kindOf(one) !== kindOf(other)) return differenceAt(path, one, other);
    if (one instanceof Date) return Object.is(one.getTime(), (other as Date).getTime()) ? undefined : differenceAt(path, one, other);
    if (isTemporal(one)) return textOfTemporal(one) === textOfTemporal(other as TemporalValue) ? undefined : differenceAt(path, one, other);
    if (this.#checkAndMarkVisited(one, other)) return undefined;
    if (ArrayBuffer.isView(one) || one instanceof ArrayBuffer) return this.#compareParts(itemsOf(one), itemsOf(other), path);
    if (one instanceof Set) return this.#compareSets(one, other as ReadonlySet<unknown>, path);
    const found = this.#compareParts(namedParts(one), namedParts(other), path);
    // Arrays with equal elements may end in different numbers of holes.
    return found ?? (Array.isArray(one) ? this.of(one.length, (other as unknown[]).length, `${path}.length`) : undefined);
  }

  #checkAndMarkVisited(one: object, other: object): boolean {
    const others = this.#visited.getOrInsertComputed(one, () => new Set());
    if (others.has(other)) return true;
    others.add(other);
    return false;
  }

  #compareParts(one: ReadonlyMap<unknown, Part>, other: ReadonlyMap<unknown, Part>, path: string): Difference | undefined {
    for (const [key, { step, part }] of one) {
      const counterpart = other.get(key);
      const found = counterpart === undefined ? differenceAt(path + step, part, ABSENT) : this.of(part, counterpart.part, path + step);
      if (found !== undefined) return found;
    }
    for (const [key, { step, part }] of other) if (!one.has(key)) return differenceAt(path + step, ABSENT, part);
    return this.#compareOrder(namesOf(one), namesOf(other), path);
  }

  /** Compares two sets. Objects in a set have no keys, so they are compared by position. */
  #compareSets(one: ReadonlySet<unknown>, other: ReadonlySet<unknown>, path: string): Difference | undefined {
    for (const part of one) if (!isObject(part) && !other.has(part)) return differenceAt(`${path}[…]`, part, ABSENT);
    for (const part of other) if (!isObject(part) && !one.has(part)) return differenceAt(`${path}[…]`, ABSENT, part);
    const [objects, others] = [one, other].map((set) => [...set].filter(isObject)) as [object[], object[]];
    for (let i = 0; i < Math.max(objects.length, others.length); i++) {
      const found = this.of(i in objects ? objects[i] : ABSENT, i in others ? others[i] : ABSENT, `${path}[…]`);
      if (found !== undefined) return found;
    }
    return this.#compareOrder(textsOf(one), textsOf(other), path);
  }

  #compareOrder(one: readonly string[], other: readonly string[], path: string): Difference | undefined {
    if (this.keyOrder === 'in any order') return undefined;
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
 * Returns a value's children, keyed so that they can be matched with those of the value it is compared with. A map entry whose key is an
 * object is matched by position, and that key is compared as a child too.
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

const differenceAt = (path: string, one: unknown, other: unknown): Difference => ({
  path,
  one: one === ABSENT ? 'nothing' : describeValue(one),
  other: other === ABSENT ? 'nothing' : describeValue(other),
});
