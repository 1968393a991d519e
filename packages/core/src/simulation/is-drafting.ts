import { hasDrafts } from '../replication/format-rules.js';
import type { StateMachine } from '../replication/state-machine.js';
import { hasOwnState } from '../replication/values/wrapper-registry.js';
import { unwrapManagedState } from '../replication/versioned-machine.js';

/** Returns true if one replica drafts the machine's commands. A draft may be abandoned, and its slot then gets another. */
export const isDrafting = (machine: StateMachine): boolean => {
  const managed = unwrapManagedState(machine);
  return managed?.isTracked === true && hasDrafts(managed.format ?? 0) && !hasOwnState(machine);
};
