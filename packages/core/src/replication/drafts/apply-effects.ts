import type { ManagedState } from '../values/managed-state.js';
import { type BatchEffects, untrackedStateError } from './draft-encoding.js';

/** Applies the effects of a draft that was made at log time `time`, wholly or not at all. Throws if they do not fit the state. */
export const applyEffects = (managed: ManagedState<unknown> | undefined, { writes, records }: BatchEffects, time: number): void => {
  if (writes.length > 0) {
    const transaction = managed?.beginDraft();
    if (transaction === undefined) throw untrackedStateError();
    try {
      for (const bytes of writes) transaction.applyWrites(bytes);
    } catch (error) {
      transaction.rollback();
      throw error;
    }
    transaction.commit();
  }
  const table = managed?.idempotency;
  table?.expire(time);
  for (const record of records) table?.set(record);
};
