import type { Check } from './finding.js';

/** Reports the nodes that wait to found or join a cluster. */
export const foundingWaits: Check = ({ nodes, groups }) =>
  nodes.flatMap(({ name, status }) => {
    if (status?.foundingWait === undefined) return [];
    return {
      code: 'NO_CLUSTER_YET',
      weight: groups.some(({ leader }) => leader !== undefined) ? 'may soon' : 'nothing commits',
      text: `Node ${name} has no cluster yet: ${status.foundingWait.reason}.`,
      advice: `${status.foundingWait.advice}.`,
      short: 'no cluster yet',
      nodes: [name],
    };
  });
