import { state } from '@synod/core';

export type Add = { to: string; add: number };

/** A state machine with one total per key. A query of the key "nobody" throws, and a fractional amount is invalid. */
export const totals = state({
  initial: {} as Record<string, number>,
  apply: (all, { to, add }: Add) => (all[to] = (all[to] ?? 0) + add),
  read: (all, of: string) => {
    if (of === 'nobody') throw new Error('nobody has no total');
    return all[of] ?? 0;
  },
  validate: ({ add }) => {
    if (!Number.isInteger(add)) throw new TypeError('add must be whole');
  },
});
