import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import { activeMembersOf, foundersOf, type GroupMembers } from '../messages/directory.js';
import type { PeerTable } from './peer-table.js';

const NO_CHANGES: readonly GroupMembers[] = [];

/**
 * Finds the members that neither vote nor lead in any group of this node. No election depends on a link between two of them, so they
 * use such links rarely. Otherwise, their periodic messages would grow with the square of their number.
 */
export class ReadReplicas {
  #changes: readonly GroupMembers[] | undefined;
  #siblings: ReadonlySet<string> = new Set();

  constructor(
    private readonly self: string,
    private readonly groups: readonly ResolvedGroup[],
    private readonly peers: PeerTable,
  ) {}

  /**
   * Returns the factor by which the interval of a periodic message to `node` grows. It is 1 unless both nodes are read replicas. A read
   * replica thus sends all the others together as much as it sends one voter.
   */
  intervalFactorFor(node: string): number {
    const changes = this.peers.directory?.groups ?? NO_CHANGES;
    if (changes !== this.#changes) this.#update(changes);
    return this.#siblings.has(node) ? this.#siblings.size : 1;
  }

  #update(changes: readonly GroupMembers[]): void {
    const memberships = new Map(changes.map(({ group, membership }) => [group, membership]));
    const [members, deciders] = [new Set<string>(), new Set<string>()];
    for (const { group, protocol, topology } of this.groups) {
      const deciding = [ALL_ROLES, 'acceptor', ...protocol.roles.flatMap(({ name, hearsOfNodes }) => (hearsOfNodes ? name : []))];
      const membership = memberships.get(group.name);
      for (const { node, roles } of membership === undefined ? foundersOf(topology) : activeMembersOf(membership)) {
        members.add(node);
        if (roles.some((role) => deciding.includes(role))) deciders.add(node);
      }
    }
    const replicas = new Set([...members].filter((node) => !deciders.has(node)));
    this.#siblings = replicas.delete(this.self) ? replicas : new Set();
    this.#changes = changes;
  }
}
