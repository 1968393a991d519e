import type { AddressBook } from '../actor/address.js';
import type { ActorSystem } from '../actor/system.js';
import type { BriefStatus, Gauges, GroupStatus } from '../wiring/protocol.js';
import type { NodeIdentity } from '../wiring/tokens.js';
import type { HeardLacking } from './lacking/lacking.js';
import { obstacleOf } from './obstacle.js';
import { type ResolvedGroup, rolesOn } from './parts.js';
import type { Traffic } from './traffic.js';

/** The node state from which a group's status is built. */
export interface Known {
  readonly identity: NodeIdentity;
  readonly addresses: AddressBook;
  readonly system: ActorSystem | undefined;
  readonly traffic: Traffic;
  readonly lackedBy: HeardLacking | undefined;
}

/** Returns a group's status, built from the gauges of its roles on this node. */
export const statusOf = (resolved: ResolvedGroup, known: Known): GroupStatus => {
  const gauges = gaugesOf(resolved, known);
  const { obstacle: _, unformed: __, stalled: ___, ...status } = resolved.protocol.status(gauges);
  const obstacle = obstacleIn(resolved, gauges, known);
  const lackedBy = known.lackedBy?.get(resolved.group.name);
  return {
    ...status,
    protocol: resolved.protocol.name,
    roles: Object.keys(gauges),
    ...(obstacle !== undefined && { obstacle }),
    ...(isNew(gauges, known) && { isNew: true }),
    ...(obstacle !== undefined && lackedBy !== undefined && { lackedBy }),
  };
};

/**
 * True if the group has not been formed yet. A local acceptor knows this directly. Other roles know only that they have seen no formed
 * acceptor, which counts only while they are connected to one.
 */
const isNew = ({ acceptor, ...others }: Gauges, { identity: { self, topology }, traffic: { peers } }: Known): boolean => {
  if (acceptor !== undefined) return acceptor.unformed === true;
  const isConnected = topology.playing('acceptor').some((node) => node !== self && peers[node] === 'connected');
  return isConnected && Object.values(others).some(({ unformed }) => unformed === true);
};

/** Returns a brief status of a group, with only a few fields. */
export const briefStatusOf = (resolved: ResolvedGroup, known: Known): BriefStatus => {
  const { protocol } = resolved;
  const gauges = gaugesOf(resolved, known);
  return { ...(protocol.brief ?? protocol.status)(gauges), obstacle: obstacleIn(resolved, gauges, known) };
};

const gaugesOf = ({ group, protocol }: ResolvedGroup, { identity, addresses, system }: Known): Gauges => {
  const gauges: Record<string, Gauges[string]> = {};
  for (const { name } of rolesOn(identity, protocol)) gauges[name] = system?.gauges(addresses.of(identity.self, group.name, name)) ?? {};
  return gauges;
};

/** Returns the `stalled` gauge, if any role has it. It is set for the roles of a blocked worker thread, whose other gauges are stale. */
const stallIn = (gauges: Gauges): string | undefined =>
  Object.values(gauges).find(({ stalled }) => stalled !== undefined)?.stalled as string | undefined;

const obstacleIn = ({ group, protocol }: ResolvedGroup, gauges: Gauges, { identity, traffic, lackedBy }: Known): string | undefined =>
  stallIn(gauges) ?? obstacleOf(identity, (protocol.brief ?? protocol.status)(gauges), traffic, traffic.unheard, lackedBy?.get(group.name));
