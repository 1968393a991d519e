/**
 * Symbol under which a class stores its brand: a name by which `instanceof` recognizes the class across all installed copies of this
 * package. Subclasses do not inherit the brand.
 */
const BRAND = Symbol.for('@synod/core/kind');

type Class = abstract new (...given: never[]) => unknown;

const brandOf = (target: unknown): unknown =>
  typeof target === 'function' && Object.hasOwn(target, BRAND) ? Reflect.get(target, BRAND) : undefined;

/** True if `value` is an instance of a class with the brand `kind`, possibly from another copy of this package. */
const hasBrand = (kind: unknown, value: unknown): boolean => {
  for (let prototype: unknown = value; typeof prototype === 'object' && prototype !== null; prototype = Object.getPrototypeOf(prototype))
    if (Object.hasOwn(prototype, 'constructor') && brandOf(prototype.constructor) === kind) return true;
  return false;
};

/**
 * Brands a class so that `instanceof` also recognizes instances from another copy of this package. A program may load two copies: its own,
 * and a library's. Call this inside the class. `kind` is a name that survives minification.
 */
export const brandClass = (target: Class, kind: string): void => {
  Object.defineProperty(target, BRAND, { value: kind });
  if (Object.hasOwn(target, Symbol.hasInstance)) return;
  Object.defineProperty(target, Symbol.hasInstance, {
    value(this: Class, value: unknown): boolean {
      if (Function.prototype[Symbol.hasInstance].call(this, value)) return true;
      const brand = brandOf(this);
      return brand !== undefined && hasBrand(brand, value);
    },
  });
};

/** Returns a per-object metadata map that all loaded copies of this package share. */
export const sharedByCopies = <Known>(name: string): WeakMap<object, Known> => {
  const key = Symbol.for(`@synod/core/${name}`);
  const all = globalThis as { [key: symbol]: WeakMap<object, Known> | undefined };
  return (all[key] ??= new WeakMap());
};
