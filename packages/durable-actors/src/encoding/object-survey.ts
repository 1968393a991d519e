import { RefusedError } from '@synod/core';
import { pathTo, stepTo } from '@synod/core/internal';
import { markPermanent } from './permanent-error.js';
import { isPlainObject } from './plain-object.js';
import { hasNonJsonProperty } from './values.js';
import { targetOf } from './views.js';

export const getterError = (path: string): RefusedError =>
  markPermanent(new RefusedError('NOT_PLAIN_DATA', `${path} is a getter, which would be stored as a constant. Put it into the class`));

/** The findings of one visit to some objects, and to those within them. It does not enter views, which refuse a getter at once. */
export class ObjectSurvey {
  /** True if it has met only records and arrays, each of them once, and none with a property that JSON would lose. */
  isPlainTree: boolean;
  #getters: (readonly [record: object, key: string])[] | undefined;
  readonly #objects: Set<object>;

  constructor(roots: readonly object[]) {
    this.#objects = new Set(roots);
    this.isPlainTree = this.#objects.size === roots.length;
    // A set visits the items that are added during its iteration, each of them once.
    for (const object of this.#objects) this.isPlainTree = this.#visit(object) && this.isPlainTree && !hasNonJsonProperty(object);
  }

  /** Throws `RefusedError` (`NOT_PLAIN_DATA`) if it has found a getter that is within `state`. */
  refuseGetters(state: object): void {
    for (const [record, key] of this.#getters ?? []) {
      const path = pathTo(state, record);
      if (path !== undefined) throw getterError(`state${path}${stepTo(key)}`);
    }
  }

  /** Returns true for a record, or an array without holes. */
  #visit(object: object): boolean {
    if (targetOf(object) !== undefined) return false;
    if (Array.isArray(object)) {
      const items = Object.values(object);
      for (const item of items) this.#add(item);
      return items.length === object.length;
    }
    if (object instanceof Map) for (const key of object.keys()) this.#add(key);
    if (object instanceof Map || object instanceof Set) for (const item of object.values()) this.#add(item);
    if (!isPlainObject(object)) return false;
    for (const key of Object.keys(object)) {
      const field = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
      if ('value' in field) this.#add(field.value);
      else (this.#getters ??= []).push([object, key]);
    }
    return true;
  }

  #add(item: unknown): void {
    if (typeof item !== 'object' || item === null) return;
    const { size } = this.#objects;
    if (this.#objects.add(item).size === size) this.isPlainTree = false;
  }
}
