/**
 * Recognizes the `Object.prototype` of any realm, and the temporary prototype of a record of a state. Under Jest, `fetch` and
 * `structuredClone` return objects of another realm.
 */
const isObjectPrototype = (prototype: object): boolean =>
  Object.hasOwn(prototype, 'constructor') && prototype.constructor?.name === 'Object';

/** Returns true for an object that inherits from `Object` alone, or inherits no members at all, like Fastify's `query` and `params`. */
export const isPlainObject = (value: unknown): value is Record<string, unknown> => {
  if (typeof value !== 'object' || value === null) return false;
  let prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || (prototype !== null && isObjectPrototype(prototype))) return true;
  // Listing the members of a class such as `Map` is slow, so look for its constructor first.
  while (prototype !== null && !Object.hasOwn(prototype, 'constructor') && Reflect.ownKeys(prototype).length === 0)
    prototype = Object.getPrototypeOf(prototype);
  return prototype === null;
};
