import { ApplyError } from '../apply-errors.js';
import type { DivergenceCause } from './determinism-check.js';
import type { Difference } from './first-difference.js';

/** Divergence report: the known facts about a replica whose state differs from the majority's. */
export interface DivergenceReport {
  /** The slots in which the replica diverged, and the commands executed in them if known. */
  readonly where: string;
  readonly others: readonly string[];
  /** The location where the replica's state differs from another node's. */
  readonly found?: (Difference & { readonly node: string }) | undefined;
  readonly cause?: DivergenceCause | undefined;
  /** The names of the most recent queries. */
  readonly queries: readonly string[];
}

const QUERY_CAUSE = 'a query that changes what it reads, as value.list.sort(…) does, where value.list.toSorted(…) makes a copy';
const NONDETERMINISM_CAUSE = '"apply" uses a clock, chance, or something else that is not the same everywhere';
const VERSION_REMEDY = 'New rules need a version of their own (docs/upgrade-your-application.md)';

/** Builds the operator message for replicas that returned different results although most of them have the same state. */
export const resultsDivergedMessage = (nodes: string, where: string): string =>
  `${nodes} gave different answers in ${where}. Most hold the same state, so nobody stops for that. Either their programs have other rules for the answer, or it comes from a clock, chance, or something else that is not the same everywhere: let "apply" take the time that it is given`;

/**
 * Builds the operator message for replicas that diverged with no majority for any state. `path` leads to the first difference, if known.
 */
export const allDivergedMessage = (nodes: string, where: string, path: string | undefined): string =>
  `${nodes} each executed ${where} otherwise than the others${path === undefined ? '' : `, first at value${path}`}: their programs have other rules, ${NONDETERMINISM_CAUSE}, or there is ${QUERY_CAUSE}`;

/** Builds the error with which a replica stops because it diverged from the majority. */
export const divergenceError = (known: DivergenceReport): ApplyError => {
  const { where, others, found } = known;
  const place = found && ` The states differ first at value${found.path}: it is ${found.one} here, and ${found.other} at ${found.node}.`;
  return new ApplyError(
    'ANSWERED_ALONE',
    `this node executed ${where} otherwise than ${others.join(' and ')}, so it stops.${place ?? ''} ${whyOf(known)}`,
  );
};

const REPLACE_REMEDY =
  'The state of this node may be wrong from there on: once its program is right, replace it by a node without data (docs/membership.md)';

/** Describes the possible causes of a divergence, most likely first, and the remedy. */
const whyOf = ({ cause, found, others, queries }: DivergenceReport): string => {
  const asked = queries.length > 0 ? ` (the last queries here were ${queries.join(', ')})` : '';
  const first = cause?.first;
  const at = first === undefined || first.path === found?.path ? '' : `, first at value${first.path}`;
  const there = others.join(' and ');
  switch (cause?.by) {
    case 'other code':
      return `No command did that: repeated here, the last ones lead to another state than this node has${at}. So other code has changed it: most often ${QUERY_CAUSE}${asked}; or code that has kept a part of the state, and changes it later. ${REPLACE_REMEDY}`;
    case 'apply':
      return `Repeated here, the last commands lead to something else each time${at}: ${NONDETERMINISM_CAUSE}. Let it take the time that it is given, and keep everything in the state. ${REPLACE_REMEDY}`;
    case 'commands':
      return `Repeated here, the last commands lead to the state that this node has. So its program has other rules than that of ${there}. ${VERSION_REMEDY}. ${REPLACE_REMEDY}. Or the state of ${there} was changed, most often by ${QUERY_CAUSE}: then this node is right, so keep its data until you know`;
    default:
      return `The usual causes are: its program has other rules; ${QUERY_CAUSE}${asked}; or ${NONDETERMINISM_CAUSE}. ${VERSION_REMEDY}. ${REPLACE_REMEDY}`;
  }
};
