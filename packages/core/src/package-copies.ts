/** Key of a class's brand, which `instanceof` compares across all installed copies of this package. Subclasses do not inherit the brand. */
const BRAND = Symbol.for('@synod/core/kind');

type Class = abstract new (...given: never[]) => unknown;

const kindOf = (made: unknown): unknown =>
  typeof made === 'function' && Object.hasOwn(made, BRAND) ? Reflect.get(made, BRAND) : undefined;

/** True if `value` is an instance of a class with the brand `kind`, possibly from another copy of this package. */
const isMadeBy = (kind: unknown, value: unknown): boolean => {
  for (let at: unknown = value; typeof at === 'object' && at !== null; at = Object.getPrototypeOf(at))
    if (Object.hasOwn(at, 'constructor') && kindOf(at.constructor) === kind) return true;
  return false;
};

/**
 * Brands a class so that `instanceof` also recognizes instances from another copy of this package. A program may load two copies: its own,
 * and a library's. Call this inside the class. `kind` is a name that survives minification.
 */
export const brandClass = (made: Class, kind: string): void => {
  Object.defineProperty(made, BRAND, { value: kind });
  if (Object.hasOwn(made, Symbol.hasInstance)) return;
  Object.defineProperty(made, Symbol.hasInstance, {
    value(this: Class, value: unknown): boolean {
      if (Function.prototype[Symbol.hasInstance].call(this, value)) return true;
      const own = kindOf(this);
      return own !== undefined && isMadeBy(own, value);
    },
  });
};

/** Returns a per-object metadata map that all loaded copies of this package share. */
export const sharedByCopies = <Known>(name: string): WeakMap<object, Known> => {
  const key = Symbol.for(`@synod/core/${name}`);
  const all = globalThis as { [key: symbol]: WeakMap<object, Known> | undefined };
  return (all[key] ??= new WeakMap());
};
