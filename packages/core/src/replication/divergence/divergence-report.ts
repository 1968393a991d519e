import { showsData } from '../../text/shows-data.js';
import { valueIn } from '../values/snapshot.js';
import { type Difference, firstDifference, firstSharingDifference } from './first-difference.js';

export const DIVERGENCE_CAUSES =
  'The usual causes are damaged data and, if every replica runs the commands (docs/reference/determinism.md), programs with different logic; a command that uses a clock, randomness, or other input that differs between nodes; and a query that modifies the state';

export const SHOW_DATA_HINT = 'With SYNOD_SHOW_DATA=1, this message shows the first difference';

/** A hashed state. `value` is the snapshot of a small replicated value, and otherwise absent or empty. */
export interface HashedState {
  readonly digest: string | undefined;
  readonly value?: readonly Uint8Array[] | undefined;
}

/** Names the slots from `from` to `to`, and their `commands` if these are known. */
export const formatSlots = (from: number, to: number, commands = ''): string =>
  `${from === to ? `slot ${to}` : `slots ${from} to ${to}`}${commands && ` (${commands})`}`;

/** Returns the first difference between two states, if both include their value. */
export const differenceBetween = ({ value: one }: HashedState, { value: other }: HashedState): Difference | undefined => {
  if (!one?.length || !other?.length) return undefined;
  const values = [valueIn(one), valueIn(other)] as const;
  try {
    return firstDifference(...values) ?? firstSharingDifference(...values);
  } catch (error) {
    // A deeply nested value overflows the stack.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
};

/** Returns a sentence, without its full stop, about a difference between this node's state and that of `node`. Even its path is user data. */
const formatDifference = ({ path, one, other }: Difference, node: string, here = 'here'): string =>
  showsData()
    ? `The states differ first at value${path}: it is ${one} ${here}, and ${other} at ${node}`
    : `The value ${here} differs from that at ${node}. ${SHOW_DATA_HINT}`;

/** Like `formatDifference`, for two hashed states. It names their hashes if it cannot compare their values. */
export const describeDifference = (own: HashedState, other: HashedState, node: string, here = 'here'): string => {
  const found = differenceBetween(own, other);
  return found
    ? formatDifference(found, node, here)
    : `The states differ in their hash: it is ${own.digest} ${here}, and ${other.digest} at ${node}`;
};

export const resultsDivergedMessage = (nodes: string, where: string): string =>
  `${nodes} returned different results in ${where}, or wrote in different ways. A majority has the same state, so no node stops. Either their programs compute the result differently, or it depends on a clock, randomness, or other input that differs between nodes. In "apply", use the time that is passed in`;

export const allDivergedMessage = (nodes: string, where: string, difference: string): string =>
  `${nodes} all diverged from each other at ${where}. ${difference}. ${DIVERGENCE_CAUSES}`;
