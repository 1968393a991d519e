import type { NodeStatus } from '../../api/node-status.js';
import type { BriefStatus } from '../../status/group-status.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';

type Connections = Pick<NodeStatus, 'peers' | 'whyDisconnected' | 'disconnectDiagnoses'>;

/**
 * Returns a human-readable reason why a group is unavailable: the reason that its roles report, the disconnected nodes, and why this node
 * recently rejected frames. Returns undefined if the group has a leader, or no reason is known.
 */
export const unavailableReason = (
  { self, topology }: NodeIdentity,
  { leader, obstacle, members = topology.nodes }: BriefStatus,
  connections: Connections,
  refusal: string | undefined,
  nodesLacking: () => readonly string[] = () => [],
  frameSizeProblem: () => string | undefined = () => undefined,
): string | undefined => {
  if (leader !== undefined) return undefined;
  const { peers } = connections;
  const disconnected = members.filter((node) => node !== self && peers[node] === 'disconnected');
  // A client's roles never report why a group is unavailable, so detect here that a client is connected to no node.
  const isCutOff = !members.includes(self) && disconnected.length > 0 && !Object.values(peers).includes('connected');
  if (obstacle === undefined && !isCutOff) return undefined;
  const lackedBy = nodesLacking();
  // Another frame size explains the refusal, whose own text can only list the possible causes.
  const settingsProblem = frameSizeProblem() ?? (refusal && refusalReason(refusal));
  return [
    ...(obstacle !== undefined ? [obstacle] : []),
    ...(disconnected.length > 0 ? [notConnectedReason(disconnected, connections, isCutOff)] : []),
    ...(lackedBy.length > 0 ? [`this group is missing from the program of ${lackedBy.join(', ')}`] : []),
    ...(settingsProblem !== undefined ? [settingsProblem] : []),
  ].join('; ');
};

/** Dates a refusal, because its cause may have ended. */
export const refusalReason = (refusal: string): string => `in the last 10 s, this node refused a frame: ${refusal}`;

/** Lists the disconnected `nodes` with their reasons. `isCutOff` is true on a non-member that reaches no member. */
export const notConnectedReason = (
  nodes: readonly string[],
  { whyDisconnected = {}, disconnectDiagnoses = {} }: Connections,
  isCutOff: boolean,
): string => {
  const isRenamed = isCutOff && nodes.some((node) => disconnectDiagnoses[node]?.code === 'OTHER_CLUSTER');
  const advice = isRenamed ? '; after a restore, restart this process with the new cluster name (SYNOD_CLUSTER)' : '';
  // A reason at the end of the list would seem to apply to all nodes.
  const ordered = nodes.toSorted((a, b) => Number(whyDisconnected[a] === undefined) - Number(whyDisconnected[b] === undefined));
  return `not connected to ${ordered.map((node) => node + reasonSuffix(whyDisconnected[node])).join(', ')}${advice}`;
};

const reasonSuffix = (reason: string | undefined): string => (reason === undefined ? '' : ` (${reason})`);
