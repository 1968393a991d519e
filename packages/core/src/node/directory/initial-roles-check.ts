import type { Logger } from '../../actor/logger.js';
import { oneLine } from '../../text/sanitize-line.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import { type Founder, foundersOf } from './messages.js';

const formatRoles = (roles: readonly string[]): string => (roles.includes(ALL_ROLES) ? 'all roles' : [...roles].sort().join('+'));

/**
 * Logs an error if another member was started with other initial roles. A group's fingerprint covers only the voters, so such nodes may
 * work together, but wait for replicas or leaders that do not exist.
 */
export class InitialRolesCheck {
  /** The topology to gossip. Undefined if every node has all roles: a peer with other roles then sends its own. */
  readonly founders: readonly Founder[] | undefined;
  readonly #reportedPeers = new Set<string>();

  constructor(
    private readonly topology: Topology,
    private readonly logger: Logger,
  ) {
    const founders = foundersOf(topology);
    this.founders = founders.every(({ roles }) => roles.includes(ALL_ROLES)) ? undefined : founders;
  }

  compare(peer: string, founders: readonly Founder[] = []): void {
    const ownRolesOf = (node: string): string => formatRoles(this.topology.roles(node));
    const other = founders.find(({ node, roles }) => this.topology.nodes.includes(node) && formatRoles(roles) !== ownRolesOf(node));
    if (other === undefined || this.#reportedPeers.has(peer)) return;
    this.#reportedPeers.add(peer);
    this.logger.error(
      `the initial roles differ between nodes: ${other.node} has ${ownRolesOf(other.node)} here, but ${oneLine(formatRoles(other.roles))} on node ${peer}. Start every node with the same SYNOD_ROLES or "cluster", and change roles with "synod members"`,
    );
  }
}
