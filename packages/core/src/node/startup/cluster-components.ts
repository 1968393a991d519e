import type { Actor } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Message } from '../../actor/envelope.js';
import { react } from '../../actor/react.js';
import type { RoleFactory } from '../../actor/role.js';
import { MemoryReporter } from '../../cluster/carriers/memory-reporter.js';
import { MissingGroupsProbe } from '../../cluster/carriers/missing-groups-probe.js';
import { NodeMetadataExchange } from '../../cluster/carriers/node-metadata-exchange.js';
import { nodesToPoll, type ProbeMessage, ServiceProbe } from '../../cluster/carriers/service-probe.js';
import type { DirectoryContext } from '../../cluster/directory/directory.js';
import { DirectoryTransportBridge } from '../../cluster/directory/directory-transport-bridge.js';
import type { InitialTopology } from '../../cluster/directory/initial-topology.js';
import { ClusterIdentity } from '../../cluster/identity/cluster-identity.js';
import { knownVoters } from '../../cluster/identity/known-voters.js';
import { restoredGenerations, storedBootstrapSet } from '../../cluster/identity/stored-identity.js';
import { NODES, NODES_WIRE } from '../../cluster/messages/directory.js';
import { HEARTBEAT_WIRE } from '../../cluster/messages/heartbeat.js';
import { MISSING_GROUPS, type MissingGroupsMessage } from '../../cluster/messages/missing-groups.js';
import { type MetadataMessage, NODE_METADATA, type ReportMemory } from '../../cluster/messages/node-metadata.js';
import { codecOf } from '../../cluster/network/frame-router.js';
import type { ReadReplicas } from '../../cluster/peers/read-replicas.js';
import { hash32 } from '../../encoding/hash32.js';
import type { Recovered } from '../../storage/storage.js';
import type { FrameCodec } from '../../transport/frame-codec.js';
import { fingerprintOf, isMemberOrJoining } from '../../wiring/resolved-group.js';
import { ACTORS_WIRE } from '../user-actors/messages.js';
import type { StartupContext } from './startup-context.js';

export const createClusterIdentity = (
  { components: { peers }, configuredIdentity, identity }: StartupContext,
  { isFounding }: InitialTopology,
  recovered: Recovered,
): ClusterIdentity =>
  new ClusterIdentity(
    {
      node: identity.self,
      generation: recovered.generation,
      cluster: identity.cluster,
      named: configuredIdentity.topology.nodes,
      restored: restoredGenerations(recovered),
      isClient: !isMemberOrJoining(identity),
      isFounding,
      hasLostData: identity.lostGroups !== undefined,
      hasJoined: identity.joins === true || identity.lostGroups !== undefined,
    },
    knownVoters(identity.topology, () => peers.directory),
    storedBootstrapSet(recovered),
    peers,
  );

/** A member's codec also observes the incoming frames, to report full memory to their senders. */
export const createCodec = (
  { components: { addresses, memoryReports, peers, scheduler }, identity, groups, threads }: StartupContext,
  clusterIdentity: ClusterIdentity,
  system: () => ActorSystem,
): FrameCodec => {
  const metadata = addresses.of(identity.self, NODES, NODE_METADATA);
  const memoryReporter = new MemoryReporter(memoryReports, peers, scheduler, (nodes) => {
    const message: ReportMemory = { kind: 'reportMemory', nodes };
    system().deliverLocal({ from: metadata, to: metadata, message });
  });
  const handshake = isMemberOrJoining(identity) ? memoryReporter.observing(clusterIdentity) : clusterIdentity;
  return codecOf(identity, addresses, groups, [NODES_WIRE, HEARTBEAT_WIRE, ACTORS_WIRE], handshake, threads?.forward);
};

export const createDirectoryBinding = (
  { components: { transport, addresses, logger, peers, traffic }, identity, groups }: StartupContext,
  system: ActorSystem,
): DirectoryTransportBridge | undefined => {
  if (transport.reach === undefined) return undefined;
  const entries = new Map(groups.map(({ group, protocol }) => [group.name, protocol.entry]));
  return new DirectoryTransportBridge(system, transport, addresses, identity.self, entries, logger, peers, (node) => traffic.forget(node));
};

export const directoryContextOf = (
  { configuredIdentity, identity, groups }: StartupContext,
  { joinedThrough, isFetched = false }: InitialTopology,
  clusterIdentity: ClusterIdentity,
  readReplicas: ReadReplicas,
): DirectoryContext => ({
  topology: identity.topology,
  given: configuredIdentity.topology.nodes,
  joinedThrough,
  groups: new Map(groups.map(({ group, topology }) => [group.name, topology.nodes])),
  readReplicas,
  participates: isMemberOrJoining(identity),
  joined: isFetched || configuredIdentity.join !== undefined,
  dataReport: (requester, isAdvertised) => clusterIdentity.dataReportFor(requester, isAdvertised),
});

/** Adds the actors that exchange facts about nodes, and fill the `PeerTable`. */
export const addCarriers = (
  { components: { transport, addresses, memoryReports, peers }, identity, groups }: StartupContext,
  system: ActorSystem,
): void => {
  const add = <In extends Message>(role: string, create: RoleFactory<In>): void =>
    system.add(addresses.of(identity.self, NODES, role), react(create) as Actor);
  const { remark = '' } = identity;
  add<MetadataMessage>(NODE_METADATA, (context, effects) => new NodeMetadataExchange(context, effects, remark, memoryReports, peers));
  // An emptied member sends frames without a cluster id while it looks for its cluster.
  const isRunning = (node: string): boolean => peers.get(node).hasSentClusterId || peers.get(node).service !== undefined;
  // A response to a shared name would reach every client of that name, whatever its settings, and the traffic would grow quadratically.
  const mayPoll = (node: string): boolean => isRunning(node) && (transport.clientInstance?.usesOwnName(node) ?? true);
  const polled = () => nodesToPoll(peers.directory, identity.topology).filter(mayPoll);
  const hashed = groups.map((each) => ({ ...each, name: each.group.name, fingerprint: hash32(fingerprintOf(each)) }));
  const byName = new Map(hashed.map((each) => [each.name, each]));
  const frameBytes = transport.capabilities.frameBytesBeforeSwap ?? transport.capabilities.maxFrameBytes;
  // Like peer discovery, the polls are left out on a fixed network of known nodes, such as the simulator's.
  if (!isMemberOrJoining(identity) && (transport.reach !== undefined || identity.called !== undefined))
    add<ProbeMessage>(MISSING_GROUPS, (context, effects) => new ServiceProbe(context, effects, hashed, frameBytes, polled, peers));
  else add<MissingGroupsMessage>(MISSING_GROUPS, (context, effects) => new MissingGroupsProbe(context, effects, byName, frameBytes, peers));
};
