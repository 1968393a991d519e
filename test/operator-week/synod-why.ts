import { findingsOf } from '../../packages/operator/src/diagnosis/diagnosis.js';
import type { Finding } from '../../packages/operator/src/diagnosis/finding.js';
import { type NodeHistory, statusOf } from '../../packages/operator/src/status/status.js';
import type { AdminAddress } from '../../packages/operator/src/view/admin-address.js';
import { CliError, EXIT } from '../../packages/operator/src/view/cli-error.js';
import { viewOf } from '../../packages/operator/src/view/cluster-view.js';
import type { StatusResult } from '../../packages/operator/src/view/status-result.js';
import type { DeployedCluster } from './deployed-cluster.js';

/** Time for which a node's statistics report that it has just started. */
const CONNECT_GRACE_MS = 3000;

/** Returns the findings of `synod why` for the operator ports of all servers. It lacks those that need statistics or past warnings. */
export const synodWhy = (cluster: DeployedCluster): readonly Finding[] => {
  const results = cluster.servers.map(({ id, isUp, startedAt }): StatusResult => {
    const place = { text: id } as AdminAddress;
    if (!isUp) return { place, problem: new CliError(EXIT.noResponse, `nothing listens at ${id}`, 'NO_RESPONSE', 'CLOSED') };
    const stats = cluster.scheduler.now() - startedAt < CONNECT_GRACE_MS ? { justStarted: true } : {};
    const history = { recent: { stats }, warnings: { all: [] }, newest: { all: [] } } as unknown as NodeHistory;
    return { place, clock: { least: 0, most: 0 }, status: statusOf(cluster.node(id), history, undefined) };
  });
  return findingsOf(viewOf(results));
};
