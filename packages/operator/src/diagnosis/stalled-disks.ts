import { msText } from '../text/format.js';
import type { ClusterView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

export const THREAD_POOL_ADVICE =
  "If the program hashes passwords or compresses data, writes may be waiting for Node's thread pool: run fewer such jobs at once than UV_THREADPOOL_SIZE (4 by default).";

export const nodesWithStalledDisks = ({ nodes }: ClusterView): readonly string[] =>
  nodes.filter(({ status }) => status?.diskStalledMs !== undefined).map(({ name }) => name);

/** Reports writes that do not complete. `slowDisks` sees only completed ones. */
export const stalledDisks: Check = ({ nodes }) =>
  nodes.flatMap(({ name, status }): Finding | [] => {
    if (status?.diskStalledMs === undefined) return [];
    return {
      code: 'DISK_STALLED',
      weight: 'may soon',
      text: `A write to the disk of ${name} has been pending for ${msText(status.diskStalledMs)}. Until it completes, ${name} counts toward no quorum.`,
      advice: `Stop no other node meanwhile. Check whether that disk is detached, failing or full. ${THREAD_POOL_ADVICE} The node recovers without a restart.`,
      short: 'disk stalled',
      nodes: [name],
    };
  });

/** The findings that would attribute the effects of a stalled disk to the load or the network. */
const SYMPTOMS = ['BEHIND', 'SERVES_NOBODY'];

export const withoutStalledDiskSymptoms = (findings: readonly Finding[], view: ClusterView): readonly Finding[] => {
  const stalled = nodesWithStalledDisks(view);
  return findings.filter(({ code, nodes }) => !(SYMPTOMS.includes(code) && nodes.every((node) => stalled.includes(node))));
};
