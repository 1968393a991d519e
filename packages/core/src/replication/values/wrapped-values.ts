import { sharedByCopies } from '../../package-copies.js';
import type { StateMachine } from '../state-machine.js';

/*
 * An activation handler of `STATE_MACHINE` may replace the machine of `state` or `replicated` with a wrapper. The wrapped value must still
 * follow the log format, and the wrapper may have its own replicated state, which the undo log does not cover.
 */

const WRAPPED = sharedByCopies<StateMachine>('wrapped-machines');
const VALUE_SNAPSHOTS = sharedByCopies<true>('value-snapshots');

/** Records that `wrapper` has replaced `machine`. */
export const linkWrapper = (wrapper: StateMachine, machine: StateMachine): void => {
  WRAPPED.set(wrapper, machine);
  // Wrappers written for earlier releases do not forward `takeWriteDigest`.
  if (wrapper.takeWriteDigest === undefined) Reflect.set(wrapper, 'takeWriteDigest', () => machine.takeWriteDigest?.());
};

/** Returns the machine that `wrapper` has replaced, if any. */
export const wrappedBy = (wrapper: object): StateMachine | undefined => WRAPPED.get(wrapper);

/** Marks a snapshot as containing only a value. */
export const valueSnapshot = (pieces: Iterable<Uint8Array>): Iterable<Uint8Array> => {
  VALUE_SNAPSHOTS.set(pieces, true);
  return pieces;
};

export const isValueSnapshot = (pieces: Iterable<Uint8Array>): boolean => VALUE_SNAPSHOTS.has(pieces);

/** Returns true if `machine` is a wrapper that builds its own snapshots, and so may have state in addition to the value. */
export const hasOwnState = (machine: StateMachine): boolean => {
  if (!WRAPPED.has(machine)) return false;
  const pieces = machine.snapshot();
  pieces[Symbol.iterator]().return?.();
  return !isValueSnapshot(pieces);
};
