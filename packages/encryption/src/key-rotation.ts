import type { RecoveredRole } from '@synod/core/storage';
import { isSeparator, keyNameOf, Origin, originOf } from './cipher.js';

/*
 * A role may never write another checkpoint, so the storage replaces the data of an old key itself. Only a checkpoint can replace records, so
 * the new one includes them:
 *
 *     separator | records | separator | chunks of the role's checkpoint
 *
 * The last two parts are absent if the role had no checkpoint, and the first three if it had no records. Release 0.13 cannot read a
 * separator, so this form is written only once a ciphertext's `Origin` shows that the node cannot go back.
 */

const someCiphertext = ({ checkpoint = [], records }: RecoveredRole, matches: (bytes: Uint8Array) => boolean): boolean =>
  Iterator.from(checkpoint).some(matches) || Iterator.from(records).some(matches);

export const usesOtherKey = (role: RecoveredRole, current: string): boolean =>
  someCiphertext(role, (bytes) => keyNameOf(bytes) !== current);

export const bytesOf = ({ checkpoint = [], records }: RecoveredRole): number =>
  Iterator.concat(checkpoint, records).reduce((sum, { length }) => sum + length, 0);

export const provesUpgrade = (role: RecoveredRole): boolean => someCiphertext(role, (bytes) => originOf(bytes) !== Origin.Unknown);

/** Returns true if the storage keeps the role's last record apart, where no checkpoint replaces it. */
export const endsUnsynced = ({ records }: RecoveredRole): boolean => {
  let last: Uint8Array | undefined;
  for (last of records);
  return last !== undefined && originOf(last) === Origin.Unsynced;
};

/** Returns one checkpoint that holds all ciphertexts of a role. */
export const mergeRecords = ({ checkpoint, records }: RecoveredRole, separator: Uint8Array): Iterable<Uint8Array> => ({
  *[Symbol.iterator]() {
    let count = 0;
    for (const record of records) {
      if (count++ === 0) yield separator;
      yield record;
    }
    if (checkpoint !== undefined && count > 0) yield separator;
    yield* checkpoint ?? [];
  },
});

/** Reverses `mergeRecords`. Returns any other role unchanged. */
export const splitRecords = (role: RecoveredRole): RecoveredRole => {
  const { checkpoint: merged = [], records } = role;
  const [first] = merged;
  if (first === undefined || !isSeparator(first)) return role;
  const sections: Uint8Array[][] = [];
  for (const bytes of merged) isSeparator(bytes) ? sections.push([]) : sections.at(-1)?.push(bytes);
  const [earlier = [], checkpoint] = sections;
  return { ...(checkpoint && { checkpoint }), records: [...earlier, ...records] };
};
