import type { BriefStatus } from '../../wiring/protocol.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import type { NodeStatus } from '../node.js';

/**
 * Returns a human-readable reason why a group is unavailable: the reason that its roles report, the disconnected nodes, and why this node
 * recently rejected frames. Returns undefined if the group has a leader, or no reason is known.
 */
export const unavailableReason = (
  { self, topology }: NodeIdentity,
  { leader, obstacle, members = topology.nodes }: BriefStatus,
  { peers, whyDisconnected = {} }: Pick<NodeStatus, 'peers' | 'whyDisconnected'>,
  refusal: string | undefined,
  lackedBy: readonly string[] = [],
): string | undefined => {
  if (leader !== undefined) return undefined;
  const away = members.filter((node) => node !== self && peers[node] === 'disconnected');
  // The roles of a client report no obstacle, but a client must reach some node.
  const isCutOff = !members.includes(self) && away.length > 0 && !Object.values(peers).includes('connected');
  if (obstacle === undefined && !isCutOff) return undefined;
  return [
    ...(obstacle !== undefined ? [obstacle] : []),
    ...(away.length > 0 ? [`not connected to ${away.map((node) => node + because(whyDisconnected[node])).join(', ')}`] : []),
    ...(lackedBy.length > 0 ? [`this group is missing from the program of ${lackedBy.join(', ')}`] : []),
    ...(refusal !== undefined ? [`this node refuses frames: ${refusal}`] : []),
  ].join('; ');
};

const because = (reason: string | undefined): string => (reason === undefined ? '' : ` (${reason})`);
