import { findingsOf } from '../../packages/operator/src/diagnosis/diagnosis.js';
import type { Finding } from '../../packages/operator/src/diagnosis/finding.js';
import { type ClusterView, viewOf } from '../../packages/operator/src/view/cluster-view.js';
import type { VirtualCluster } from './virtual-cluster.js';

/** Returns the view that `synod status` has of the running nodes, without recent statistics or warnings. */
export const viewIn = (cluster: VirtualCluster): ClusterView => {
  const answers = cluster.running.map((id) => {
    const node = cluster.node(id);
    const status = { ...node.status(), members: { list: node.members.list(), leaving: [] }, lately: {}, warnings: [], events: [] };
    return { place: { text: id }, status };
  });
  return viewOf(answers as unknown as Parameters<typeof viewOf>[0]);
};

/** Returns the findings of `synod why` in that view. */
export const findingsIn = (cluster: VirtualCluster): readonly Finding[] => findingsOf(viewIn(cluster));
