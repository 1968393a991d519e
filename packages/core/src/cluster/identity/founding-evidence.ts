import { topologyOf } from '../../wiring/topology.js';
import { membersOf } from '../directory/group-member-index.js';
import type { ClusterReport, InquiryProgress } from './cluster-inquiry.js';
import { votersOf } from './known-voters.js';

/** A row of the table in `founding-decision.ts`, with the facts that selected it. */
export type Evidence =
  | { readonly kind: 'lostOnlyVoter' | 'cluster' | 'otherData'; readonly report: ClusterReport }
  | { readonly kind: 'silence' | 'initialized' | 'empty'; readonly report?: undefined };

/** The node that evaluates an inquiry. */
export interface Inquirer {
  readonly self: string;
  /** True if this node was asked to found a cluster. */
  readonly isInitialized: boolean;
  /** Absent in a development setup. */
  readonly conditions?: FoundingConditions | undefined;
}

export interface FoundingConditions {
  readonly initialVoters: readonly string[];
  /** The groups with a log that begin on all initial nodes. */
  readonly logs: readonly string[];
}

/** Selects the row of the decision table. */
export const evidenceOf = ({ reports, isComplete }: InquiryProgress, { self, isInitialized, conditions }: Inquirer): Evidence => {
  const formed = reports.filter(
    (report) => report.clusterId !== undefined || report.groups.length > 0 || (conditions !== undefined && report.isLegacy),
  );
  // Only a member proves that a cluster exists. A client may have outlived its cluster.
  const claims = formed.filter((report) => membersIn(report).includes(report.by) && hasBelongedTo(report, self));
  const orphaned = claims.find(({ founders, groups }) => isOnly(self, votersOf(topologyOf(founders), groups)));
  if (orphaned !== undefined) return { kind: 'lostOnlyVoter', report: orphaned };
  const joinable = claims.find((report) => conditions === undefined || preventsRefounding(report, conditions));
  if (joinable !== undefined) return { kind: 'cluster', report: joinable };
  const other = claims[0] ?? formed.find(({ by }) => conditions?.initialVoters.includes(by));
  if (other !== undefined) return { kind: 'otherData', report: other };
  if (!isComplete) return { kind: 'silence' };
  const isPeerFounding = reports.some(({ by, data }) => (data?.isRestored || data?.isFounder) && conditions?.initialVoters.includes(by));
  return { kind: isInitialized || isPeerFounding ? 'initialized' : 'empty' };
};

export const isOnly = (node: string, nodes: readonly string[]): boolean => nodes.length === 1 && nodes[0] === node;

const foundersIn = ({ founders }: ClusterReport): readonly string[] => founders.map(({ node }) => node);

export const membersIn = (report: ClusterReport): readonly string[] => membersOf(foundersIn(report), report.groups);

/** A founder that was removed still belongs to its former cluster. */
const hasBelongedTo = (report: ClusterReport, node: string): boolean =>
  membersIn(report).includes(node) || foundersIn(report).includes(node);

/**
 * True if emptied initial voters that join on this report cannot form a group again among themselves. Either the report shows that the
 * members of every log have changed, or its sender is an initial voter that has their previous data on record. A sender that was emptied
 * itself, and has not been replaced, has no such record.
 */
const preventsRefounding = ({ by, groups, data }: ClusterReport, { initialVoters, logs }: FoundingConditions): boolean => {
  const isReplaced = groups.some(({ membership }) => membership.newest.members.some((member) => member.data === data?.generation));
  if (initialVoters.includes(by) && (data?.isFounder !== false || isReplaced)) return true;
  return groups.length > 0 && logs.every((log) => groups.some(({ group }) => group === log));
};
