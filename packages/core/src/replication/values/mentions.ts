import { isObject } from './owned-object.js';

/** Returns true if `data` holds a string, or has a key, that `matches`. Numbers count as their text. */
export const mentions = (data: unknown, matches: (text: string) => boolean): boolean => {
  // A set visits the items that are added during its iteration, each of them once.
  const parts = new Set([data]);
  for (const part of parts) {
    if ((typeof part === 'string' || typeof part === 'number') && matches(String(part))) return true;
    if (!isObject(part) || ArrayBuffer.isView(part)) continue;
    if (part instanceof Map || part instanceof Set) for (const item of part) parts.add(item);
    else if (!Array.isArray(part) && Object.keys(part).some(matches)) return true;
    else for (const item of Object.values(part)) parts.add(item);
  }
  return false;
};
