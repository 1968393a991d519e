import { inspect, isDeepStrictEqual } from 'node:util';
import { isPlainObject } from '../encoding/plain-object.js';
import type { Fields } from '../encoding/state-format.js';
import { encodeValue } from '../encoding/values.js';

/** The names that lead from a state to one of its fields, through plain objects. */
type Path = readonly string[];

/** Lists the innermost fields in which two values differ. */
function* differencesOf(one: unknown, other: unknown, path: Path): Generator<Path> {
  if (isPlainObject(one) && isPlainObject(other) && isDeepStrictEqual(Object.keys(one), Object.keys(other)))
    for (const name of Object.keys(one)) yield* differencesOf(one[name], other[name], [...path, name]);
  // `isDeepStrictEqual` takes any two objects of one `Temporal` type for equal.
  else if (encodeValue('state', one) !== encodeValue('state', other)) yield path;
}

/** The fields of a class's initial state that have differed between two instances, such as a timestamp or a random code. */
export class UnstableFields {
  readonly #paths = new Map<string, Path>();

  /** Notes the fields in which two initial states differ. Returns true if one of them was not known. */
  compare(one: Fields, other: Fields): boolean {
    const before = this.#paths.size;
    for (const path of differencesOf(one, other, [])) {
      // The name of a nested field may depend on the actor's key, so a later finding counts for its whole top-level field.
      const field = before === 0 || this.#paths.has(JSON.stringify(path)) ? path : path.slice(0, 1);
      this.#paths.set(JSON.stringify(field), field);
    }
    return this.#paths.size > before;
  }

  /** If there are such fields, calls `onUse` whenever one of them is read, or any part of `state` is assigned. */
  watch(state: Fields, onUse: () => void): void {
    if (this.#paths.size === 0) return;
    const namesByParent = new Map<unknown, string[]>();
    for (const path of this.#paths.values()) {
      // The states differ in the names of their fields, so any use of the state may depend on that.
      if (path.length === 0) return onUse();
      const parent = path.slice(0, -1).reduce<unknown>((object, name) => (isPlainObject(object) ? object[name] : undefined), state);
      namesByParent.set(parent, [...(namesByParent.get(parent) ?? []), ...path.slice(-1)]);
    }
    // A set visits the items that are added during its iteration, each of them once.
    const parts = new Set<unknown>([state]);
    for (const part of parts) {
      const isCollection = part instanceof Map || part instanceof Set;
      if (!isCollection && !Array.isArray(part) && !isPlainObject(part)) continue;
      for (const item of isCollection ? part.values() : Object.values(part)) if (typeof item === 'object') parts.add(item);
      if (isCollection) watchMethod(part, part instanceof Map ? 'set' : 'add', onUse);
      else watchFields(part as Fields, namesByParent.get(part) ?? [], onUse);
    }
  }
}

const watchMethod = (collection: object, name: string, onUse: () => void): void => {
  const method: (...args: unknown[]) => unknown = Reflect.get(collection, name);
  const value = (...args: unknown[]): unknown => {
    onUse();
    return method.apply(collection, args);
  };
  Object.defineProperty(collection, name, { value, writable: true, configurable: true });
};

/** Uses accessors, because a proxy could not be cloned. */
const watchFields = (object: Fields, unstableNames: readonly string[], onUse: () => void): void => {
  const values = { ...object };
  for (const name of Object.keys(values))
    Object.defineProperty(object, name, {
      get: () => {
        if (unstableNames.includes(name)) onUse();
        return values[name];
      },
      set: (given: unknown) => {
        onUse();
        values[name] = given;
      },
    });
  // `console.log` would show the accessors instead of their values.
  const show = (): object => {
    const entries = Object.keys(object).map((name) => [name, (unstableNames.includes(name) ? values : object)[name]]);
    return Object.assign(Array.isArray(object) ? [] : {}, Object.fromEntries(entries));
  };
  Object.defineProperty(object, inspect.custom, { value: show, writable: true, configurable: true });
};
