import { RefusedError } from '@synod/core';
import { pathTo, stepTo } from '@synod/core/internal';
import { markPermanent } from './permanent-error.js';
import { isPlainObject } from './plain-object.js';
import { targetOf } from './views.js';

export const getterError = (path: string): RefusedError =>
  markPermanent(new RefusedError('NOT_PLAIN_DATA', `${path} is a getter, which would be stored as a constant. Put it into the class`));

/** Throws `RefusedError` (`NOT_PLAIN_DATA`) for a getter within these `parts` of `state`. It skips views, which refuse one at once. */
export const refuseGetters = (state: object, parts: readonly object[] = [state]): void => {
  // A set visits the items that are added during its iteration, each of them once.
  const objects = new Set(parts);
  const add = (item: unknown): unknown => typeof item === 'object' && item !== null && objects.add(item);
  for (const object of objects) {
    if (targetOf(object) !== undefined) continue;
    if (object instanceof Map) for (const key of object.keys()) add(key);
    if (object instanceof Map || object instanceof Set) for (const item of object.values()) add(item);
    else if (Array.isArray(object)) for (const item of Object.values(object)) add(item);
    else if (isPlainObject(object))
      for (const key of Object.keys(object)) {
        const field = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
        const path = 'value' in field ? undefined : pathTo(state, object);
        if (path !== undefined) throw getterError(`state${path}${stepTo(key)}`);
        add(field.value);
      }
  }
};
