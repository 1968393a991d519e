/** One step of a property path, in JavaScript notation: `.name`, `["odd name"]`, `[3]`, or `.get("key")`. */
export type PathStep = string;

export const stepTo = (key: string): PathStep => (/^[\p{L}_$][\p{L}\d_$]*$/u.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`);

/** Returns the path step to the value under `key` in a `Map` or `entries()`. */
export const stepToKey = (key: unknown): PathStep => {
  try {
    return `.get(${typeof key === 'string' ? JSON.stringify(key) : String(key)})`;
  } catch {
    // Some valid keys have no string form, such as an object without a prototype.
    return '.get(…)';
  }
};

/** Yields the direct children of a value in order, each with its path step. */
export function* childrenOf(value: unknown): Generator<readonly [step: PathStep, part: unknown], void, undefined> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  if (hasKeys(value)) for (const [key, part] of value) yield [stepToKey(key), part];
  else if (value instanceof Set) for (const part of value) yield ['[…]', part];
  else
    for (const [key, { value: part }] of Object.entries(Object.getOwnPropertyDescriptors(value)))
      if (!Array.isArray(value)) yield [stepTo(key), part];
      else if (key !== 'length') yield [/^\d+$/.test(key) ? `[${key}]` : stepTo(key), part];
}

/** Returns true if the value is map-like, such as a `Map` or `entries()`. */
export const hasKeys = (value: object): value is Iterable<readonly [unknown, unknown]> =>
  'get' in value && 'keys' in value && Symbol.iterator in value && typeof value.keys === 'function';

/** Returns the path from `value` to `target`, which is matched by identity, or undefined if `value` does not contain it. */
export const pathTo = (value: unknown, target: unknown, visited = new Set<unknown>()): string | undefined => {
  if (value === target) return '';
  if (typeof value !== 'object' || value === null || visited.has(value)) return undefined;
  visited.add(value);
  for (const [step, part] of childrenOf(value)) {
    const subpath = pathTo(part, target, visited);
    if (subpath !== undefined) return `${step}${subpath}`;
  }
  return undefined;
};
