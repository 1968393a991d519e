import { ConfigurationError } from '../../errors.js';
import type { ErrorDiagnosis } from '../../text/diagnosis.js';
import type { DisjointQuorums } from './intersection.js';

const named = (nodes: readonly string[]): string => (nodes.length === 0 ? '(empty)' : nodes.join(', '));

/** Throws `ConfigurationError` (`BAD_QUORUMS`). A helper for authors of quorum rules. */
export const refuse = (message: string, diagnosis?: ErrorDiagnosis): never => {
  throw new ConfigurationError('BAD_QUORUMS', message, { diagnosis });
};

/** Returns a human-readable description of two disjoint quorums. */
export const describeGap = ({ phase1, phase2 }: DisjointQuorums): string =>
  `the phase-1 quorum ${named(phase1)} does not intersect the phase-2 quorum ${named(phase2)}`;

/**
 * Returns `value` if it is an integer from 1 to `most`, and otherwise throws `ConfigurationError` (`BAD_QUORUMS`). `what` names the value
 * in the message.
 */
export const wholeNumber = (what: string, value: unknown, most: number): number => {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= most) return value;
  return refuse(`${what} is ${JSON.stringify(value)}; it must be a whole number from 1 to ${most}`);
};

/** Throws `ConfigurationError` (`BAD_QUORUMS`) unless all `nodes` are in `members`. `what` names the offending setting in the message. */
export const onlyMembers = (what: string, nodes: Iterable<string>, members: readonly string[]): void => {
  for (const node of nodes)
    if (!members.includes(node))
      refuse(`${what} names ${JSON.stringify(node)}, which is not an acceptor; the acceptors are ${members.join(', ')}`);
};
