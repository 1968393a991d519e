import { ApplyError } from '../apply-errors.js';
import type { DivergenceCause } from './determinism-check.js';
import type { Difference } from './first-difference.js';

/** Divergence report: the known facts about a replica whose state differs from the majority's. */
export interface DivergenceReport {
  /** The slots in which the replica diverged, and the commands executed in them if known. */
  readonly where: string;
  readonly others: readonly string[];
  /** The first difference between the diverged replica's state and that of the node named by `node`, if one was found. */
  readonly found?: (Difference & { readonly node: string }) | undefined;
  readonly cause?: DivergenceCause | undefined;
  /** The names of the most recent queries, which are suspects if something other than a command changed the state. */
  readonly queries: readonly string[];
}

const QUERY_CAUSE = 'a query that modifies the state, for example with value.list.sort(…) instead of value.list.toSorted(…)';
const NONDETERMINISM_CAUSE = '"apply" uses a clock, randomness, or other input that differs between nodes';
const VERSION_REMEDY = 'Changed logic needs a new state machine version (docs/upgrade-your-application.md)';

/** Builds the operator message for replicas that returned different results although most of them have the same state. */
export const resultsDivergedMessage = (nodes: string, where: string): string =>
  `${nodes} returned different results in ${where}, or wrote in different ways. A majority has the same state, so no node stops. Either their programs compute the result differently, or it depends on a clock, randomness, or other input that differs between nodes. In "apply", use the time that is passed in`;

/**
 * Builds the operator message for replicas that diverged with no majority for any state. `path` leads to the first difference, if known.
 */
export const allDivergedMessage = (nodes: string, where: string, path: string | undefined): string =>
  `${nodes} all diverged from each other at ${where}${path === undefined ? '' : `, first at value${path}`}: their programs have different logic, ${NONDETERMINISM_CAUSE}, or there is ${QUERY_CAUSE}`;

/** Builds the error with which a replica stops because it diverged from the majority. */
export const divergenceError = (report: DivergenceReport): ApplyError => {
  const { where, others, found } = report;
  const firstDifferenceText =
    found && ` The states differ first at value${found.path}: it is ${found.one} here, and ${found.other} at ${found.node}.`;
  return new ApplyError(
    'ANSWERED_ALONE',
    `this replica diverged from ${others.join(' and ')} at ${where} and is stopping.${firstDifferenceText ?? ''} ${describeCauses(report)}`,
  );
};

const REPLACE_REMEDY =
  'The state of this node may be wrong from that point on. Fix its program, then replace it with an empty node (docs/membership.md)';

/** Describes the possible causes of a divergence, most likely first, and the remedy. */
const describeCauses = ({ cause, found, others, queries }: DivergenceReport): string => {
  const recentQueries = queries.length > 0 ? ` (the last queries here were ${queries.join(', ')})` : '';
  const first = cause?.first;
  const at = first === undefined || first.path === found?.path ? '' : `, first at value${first.path}`;
  const otherNodes = others.join(' and ');
  switch (cause?.by) {
    case 'other code':
      return `No command caused this: replaying the latest commands here produces a state that differs from this node's${at}. So other code modified the state: most often ${QUERY_CAUSE}${recentQueries}; or code that keeps a reference into the state and modifies it later. ${REPLACE_REMEDY}`;
    case 'apply':
      return `Replaying the latest commands here gives a different outcome each time${at}: ${NONDETERMINISM_CAUSE}. Use the time that is passed in, and keep all data in the state. ${REPLACE_REMEDY}`;
    case 'commands':
      return `Replaying the latest commands here reproduces this node's state, so its program has different logic from that of ${otherNodes}. ${VERSION_REMEDY}. ${REPLACE_REMEDY}. Alternatively, the state of ${otherNodes} was modified, most often by ${QUERY_CAUSE}. In that case this node is correct, so keep its data until you know`;
    default:
      return `The usual causes are: its program has different logic; ${QUERY_CAUSE}${recentQueries}; or ${NONDETERMINISM_CAUSE}. ${VERSION_REMEDY}. ${REPLACE_REMEDY}`;
  }
};
