import { classify, contentsOf, Shape } from './container-contents.js';
import { isObject, rawOf } from './owned-object.js';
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

const pathOf = (node: SearchNode | undefined, last: string): string => {
  let path = last;
  for (let at = node; at !== undefined; at = at.parent) path = at.step + path;
  return path;
};

/** Returns the shortest path from `root` to `target`, such as `.users[3].greet`, or '' if there is none. May scan the whole state. */
export const locate = (root: unknown, target: unknown): string => {
  if (!isObject(root)) return '';
  const seen = new Set<object>([root]);
  const queue: SearchNode[] = [{ value: root, parent: undefined, step: '' }];
  for (const node of queue) {
    const kind = classify(node.value);
    if (kind === 'leaf' || kind === 'opaque') continue;
    const { shape, keys, values } = contentsOf(node.value, kind === 'instance' ? Shape.Record : kind);
    const parts = shape === Shape.Map ? values.concat(keys) : values;
    for (const [i, child] of parts.entries()) {
      const value = rawOf(child);
      if (value !== target && (!isObject(value) || seen.has(value))) continue;
      const step = i < values.length ? stepOf(shape, keys === undefined ? i : keys[i]) : '.keys()[…]';
      if (value === target) return pathOf(node, step);
      seen.add(value as object);
      queue.push({ value: value as object, parent: node, step });
    }
  }
  return '';
};
