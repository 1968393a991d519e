import type { BriefStatus } from '../../status/group-status.js';
import { nodeVerdict, type Verdict } from '../../status/verdict.js';
import { isMemberOrJoining, type ResolvedGroup } from '../../wiring/resolved-group.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import type { GroupStatusInputs } from './group-status-inputs.js';

/** Time in ms for which a peer's heartbeat, or its report of an outage, counts as recent. Both arrive at least once a second. */
const EVIDENCE_TTL_MS = 2500;

/** Collects this node's evidence about a group, and returns the verdict. `roles` are the group's roles on this node. */
export const verdictOf = (resolved: ResolvedGroup, roles: readonly string[], brief: BriefStatus, inputs: GroupStatusInputs): Verdict => {
  const { group, protocol, topology } = resolved;
  const { obstacle, obstacleDiagnosis, members = topology.nodes, mayLead, unexecutedSlot } = brief;
  const isMember = members.includes(inputs.identity.self);
  const replicaRole = protocol.roles.find(({ savesState }) => savesState)?.name;
  const hasReplica = isMember && replicaRole !== undefined && roles.includes(replicaRole);
  const playing = (role: string): readonly string[] => members.filter((node) => hasRole(resolved, node, role, inputs));
  const replicas = isMember && !hasReplica && replicaRole !== undefined ? playing(replicaRole) : [];
  // A group without a log has no leader, and sends no heartbeats. Its proposers can judge only by the node's connections.
  const isProposer = protocol.follows !== undefined && isMember && roles.includes('proposer');
  return nodeVerdict({
    ...brief,
    state: inputs.state,
    blockedThread: obstacleDiagnosis?.code === 'THREAD_BLOCKED' ? obstacle : undefined,
    noQuorum:
      obstacle ??
      (isProposer ? missingQuorum(resolved, playing('acceptor'), inputs) : undefined) ??
      (reliesOnPeers(resolved, brief, inputs) ? missingLeader(group.name, playing('leader'), inputs) : undefined),
    watchesQuorum: mayLead ?? (protocol.follows === undefined ? roles.includes('acceptor') : isProposer),
    hasReplica,
    unreachableReplicas: replicas.length > 0 && !replicas.some((node) => responds(node, inputs)) ? replicas : undefined,
    stalledAt: hasReplica ? inputs.ifStalled('unexecuted', group.name, unexecutedSlot) : undefined,
    unchosenAt: inputs.ifStalled('unchosen', group.name, brief.unchosenSlot),
    isMemoryFull: hasReplica || (replicaRole !== undefined && roles.includes(protocol.entry)) ? inputs.isMemoryFull() : undefined,
  });
};

/** True if this member cannot monitor the group's leader, and receives the heartbeats of those that can. A client receives none. */
export const reliesOnPeers = ({ protocol, topology }: ResolvedGroup, brief: BriefStatus, { identity }: GroupStatusInputs): boolean =>
  brief.mayLead === false &&
  (brief.members ?? topology.nodes).includes(identity.self) &&
  isMemberOrJoining(identity) &&
  protocol.roles.some(({ hearsOfNodes }) => hearsOfNodes);

export const hasRole = ({ group, topology }: ResolvedGroup, node: string, role: string, { peers }: GroupStatusInputs): boolean => {
  const changed = peers.directory?.groups.find((each) => each.group === group.name)?.membership.newest.members;
  const roles =
    changed?.find((member) => member.node === node)?.roles ?? (topology.nodes.includes(node) ? topology.roles(node) : undefined);
  return roles === undefined || roles.includes(ALL_ROLES) || roles.includes(role);
};

const responds = (node: string, { identity, traffic, peers }: GroupStatusInputs): boolean => {
  if (node === identity.self) return true;
  // Some transports report no connections.
  return traffic.peers[node] === undefined ? peers.directory?.silent.includes(node) !== true : traffic.peers[node] === 'connected';
};

/**
 * Only the nodes that may lead monitor a group's leader, which steps down without a quorum. A witness or a read replica therefore needs
 * one of these `candidates` that is alive, and reports no outage.
 */
const missingLeader = (group: string, candidates: readonly string[], inputs: GroupStatusInputs): string | undefined => {
  const isRecent = (event: { readonly at: number } | undefined): boolean =>
    event !== undefined && inputs.now() - event.at < EVIDENCE_TTL_MS;
  const hasLeader = (node: string): boolean => {
    const { outage } = inputs.peers.get(node);
    return isRecent(inputs.lastHeartbeatOf(node)) && !(isRecent(outage) && outage?.groups.includes(group));
  };
  if (candidates.some(hasLeader)) return undefined;
  return `no leader with a quorum is known: the nodes that may lead (${candidates.join(', ')}) do not respond, or report an outage`;
};

const missingQuorum = ({ protocol }: ResolvedGroup, acceptors: readonly string[], inputs: GroupStatusInputs): string | undefined => {
  const reachable = acceptors.filter((node) => responds(node, inputs));
  if (reachable.length === acceptors.length || protocol.follows?.refuses(acceptors, reachable) === undefined) return undefined;
  return `no quorum of the voting nodes responds; not connected to ${acceptors.filter((node) => !reachable.includes(node)).join(', ')}`;
};
