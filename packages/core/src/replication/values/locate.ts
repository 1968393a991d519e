import { classify, contentsOf, Shape } from './contents.js';
import { isObject, rawOf } from './ownership.js';
import { stepTo, stepToKey } from './property-paths.js';

interface SearchNode {
  readonly value: object;
  readonly parent: SearchNode | undefined;
  readonly step: string;
}

const stepOf = (shape: Shape, key: unknown): string => {
  if (shape === Shape.Set) return '[…]';
  if (shape === Shape.Map) return isObject(key) || typeof key === 'function' ? '.get(…)' : stepToKey(key);
  return typeof key === 'number' || (shape === Shape.SparseArray && /^\d+$/.test(key as string)) ? `[${key}]` : stepTo(key as string);
};

const pathOf = (place: SearchNode | undefined, last: string): string => {
  let path = last;
  for (let at = place; at !== undefined; at = at.parent) path = at.step + path;
  return path;
};

/** Returns the shortest path from `root` to `sought`, such as `.users[3].greet`, or '' if there is none. May scan the whole state. */
export const locate = (root: unknown, sought: unknown): string => {
  if (!isObject(root)) return '';
  const seen = new Set<object>([root]);
  const queue: SearchNode[] = [{ value: root, parent: undefined, step: '' }];
  for (const place of queue) {
    const kind = classify(place.value);
    if (kind === 'leaf' || kind === 'opaque') continue;
    const { shape, keys, values } = contentsOf(place.value, kind === 'instance' ? Shape.Record : kind);
    const parts = shape === Shape.Map ? values.concat(keys) : values;
    for (const [i, given] of parts.entries()) {
      const value = rawOf(given);
      if (value !== sought && (!isObject(value) || seen.has(value))) continue;
      const step = i < values.length ? stepOf(shape, keys === undefined ? i : keys[i]) : '.keys()[…]';
      if (value === sought) return pathOf(place, step);
      seen.add(value as object);
      queue.push({ value: value as object, parent: place, step });
    }
  }
  return '';
};
