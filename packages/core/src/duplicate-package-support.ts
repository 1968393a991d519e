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

/** Metadata that is attached to objects. */
export interface Metadata<Value> {
  get(target: object): Value | undefined;
  set(target: object, value: Value | undefined): void;
}

/**
 * Returns access to metadata that all loaded copies of this package share. It is a hidden property of each object, and is neither
 * inherited nor visible through a proxy. Only this copy knows the metadata of an object that refuses the property.
 */
export const sharedByCopies = <Value>(name: string): Metadata<Value> => {
  const key = Symbol.for(`@synod/core/${name}`);
  const ofSealedObjects = new WeakMap<object, Value | undefined>();
  const propertyOf = (target: object) => (target as { [key]?: { owner: object; value: Value | undefined } } | undefined)?.[key];
  return {
    get(target) {
      const property = propertyOf(target);
      return property !== undefined && property.owner === target ? property.value : ofSealedObjects.get(target);
    },
    set(target, value) {
      const property = propertyOf(target);
      if (property?.owner === target) property.value = value;
      else if (property === undefined) Reflect.defineProperty(target, key, { value: { owner: target, value }, configurable: true });
      if (propertyOf(target)?.owner !== target) ofSealedObjects.set(target, value);
    },
  };
};
