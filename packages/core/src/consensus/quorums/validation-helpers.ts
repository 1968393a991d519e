import { ConfigurationError } from '../../errors.js';
import type { ErrorDiagnosis } from '../../status/diagnosis-codes.js';
import type { DisjointQuorums } from './intersection.js';

const formatNodes = (nodes: readonly string[]): string => (nodes.length === 0 ? '(empty)' : nodes.join(', '));

/** Throws `ConfigurationError` (`BAD_QUORUMS`). A helper for authors of quorum rules. */
export const refuse = (message: string, diagnosis?: ErrorDiagnosis): never => {
  throw new ConfigurationError('BAD_QUORUMS', message, { diagnosis });
};

export const describeGap = ({ phase1, phase2 }: DisjointQuorums): string =>
  `the phase-1 quorum ${formatNodes(phase1)} does not intersect the phase-2 quorum ${formatNodes(phase2)}`;

/**
 * Returns `value` if it is an integer from 1 to `max`, and otherwise throws `ConfigurationError` (`BAD_QUORUMS`). `label` names the value
 * in the message.
 */
export const wholeNumber = (label: string, value: unknown, max: number): number => {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= max) return value;
  return refuse(`${label} is ${JSON.stringify(value)}; it must be a whole number from 1 to ${max}`);
};

/**
 * Checks that a quorum setting, called `label` in the error, names only acceptors (`members`). Throws `ConfigurationError` (`BAD_QUORUMS`).
 */
export const onlyMembers = (label: string, nodes: Iterable<string>, members: readonly string[]): void => {
  for (const node of nodes)
    if (!members.includes(node))
      refuse(`${label} names ${JSON.stringify(node)}, which is not an acceptor; the acceptors are ${members.join(', ')}`);
};
