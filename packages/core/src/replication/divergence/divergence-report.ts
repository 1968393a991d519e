import { ApplyError } from '../apply-errors.js';
import { describeValue } from '../describe-value.js';
import { childrenOf } from '../values/property-paths.js';
import { valueIn } from '../values/snapshot.js';

const CAUSES =
  'The usual causes are programs with different logic; a command that uses a clock, randomness, or other input that differs between nodes; and a query that modifies the state';

/** Names the slots from `from` to `to`, and their `commands` if these are known. */
export const formatSlots = (from: number, to: number, commands = ''): string =>
  `${from === to ? `slot ${to}` : `slots ${from} to ${to}`}${commands && ` (${commands})`}`;

/** Returns a sentence, with a leading space, about the first difference between two snapshots of a value. Returns '' if it finds none. */
export const describeDifference = (
  own: readonly Uint8Array[] | undefined,
  other: readonly Uint8Array[] | undefined,
  node: string,
): string => {
  const pending = own && other ? [{ path: 'value', here: valueIn(own), there: valueIn(other) }] : [];
  const visited = new Set<unknown>();
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { path, here, there } = next;
    if (Object.is(here, there) || visited.has(here)) continue;
    const [ours, theirs] = [partsOf(here), partsOf(there)];
    if (ours.size > 0 && theirs.size > 0) visited.add(here);
    else if (typeof here !== 'object' || describeValue(here) !== describeValue(there))
      return ` The states differ first at ${path}: it is ${describeValue(here)} here, and ${describeValue(there)} at ${node}.`;
    for (const step of [...new Set([...ours.keys(), ...theirs.keys()])].reverse())
      pending.push({ path: path + step, here: ours.get(step), there: theirs.get(step) });
  }
  return '';
};

const partsOf = (value: unknown): ReadonlyMap<string, unknown> => new Map(childrenOf(value instanceof Set ? [...value] : value));

export const resultsDivergedMessage = (nodes: string, where: string): string =>
  `${nodes} returned different results in ${where}, or wrote in different ways. A majority has the same state, so no node stops. Either their programs compute the result differently, or it depends on a clock, randomness, or other input that differs between nodes. In "apply", use the time that is passed in`;

/** `difference` is a sentence about the first difference between the states, or ''. */
export const allDivergedMessage = (nodes: string, where: string, difference: string): string =>
  `${nodes} all diverged from each other at ${where}.${difference} ${CAUSES}`;

/** Builds the error with which a replica stops because it diverged from the majority. */
export const divergenceError = (others: readonly string[], where: string, difference: string): ApplyError =>
  new ApplyError(
    'ANSWERED_ALONE',
    `this replica diverged from ${others.join(' and ')} at ${where} and is stopping.${difference} ${CAUSES}. Changed logic needs a new state machine version (docs/upgrade-your-application.md). Fix the program, then replace this node with an empty one (docs/membership.md). If the fault may be on the other nodes, keep this node's data`,
  );
