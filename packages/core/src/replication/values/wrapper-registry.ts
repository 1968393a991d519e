import { sharedByCopies } from '../../duplicate-package-support.js';
import type { StateMachine } from '../state-machine.js';

/*
 * Maps each wrapper to the machine of `state` or `replicated` that it replaces, as an activation handler of `STATE_MACHINE` may do. The
 * wrapped value must still follow the log format, and the wrapper may have its own replicated state, which the undo log does not cover.
 */

const WRAPPED = sharedByCopies<StateMachine>('wrapped-machines');
const VALUE_SNAPSHOTS = sharedByCopies<true>('value-snapshots');

/** Records that a user's `wrapper` stands in for the state machine `machine`, so that the replica can still reach the wrapped state. */
export const linkWrapper = (wrapper: StateMachine, machine: StateMachine): void => {
  WRAPPED.set(wrapper, machine);
  // Forward `takeWriteDigest`, which replicas use to detect divergence, because wrappers written for earlier releases do not define it.
  if (wrapper.takeWriteDigest === undefined) Reflect.set(wrapper, 'takeWriteDigest', () => machine.takeWriteDigest?.());
};

/** Returns the machine that `wrapper` has replaced, if any. */
export const wrappedBy = (wrapper: object): StateMachine | undefined => WRAPPED.get(wrapper);

/** Marks a snapshot as holding only a replicated value, so that `hasOwnState` can distinguish it from one that a wrapper built. */
export const valueSnapshot = (chunks: Iterable<Uint8Array>): Iterable<Uint8Array> => {
  VALUE_SNAPSHOTS.set(chunks, true);
  return chunks;
};

export const isValueSnapshot = (chunks: Iterable<Uint8Array>): boolean => VALUE_SNAPSHOTS.get(chunks) === true;

/** Returns true if `machine` is a wrapper that builds its own snapshots, and so may have state in addition to the value. */
export const hasOwnState = (machine: StateMachine): boolean => {
  if (WRAPPED.get(machine) === undefined) return false;
  const chunks = machine.snapshot();
  chunks[Symbol.iterator]().return?.();
  return !isValueSnapshot(chunks);
};
