import { lastDirectoryRecord } from '../../cluster/directory/directory-record.js';
import { storedBootstrapSet } from '../../cluster/identity/stored-identity.js';
import { DIRECTORY, NODES } from '../../cluster/messages/directory.js';
import { hasRole } from '../../consensus/membership/configuration-helpers.js';
import type { BackupMember } from '../../encoding/backup-writer.js';
import { ConfigurationError } from '../../errors.js';
import type { PersistedData } from '../../storage/offline-reader-interface.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import type { RecoveredGroup } from './group-recovery.js';

/** A node that the restored cluster needs. */
interface RequiredNode extends BackupMember {
  /** True if only the `initialMembers` of a group need it. */
  readonly isOnlyPlaced?: true;
}

/** Compares the nodes of a restored cluster with the founders and the latest members of the cluster whose data it gets. */
export class MemberHistory {
  #founders: readonly string[] | undefined;
  readonly #addresses = new Map<string, string>();

  constructor(private readonly cluster: Topology) {}

  add(copy: PersistedData): void {
    this.#founders ??= storedBootstrapSet(copy)?.keys().toArray();
    for (const { node, at } of copy.members ?? lastDirectoryRecord(copy.roles.get(`${NODES}/${DIRECTORY}`))?.places ?? [])
      if (at) this.#addresses.set(node, at);
  }

  /**
   * Returns the nodes to list if the new cluster still has the voters that founded the old one, although these have changed since. Any other
   * list is the operator's choice, such as a single node for a trial.
   */
  correctedMembers(groups: readonly RecoveredGroup[]): readonly RequiredNode[] | undefined {
    const { cluster } = this;
    const voters = cluster.playing('acceptor');
    if (this.#founders === undefined || !isSameSet(this.#founders, voters)) return undefined;
    const members = new Map<string, RequiredNode>();
    for (const { node, roles, at } of groups.flatMap(({ initialMembers, salvaged }) => (initialMembers ? [] : (salvaged.members ?? []))))
      if (!members.has(node) || hasRole({ roles }, 'acceptor'))
        members.set(node, { node, roles, at: this.#addresses.get(node) ?? (at || undefined) });
    if (members.size === 0) return undefined;
    // A placed group restarts on its initial members, even if they have been removed.
    for (const node of groups.flatMap(({ initialMembers = [] }) => initialMembers))
      members.getOrInsert(node, {
        node,
        roles: cluster.nodes.includes(node) ? cluster.roles(node) : [ALL_ROLES],
        at: this.#addresses.get(node),
        isOnlyPlaced: true,
      });
    const corrected = [...members.values()];
    return isSameSet(votersAmong(corrected), voters) ? undefined : corrected;
  }
}

/**
 * Throws `ConfigurationError` (`NOT_CONFIRMED`), given the result of `correctedMembers`. If the added members rejoin by themselves, it throws
 * only if a founder no longer votes, since the first start would wait for it.
 */
export const refuseFounders = (self: string, cluster: Topology, members: readonly RequiredNode[], membersRejoin: boolean): void => {
  const [founders, current] = [cluster.playing('acceptor'), votersAmong(members)];
  const removed = founders.filter((node) => !current.includes(node));
  if (membersRejoin && removed.length === 0) return;
  const listed = members.toSorted((a, b) => Number(b.node === self) - Number(a.node === self));
  // A transport with a broker has a node's name as its address, and ZeroMQ appends the endpoint for clients.
  const peers = listed.map(({ node, at = 'HOST:PORT' }) => (at === node ? node : `${node}=${at.replace(/^tcp:\/\/| .*/g, '')}`));
  const roles = listed.flatMap(({ node, roles }) => (roles.includes(ALL_ROLES) ? [] : `${node}=${roles.join('+')}`));
  const hasRoles = roles.length > 0 || cluster.nodes.some((node) => !cluster.roles(node).includes(ALL_ROLES));
  const placed = listed.flatMap(({ node, isOnlyPlaced }) => (isOnlyPlaced ? node : []));
  const placedNote =
    placed.length > 0 ? ` Groups restart on their initial members, so ${placed.join(', ')} must run too, on any machine.` : '';
  throw new ConfigurationError(
    'NOT_CONFIRMED',
    `the cluster's voters have changed, but the restored one would have its founders ${founders.join(', ')}${removed.length > 0 ? `, and its first start would wait for ${removed.join(', ')}` : ''}. List its members on all nodes, in "cluster" or as SYNOD_PEERS=${peers.join()}${hasRoles ? ` and SYNOD_ROLES=${roles.join()}` : ''} with their new addresses, if any, and restore on the first voter.${placedNote} To restore on the founders on purpose, set SYNOD_RESTORE_ON_FOUNDERS=true, or "confirmFounders". Nothing was written`,
  );
};

const votersAmong = (members: readonly BackupMember[]): readonly string[] =>
  members.filter((member) => hasRole(member, 'acceptor')).map(({ node }) => node);

const isSameSet = (a: readonly string[], b: readonly string[]): boolean => new Set(a).symmetricDifference(new Set(b)).size === 0;
