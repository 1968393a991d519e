import type { Recovered } from './storage.js';

/** Returns the recovered `roles`, with each of `records` after the others of its role. It is for the records of `Storage.keepUnsynced`. */
export const withLastRecords = (roles: Recovered['roles'], records: ReadonlyMap<string, Uint8Array>): Recovered['roles'] => {
  const extended = new Map(roles);
  for (const [role, last] of records) {
    const earlier = roles.get(role);
    const all = function* (): Generator<Uint8Array> {
      yield* earlier?.records ?? [];
      yield last;
    };
    extended.set(role, { ...earlier, records: { [Symbol.iterator]: all } });
  }
  return extended;
};
