import type { Actor } from '../../actor/actor.js';
import type { AddressBook } from '../../actor/address.js';
import { ActorSystem, recoveredOf } from '../../actor/system.js';
import type { Tracer } from '../../actor/tracer.js';
import type { Recovered } from '../../storage/storage.js';
import { NO_HANDSHAKE } from '../../transport/cluster-id-handshake.js';
import type { FrameCodec } from '../../transport/frame.js';
import { PARTITIONED } from '../../wiring/partitioned.js';
import type { Scope } from '../../wiring/scope.js';
import { LOGGER, type NodeIdentity, RANDOM, SCHEDULER, STORAGE, TRANSPORT, WALL_CLOCK } from '../../wiring/tokens.js';
import { DirectoryBinding } from '../directory/directory-binding.js';
import type { InitialTopology } from '../directory/initial-topology.js';
import { NODES, NODES_WIRE } from '../directory/messages.js';
import { MISSING_GROUPS } from '../directory/missing-groups-messages.js';
import { addMissingGroupsProbe } from '../directory/missing-groups-probe.js';
import { addNodeMetadata } from '../directory/node-metadata.js';
import { NODE_METADATA } from '../directory/node-metadata-messages.js';
import { HEARTBEAT_WIRE } from '../failure-detector/messages.js';
import { NodeLiveness } from '../failure-detector/node-liveness.js';
import { addClusterIdAnnouncer } from '../identity/cluster-id-announcer.js';
import { ClusterIdentity } from '../identity/cluster-identity.js';
import { KnownVoters } from '../identity/known-voters.js';
import { ANNOUNCER } from '../identity/messages.js';
import { ResendBuffer, ResendingOutbox } from '../identity/resending-outbox.js';
import { storedBootstrapSet } from '../identity/stored-identity.js';
import { timedJournal } from '../monitoring/durations.js';
import type { MetricsRegistry } from '../monitoring/metrics-registry.js';
import { codecOf, type FrameRouter } from '../network/frame-router.js';
import type { OutboundFrame } from '../threads/group-thread.js';
import type { GroupThreads } from '../threads/group-threads.js';
import { SharedJournal } from '../threads/shared-journal.js';
import { ACTORS_WIRE } from '../user-actors/messages.js';
import { explainRecoveryError, type Reader } from './changed-protocol.js';
import { claimReplicas } from './final-groups.js';
import { newGroupWarnings } from './new-group-warnings.js';
import { decorated, get, isMemberOrJoining, type ResolvedGroup, rolesOn, type WiredGroup, withoutContainers } from './parts.js';

/** The startup context: the components that a node has before its storage is open. */
export interface StartupContext {
  readonly scope: Scope;
  /** The identity as the program configured it. A joining node's has no initial topology yet. */
  readonly identity: NodeIdentity;
  readonly groups: readonly WiredGroup[];
  readonly addresses: AddressBook;
  readonly traffic: FrameRouter;
  readonly tracer: Tracer;
  readonly counters: MetricsRegistry;
  readonly threads: GroupThreads | undefined;
}

/** A node's actors, and the components that can be built only once the cluster's initial topology is known. */
export interface Assembly {
  readonly identity: NodeIdentity;
  readonly groups: readonly ResolvedGroup[];
  readonly system: ActorSystem;
  readonly codec: FrameCodec;
  /** Connects the directory to the transport. Undefined if the transport can reach only the nodes that it was created with. */
  readonly neighbours: DirectoryBinding | undefined;
  readonly clusterIdentity: ClusterIdentity;
}

/** Creates a node's actor system and its actors. `connect` is called before the first actor starts. */
export const assemble = (
  { scope, groups: wired, addresses, traffic, tracer, counters, threads, ...given }: StartupContext,
  initialTopology: InitialTopology,
  recovered: Recovered,
  failed: (error: Error) => void,
  connect: (assembly: Assembly) => void,
): void => {
  const { identity } = initialTopology;
  const { self } = identity;
  const { container } = scope;
  const groups = withoutContainers(wired);
  const [transport, logger, wallClock] = [get(container, TRANSPORT), get(container, LOGGER), get(container, WALL_CLOCK)];
  const kept = new Set([...recovered.roles.keys()].map((role) => role.slice(0, role.indexOf('/'))));
  for (const each of container.isBound(PARTITIONED) ? container.getAll(PARTITIONED) : []) each.check(kept);
  for (const doubt of newGroupWarnings(groups, kept, initialTopology.before?.groups ?? [])) logger.warn(doubt);
  const pulses = new NodeLiveness(addresses, identity, groups);
  const clusterIdentity = new ClusterIdentity(
    { node: self, generation: recovered.generation, cluster: identity.cluster, named: given.identity.topology.nodes },
    new KnownVoters(
      identity.topology,
      () => neighbours?.heard,
      () => groups.map(({ group }) => system.gauges(addresses.of(self, group.name, 'learner')).format),
    ),
    storedBootstrapSet(recovered),
  );
  threads?.place(identity, wired, addresses, scope);
  claimReplicas(
    scope,
    identity,
    wired.filter((group) => !threads?.runs(group)),
  );
  const codec = codecOf(identity, addresses, groups, [NODES_WIRE, HEARTBEAT_WIRE, ACTORS_WIRE], clusterIdentity, threads?.handOn);
  const outbox = new ResendingOutbox(traffic.outbox(codec), clusterIdentity);
  clusterIdentity.told = () => outbox.sendAgain();
  const scheduler = get(container, SCHEDULER);
  const storage = get(container, STORAGE);
  const journal = timedJournal(
    storage,
    () => scheduler.now(),
    (ms) => counters.duration('sync', ms),
  );
  const shared = new SharedJournal(journal, recovered.position);
  /** The group whose data is being recovered, for error messages. */
  let reader: Reader | undefined;
  const system = new ActorSystem(
    {
      node: self,
      generation: recovered.generation,
      addresses,
      scheduler,
      journal: threads === undefined ? journal : shared.own(),
      meterOf: (group) => counters.of(group),
      turned: (ms) => counters.duration('turn', ms),
      position: recovered.position,
      outbox: threads?.withHeartbeatGate(outbox) ?? outbox,
      random: get(container, RANDOM),
      logger,
      wallClock: () => wallClock.now(),
      tracer,
      pulseOf: (node) => pulses.of(node),
      watchNodes: () => pulses.watch(),
      lostAt: (node) => traffic.lostAt(node),
      lag: () => pulses.lag,
      broadcasts: transport.broadcast !== undefined,
      elsewhere: threads,
    },
    (error) => failed(reader === undefined ? error : explainRecoveryError(error, reader)),
  );
  if (wired.some(({ protocol }) => rolesOn(identity, protocol).some(({ hearsBroadcasts }) => hearsBroadcasts)))
    transport.hearBroadcasts?.();
  const entries = new Map(groups.map(({ group, protocol }) => [group.name, protocol.entry]));
  const neighbours =
    transport.reach === undefined
      ? undefined
      : new DirectoryBinding(system, transport, addresses, self, entries, logger, (node) => traffic.forget(node));
  connect({ identity, groups, system, codec, neighbours, clusterIdentity });
  const about = {
    topology: identity.topology,
    given: [...given.identity.topology.nodes, ...(initialTopology.toldBy === undefined ? [] : [initialTopology.toldBy])],
    groups: new Map(groups.map(({ group, topology }) => [group.name, topology.nodes])),
    takesPart: isMemberOrJoining(identity),
    joined: given.identity.join !== undefined,
  };
  neighbours?.begin(about, initialTopology, recovered);
  // The introducer queries the members, so it must be added after they are known.
  addClusterIdAnnouncer(system, addresses.of(self, NODES, ANNOUNCER), clusterIdentity);
  addNodeMetadata(system, addresses.of(self, NODES, NODE_METADATA), identity.remark ?? '');
  addMissingGroupsProbe(system, addresses.of(self, NODES, MISSING_GROUPS), [...about.groups.keys()]);
  pulses.begin(system);
  traffic.tellLost((node) => pulses.lost(node));
  if (threads !== undefined) {
    const inner = codecOf(identity, addresses, groups, [NODES_WIRE, HEARTBEAT_WIRE], NO_HANDSHAKE);
    const first = new ResendBuffer<OutboundFrame>(clusterIdentity);
    const node = {
      self,
      system,
      addresses,
      codec,
      inner,
      transport,
      journal: shared,
      counters,
      pulses,
      traffic,
      first,
      tracer,
      logger,
      wallClock,
    };
    clusterIdentity.told = () => {
      outbox.sendAgain();
      threads.sendAgain(node);
    };
    threads.begin(node, identity, recovered, storage.stateDirectory);
  }
  for (const { group, protocol, container: inner, actors } of wired)
    for (const role of rolesOn(identity, protocol)) {
      if (threads?.has(addresses.of(self, group.name, role.name))) continue;
      // The cast is safe: an actor receives only the messages that its role declares.
      const actor = decorated((actors?.get(role.name) ?? get(inner, role.actor)) as Actor, inner, role.name);
      reader = { node: self, group: group.name, protocol: protocol.name };
      system.add(addresses.of(self, group.name, role.name), actor, recoveredOf(recovered.roles, `${group.name}/${role.name}`));
    }
  reader = undefined;
};
