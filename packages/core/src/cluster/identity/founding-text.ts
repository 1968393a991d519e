import type { FoundingWait } from '../../api/node-status.js';
import { StorageError } from '../../errors.js';
import type { ClusterReport } from './cluster-inquiry.js';
import type { LocalData } from './founding-decision.js';
import type { Evidence } from './founding-evidence.js';

const INIT_ADVICE =
  'If the cluster is new, run "synod init" once. If it has served before, mount the volumes with its data, or restore a backup (docs/backup.md)';

/** Explains the decision `stop`. */
export const stopError = (self: string, data: LocalData, { by }: ClusterReport): StorageError =>
  data === 'restored'
    ? restoredBesideClusterError(self, by)
    : new StorageError(
        'OTHER_CLUSTER',
        `node ${self} has no data, but it is the only voter of the cluster that node ${by} runs, so it cannot be replaced. Start it with its previous data, or restore the cluster from the data of node ${by} (docs/backup.md). Only if that data is not needed, stop the other nodes first, and start them empty`,
      );

export const restoredBesideClusterError = (self: string, by: string): StorageError =>
  new StorageError(
    'OTHER_CLUSTER',
    `node ${self} has restored data, but node ${by} belongs to an existing cluster of the same name. Node ${self} does not join that cluster, and keeps its data. To keep the existing cluster, move the data of node ${self} aside, and start it empty. Only if you mean to give up that cluster's data, stop all nodes and clients, move the data of the nodes that were not restored aside, and start them again`,
  );

/** Explains the decision `wait`. Returns undefined if the wait ends by itself. */
export const waitOf = ({ kind, report }: Evidence, missing: readonly string[], needsInit: boolean): FoundingWait | undefined => {
  const silent = `${missing.join(', ')} ${missing.length === 1 ? 'has' : 'have'} not answered`;
  if (report !== undefined)
    return {
      reason: `node ${report.by} has data of an existing cluster, which this node cannot join through it${missing.length > 0 ? `, and ${silent}` : ''}`,
      advice: `Start the members that have their data. If there are none, restore the cluster (docs/backup.md). If the data of node ${report.by} is obsolete, start that node empty`,
    };
  if (kind === 'empty') return { reason: 'no initial node has data', advice: INIT_ADVICE };
  if (missing.length === 0) return undefined;
  return {
    reason: `${silent}, and may have data of an existing cluster`,
    advice: `Start ${missing.join(', ')}, or check the addresses, cluster name and certificates${needsInit ? `. ${INIT_ADVICE}` : ''}`,
  };
};

export const JOINER_WAIT: FoundingWait = {
  reason: 'it is not an initial node, and no running member has answered',
  advice:
    'Start the other nodes. If the cluster is new, run "synod init" on an initial node. If all disks are lost, restore a backup (docs/backup.md)',
};
