import { changedMembersOf } from '../../cluster/directory/group-member-index.js';
import { frameSizeText } from '../../cluster/peers/frame-size-mismatch.js';
import type { NodeInternalGauges, StatusGauges } from '../../status/built-in-gauges.js';
import type { ClosedGroupStatus, ProtocolStatus } from '../../status/closed-status.js';
import type { BriefStatus } from '../../status/group-status.js';
import type { ObservedGauges, ObservedRoles } from '../../status/log-gauges.js';
import { type GaugeNames, reportedGauges } from '../../status/reported-gauges.js';
import type { Verdict } from '../../status/verdict.js';
import { isMemberOrJoining, type ResolvedGroup, rolesOn } from '../../wiring/resolved-group.js';
import { clientObstacle } from './client-obstacle.js';
import type { GroupStatusInputs } from './group-status-inputs.js';
import { hasRole, reliesOnPeers, verdictOf } from './group-verdict.js';
import { unavailableReason } from './unavailable-reason.js';

/** The node derives its own obstacle from that of the protocol. */
const INTERNAL_TO_NODE: GaugeNames<NodeInternalGauges & StatusGauges<'obstacle' | 'obstacleDiagnosis'>> = {
  obstacle: true,
  obstacleDiagnosis: true,
  unformed: true,
  stalled: true,
  isGroupFormed: true,
  registeredNodes: true,
};

export const statusOf = (resolved: ResolvedGroup, groupStatusInputs: GroupStatusInputs): ClosedGroupStatus => {
  const gauges = gaugesOf(resolved, groupStatusInputs);
  const status = reportedGauges(resolved.protocol.status(gauges), INTERNAL_TO_NODE);
  const { obstacle, obstacleDiagnosis = { code: 'UNAVAILABLE' }, verdict } = briefStatusOf(resolved, groupStatusInputs, gauges);
  const lackedBy = obstacle === undefined ? [] : nodesLacking(resolved, groupStatusInputs);
  // A node that is cut off would take the other replicas for silent.
  const clientsRefusedBy = obstacle === undefined ? groupStatusInputs.clientsRefusedBy(resolved.group.name) : [];
  const mismatch = obstacle === undefined ? undefined : groupStatusInputs.peers.all('otherFrameSize')[0]?.[1];
  const { legacyLogWait, peers } = groupStatusInputs;
  const isUnplaced = !resolved.isPlaced && (peers.directory?.groups.length ?? 0) > 0;
  const format = legacyLogWait?.formats[legacyLogWait.groups.indexOf(resolved.group.name)];
  return Object.assign(status, {
    protocol: resolved.protocol.name,
    roles: Object.keys(gauges),
    verdict,
    ...(obstacle !== undefined && ({ obstacle, obstacleDiagnosis } satisfies ProtocolStatus)),
    ...((obstacleDiagnosis.code === 'AWAITING_REMOVED_NODES' ||
      obstacleDiagnosis.code === 'AWAITING_START' ||
      isNew(gauges, groupStatusInputs)) &&
      ({ isNew: true } satisfies ProtocolStatus)),
    ...(isUnplaced && ({ 'synod:unplacedOn': resolved.topology.nodes } satisfies ProtocolStatus)),
    ...(lackedBy.length > 0 && ({ lackedBy } satisfies ProtocolStatus)),
    ...(clientsRefusedBy.length > 0 && ({ clientsRefusedBy } satisfies ProtocolStatus)),
    ...(format !== undefined && ({ format } satisfies ProtocolStatus)),
    ...(mismatch && ({ 'synod:peerFrameBytes': mismatch.ofPeer } satisfies ProtocolStatus)),
  } satisfies ClosedGroupStatus);
};

const nodesLacking = ({ group }: ResolvedGroup, { peers }: GroupStatusInputs): readonly string[] =>
  peers
    .all('missingGroups')
    .flatMap(([node, groups]) => (groups.includes(group.name) ? node : []))
    .sort();

const frameSizeProblem = ({ peers }: GroupStatusInputs): string | undefined => {
  const [peer] = peers.all('otherFrameSize');
  return peer && `node ${peer[0]} ${frameSizeText(peer[1])}`;
};

/**
 * True if the group has never served, because its acceptors have not finished their initial bootstrap. A founding acceptor knows this
 * directly. Other roles know only that they have seen no bootstrapped acceptor, which counts on a client only while it is connected to one.
 */
const isNew = (
  { acceptor, ...others }: ObservedRoles,
  { identity: { self, topology }, traffic: { peers } }: GroupStatusInputs,
): boolean => {
  if (acceptor?.isGroupFormed || (acceptor?.lostData !== undefined && acceptor.unformed === false)) return false;
  // A refusal by an unformed acceptor clears `unformed`, but does not show that the group has served.
  if (acceptor?.unformed !== undefined) return acceptor.unformed === true || acceptor.isGroupFormed === false;
  const isConnected = acceptor !== undefined || topology.playing('acceptor').some((node) => node !== self && peers[node] === 'connected');
  return isConnected && Object.values(others).some(({ unformed }) => unformed === true);
};

export interface PolledStatus extends BriefStatus {
  readonly verdict: Verdict;
  /** True if the other members count on this node to monitor the group's leader, which it cannot do. */
  readonly isUnmonitored: boolean;
}

/** Returns the few fields of a group's status that the node polls continuously, including the verdict. */
export const briefStatusOf = (resolved: ResolvedGroup, inputs: GroupStatusInputs, gauges = gaugesOf(resolved, inputs)): PolledStatus => {
  const { group, protocol } = resolved;
  const { identity, traffic } = inputs;
  const ofRoles: BriefStatus = protocol.brief?.(gauges) ?? protocol.status(gauges);
  const members = ofRoles.members ?? changedMembersOf(group.name, inputs.peers.directory?.groups ?? []);
  const reported = members === ofRoles.members ? ofRoles : { ...ofRoles, members };
  const stall = stallIn(gauges);
  const stranded = inputs.stranded?.get(group.name);
  const refusal = isMemberOrJoining(identity) ? traffic.refusalOrHandshakeFailure : traffic.refusal;
  const brief: BriefStatus = {
    ...reported,
    obstacle:
      stall ??
      inputs.legacyLogWait?.reason ??
      stranded?.reason ??
      unavailableReason(
        identity,
        reported,
        traffic,
        refusal,
        () => nodesLacking(resolved, inputs),
        () => frameSizeProblem(inputs),
      ) ??
      clientObstacle(resolved, reported, inputs),
    ...(stranded &&
      ({
        obstacleDiagnosis: stranded.startsByItself
          ? { code: 'AWAITING_START', removed: stranded.removed }
          : { code: 'AWAITING_REMOVED_NODES', nodes: stranded.removed, isUnformed: stranded.isUnformed },
      } satisfies ProtocolStatus)),
    ...(inputs.legacyLogWait && ({ obstacleDiagnosis: { code: 'UNAVAILABLE' } } satisfies ProtocolStatus)),
    ...(stall !== undefined && ({ obstacleDiagnosis: { code: 'THREAD_BLOCKED' } } satisfies ProtocolStatus)),
  };
  const isUnmonitored = reliesOnPeers(resolved, brief, inputs) && hasRole(resolved, identity.self, 'leader', inputs);
  // The metrics report members only together with their version, which the roles supply.
  return { ...brief, members: ofRoles.members, verdict: verdictOf(resolved, Object.keys(gauges), brief, inputs), isUnmonitored };
};

export const gaugesOf = (
  resolved: ResolvedGroup,
  { identity, addresses, system }: Pick<GroupStatusInputs, 'identity' | 'addresses' | 'system'>,
): ObservedRoles => {
  const gauges: Record<string, ObservedGauges> = {};
  for (const { name } of rolesOn(identity, resolved))
    gauges[name] = system?.gauges(addresses.of(identity.self, resolved.group.name, name)) ?? {};
  return gauges;
};

/**
 * Returns the description of a blocked worker thread, if one runs any of the group's roles. The other status values of these roles are then
 * stale.
 */
const stallIn = (gauges: ObservedRoles): string | undefined => Object.values(gauges).find(({ stalled }) => stalled !== undefined)?.stalled;
