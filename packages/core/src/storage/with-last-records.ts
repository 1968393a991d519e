import type { RecoveredRole } from '../actor/actor.js';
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

/** Returns the newest record of a role whose records each replace the earlier ones, and whose checkpoint is such a record. */
export const lastRecordOf = (role: RecoveredRole | undefined): Uint8Array | undefined =>
  role && [...(role.checkpoint ?? []), ...role.records].at(-1);
