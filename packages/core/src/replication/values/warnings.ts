import type { AdoptionPolicy } from './adopter.js';
import type { WarnOnce } from './managed-state.js';
import { kindOf } from './plain-data.js';

/** Builds the error message for a query that wrote to the state. */
export const writingReadMessage = (name: string): string =>
  `the query ${name} changes the value that it reads. The change was rolled back. Change a copy instead: value.list.toSorted(…) or [...value.list].sort(…), not value.list.sort(…)`;

const MAX_METHODS_NAMED = 3;

/** Lists the first few methods and getters that an instance loses when it is copied. Returns '' if it has none. */
export const lostMethodsOf = (instance: object): string => {
  const prototypes: object[] = [];
  for (let each = Object.getPrototypeOf(instance); each !== null; each = Object.getPrototypeOf(each)) prototypes.push(each);
  // The copy keeps `Object.prototype`, and also the built-in prototype of a collection or date.
  const keptPrototypes = kindOf(instance) === 'Object' ? 1 : 2;
  return prototypes
    .slice(0, Math.max(1, prototypes.length - keptPrototypes))
    .flatMap((prototype) => Object.getOwnPropertyNames(prototype))
    .filter((method) => method !== 'constructor')
    .slice(0, MAX_METHODS_NAMED)
    .join(', ');
};

/** Max number of distinct lists of dropped properties that are reported. Finding the path for a report scans the whole value. */
const MAX_REPORTED_LOSSES = 100;

/**
 * Returns the callbacks that warn once for each class whose methods, and each list of properties that, a copy into the value drops.
 * `subject` names the code that stored the object.
 */
export const lossWarnings = (
  subject: string,
  warnOnce: WarnOnce,
  pathTo: (part: object) => string,
): Required<Pick<AdoptionPolicy, 'onInstance' | 'onDroppedKeys'>> => {
  const seenPrototypes = new WeakSet<object>();
  const seenKeys = new Set<string>();
  return {
    onInstance(instance) {
      const prototype: object | null = Object.getPrototypeOf(instance);
      if (prototype === null || seenPrototypes.has(prototype)) return;
      seenPrototypes.add(prototype);
      const [name, methods] = [instance.constructor?.name, lostMethodsOf(instance)];
      if (methods === '') return;
      warnOnce(
        name,
        `${subject} has put an instance of ${name} into the value, at value${pathTo(instance)}. It is kept as plain data, without ${methods}. Turn its methods into functions that take the data`,
      );
    },
    onDroppedKeys(owner, keys) {
      const names = keys.slice(0, MAX_METHODS_NAMED).map(String).join(', ');
      if (seenKeys.has(names) || seenKeys.size >= MAX_REPORTED_LOSSES) return;
      seenKeys.add(names);
      warnOnce(
        `keys ${names}`,
        `${subject} has put an object into the value, at value${pathTo(owner)}, that is kept without ${names}. Symbol keys are dropped, and so are the properties of a Map, Set, Date or array. Store them under string keys in a plain object`,
      );
    },
  };
};
