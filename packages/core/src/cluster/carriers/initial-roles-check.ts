import type { Logger } from '../../actor/logger.js';
import { oneLine } from '../../text/sanitize-line.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import { foundersOf, type PeerAddress } from '../messages/directory.js';
import type { PeerTable } from '../peers/peer-table.js';

/** Gossip carries a node's roles as the address of a pseudo node with this prefix. */
const ROLES_PREFIX = '@roles:';

const formatRoles = (roles: readonly string[]): string => (roles.includes(ALL_ROLES) ? 'all roles' : [...roles].sort().join('+'));

/**
 * Logs an error if another member was started with other initial roles. A group's fingerprint covers only the voters, so such nodes may
 * work together, but wait for replicas or leaders that do not exist.
 */
export class InitialRolesCheck {
  /** The topology to gossip. Empty if every node has all roles: a peer with other roles then sends its own. */
  readonly advertisement: readonly PeerAddress[];

  constructor(
    private readonly topology: Topology,
    private readonly logger: Logger,
    private readonly peers: PeerTable,
  ) {
    const founders = foundersOf(topology);
    this.advertisement = founders.every(({ roles }) => roles.includes(ALL_ROLES))
      ? []
      : founders.map(({ node, roles }) => ({ node: ROLES_PREFIX + node, at: formatRoles(roles), moves: 0 }));
  }

  compare(peer: string, addresses: readonly PeerAddress[]): void {
    const ownRolesOf = (node: string): string => formatRoles(this.topology.roles(node));
    const other = addresses
      .flatMap(({ node, at }) => (node.startsWith(ROLES_PREFIX) ? { node: node.slice(ROLES_PREFIX.length), roles: at } : []))
      .find(({ node, roles }) => this.topology.nodes.includes(node) && roles !== ownRolesOf(node));
    if (other === undefined || this.peers.get(peer).hasOtherInitialRoles) return;
    this.peers.edit(peer).hasOtherInitialRoles = true;
    this.logger.error(
      `the initial roles differ between nodes: ${other.node} has ${ownRolesOf(other.node)} here, but ${oneLine(other.roles)} on node ${peer}. Start every node with the same SYNOD_ROLES or "cluster", and change roles with "synod members"`,
    );
  }
}
