import type { BackupMember } from '../../encoding/backup-writer.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { Catalog } from '../messages/catalog.js';
import type { GossipState } from '../messages/directory.js';

/** The members and the live groups of a cluster. */
export interface ClusterDescription {
  readonly members: readonly BackupMember[];
  /** The members of each group that some node's program has, by the group's name. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
}

/** Merges the catalogs of several nodes. The groups of a node that is down are known from the catalogs of the others. */
export const describeCluster = (catalogs: readonly Catalog[], initial: Topology, gossip: GossipState): ClusterDescription => {
  const groups = new Map<string, readonly string[]>();
  const running = catalogs.flatMap((catalog) => catalog.groups);
  running.sort((a, b) => (b.configuration?.version ?? 0) - (a.configuration?.version ?? 0));
  for (const { name, members } of [...running, ...catalogs.flatMap(({ elsewhere }) => elsewhere)]) groups.getOrInsert(name, members);
  const configured = gossip.groups.flatMap(({ membership }) => membership.newest.members);
  const members = [...new Set([...groups.values()].flat())].map((node) => ({
    node,
    roles: configured.find((member) => member.node === node)?.roles ?? (initial.nodes.includes(node) ? initial.roles(node) : [ALL_ROLES]),
    at: gossip.places.find((place) => place.node === node)?.at,
  }));
  return { members, groups };
};
