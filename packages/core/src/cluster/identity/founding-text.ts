import type { FoundingWait } from '../../api/node-status.js';
import { StorageError } from '../../errors.js';
import type { ClusterReport } from './cluster-inquiry.js';
import type { LocalData } from './founding-decision.js';
import { type Evidence, type FoundingConditions, membersIn } from './founding-evidence.js';

const OPTION = '"foundWith" (SYNOD_FOUND_WITH)';

/** Explains the decision `stop`. */
export const stopError = (self: string, data: LocalData, report: ClusterReport): StorageError => {
  const { by } = report;
  if (data === 'restored') return restoredBesideClusterError(self, by);
  const others = membersIn(report).filter((node) => node !== self);
  return new StorageError(
    'OTHER_CLUSTER',
    data === 'nothing'
      ? `node ${self} has no data, but it is the only voter of the cluster that node ${by} runs, so it cannot be replaced. Start it with its previous data, or restore the cluster from the data of node ${by} (docs/backup.md). Only if that data is not needed, stop the other nodes first, and start them empty`
      : `node ${self} has the data of a cluster of its own, but node ${by} runs another cluster of the same name that counts it as a member. Node ${self} does not serve beside that cluster, and its data is unchanged. If it lost its original data, move its directory aside, start it empty, and run "synod members replace ${self}"; the other cluster lacks whatever was written to that directory. If the other cluster is obsolete, stop ${others.join(', ')}, and start node ${self} again`,
  );
};

export const restoredBesideClusterError = (self: string, by: string): StorageError =>
  new StorageError(
    'OTHER_CLUSTER',
    `node ${self} has restored data, but node ${by} belongs to an existing cluster of the same name. Node ${self} does not join that cluster, and keeps its data. To keep the existing cluster, move the data of node ${self} aside, and start it empty. Only if you mean to give up that cluster's data, stop all nodes and clients, move the data of the nodes that were not restored aside, and start them again`,
  );

/** Explains the decision `wait`. Returns undefined if the wait ends by itself. */
export const waitOf = (
  { kind, report }: Evidence,
  missing: readonly string[],
  conditions?: FoundingConditions,
): FoundingWait | undefined => {
  const silent = `${missing.join(', ')} ${missing.length === 1 ? 'has' : 'have'} not answered`;
  if (report !== undefined)
    return {
      reason: `node ${report.by} has data of an existing cluster, which this node cannot join through it${missing.length > 0 ? `, and ${silent}` : ''}`,
      advice: `Start the members that have their data. If there are none, restore the cluster (docs/backup.md). If the data of node ${report.by} is obsolete, start that node empty`,
    };
  if (kind === 'emptyButForbidden')
    return {
      reason: `the initial nodes have no data, and ${OPTION} is "none"`,
      advice:
        'Start the nodes that have data, or restore a backup. To found an empty cluster, list all nodes in that setting instead, but only if no earlier data is needed',
    };
  if (missing.length === 0) return undefined;
  // The initial voters must answer whatever the option lists.
  const isRemovable = missing.some((node) => conditions?.listed.includes(node) && !conditions.initialVoters.includes(node));
  return {
    reason: `${silent}, and may have data of an existing cluster`,
    advice: `Start ${missing.join(', ')}, or check the addresses, cluster name and certificates${isRemovable ? `. Remove a node from ${OPTION} only if its data is gone for good` : ''}`,
  };
};

export const JOINER_WAIT: FoundingWait = {
  reason: 'it is not an initial node, and no running member has answered',
  advice: 'Start the other nodes. If the initial nodes are waiting too, "synod why" on one of them gives the reason',
};
