import { map, type Observable, of } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { SynodError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { isSameTopology, type Topology, topologyOf } from '../../wiring/topology.js';
import { nameOf } from '../startup/parts.js';
import { type DirectoryRecord, lastDirectoryRecord } from './directory-record.js';
import type { JoinReply } from './joining.js';
import { DIRECTORY, type GossipState, NODES } from './messages.js';

/** A node's identity and the cluster's initial topology, as determined once the storage is open. */
export interface InitialTopology {
  readonly identity: NodeIdentity;
  /** The directory state to start from: recovered from storage, or received when joining. */
  readonly before?: GossipState & Partial<DirectoryRecord>;
  /** The node that answered the join request, at an address that the program supplied. */
  readonly toldBy?: string;
}

/**
 * Determines the cluster's initial topology. It is taken from the node's stored data if present, otherwise from the program's options, and
 * otherwise from a running cluster through `ask`.
 */
export const resolveInitialTopology = (
  identity: NodeIdentity,
  recovered: Pick<Recovered, 'roles'>,
  ask: () => Observable<JoinReply>,
  logger: Logger,
): Observable<InitialTopology> => {
  const before = lastDirectoryRecord(recovered.roles.get(`${NODES}/${DIRECTORY}`));
  if (before?.founders !== undefined) {
    const topology = topologyOf(before.founders);
    const given = identity.topology;
    // A program may also list the current members instead of the initial ones.
    const members = before.groups.map(({ membership }) => membership.newest.members.map(({ node }) => node));
    const isKnown = isSameTopology(given, topology) || members.some((names) => isSameNames(names, given.nodes));
    if (given.nodes.length > 0 && !isKnown) logger.warn(otherTopology(identity.self, topology, given));
    const changed = before.groups.map(({ group }) => group);
    return of({ identity: { ...among(identity, topology, before), changed }, before });
  }
  if (identity.join === undefined) return of({ identity, ...(before && { before }) });
  return ask().pipe(
    map(({ founders, places, groups, by }) => {
      const before = { places, groups };
      if (!identity.joins) refuseNamesake(identity, [...founders, ...groups.flatMap(({ membership }) => membership.newest.members)]);
      return { identity: among(identity, topologyOf(founders), before), before, toldBy: by };
    }),
  );
};

/** Returns `identity` with the initial topology from the stored data, if there is one. It is stored once the membership has changed. */
export const withStoredTopology = (identity: NodeIdentity, { roles }: Pick<Recovered, 'roles'>): NodeIdentity => {
  const before = lastDirectoryRecord(roles.get(`${NODES}/${DIRECTORY}`));
  return before?.founders === undefined ? identity : among(identity, topologyOf(before.founders), before);
};

/**
 * Returns `identity` with the given initial topology. After a membership change the cluster is established, so a node that lost its data
 * must join it instead of bootstrapping it again, even if it was an initial member.
 */
const among = (identity: NodeIdentity, topology: Topology, { groups }: GossipState): NodeIdentity => {
  if (identity.join !== undefined && !identity.joins) return { ...identity, topology };
  const joins = groups.length > 0 || !topology.nodes.includes(identity.self);
  const quorumsAtFirst = new Map(groups.flatMap(({ group, membership: { newest } }) => (newest.began ? [[group, newest.began]] : [])));
  return { ...identity, topology, joins, quorumsAtFirst };
};

/** Throws if a client has the name of a cluster node, even a removed one, since it must not be mistaken for that node. */
const refuseNamesake = (identity: NodeIdentity, nodes: readonly { readonly node: string }[]): void => {
  const self = nameOf(identity);
  if (nodes.some(({ node }) => node === self))
    throw new SynodError(
      'CANNOT_JOIN',
      `node ${self} was given no storage, so it is a client, but the cluster has a node of that name. Rename the client or, if it is that node, give it its storage`,
    );
};

const isSameNames = (a: readonly string[], b: readonly string[]): boolean => a.length === b.length && a.every((node) => b.includes(node));

const otherTopology = (self: string, kept: Topology, given: Topology): string =>
  `node ${self} uses the initial members stored in its data, ${kept.nodes.join(', ')}, and ignores "cluster", which lists ${given.nodes.join(', ')}. To add or remove nodes, call node.members.change or run "synod members". In the program, "join" can replace "cluster"`;
