import type { Quorums } from '../consensus/quorum.js';
import { QUORUMS } from '../consensus/quorums/quorum-module.js';
import type { Group } from '../wiring/group.js';
import { PROTOCOL, type Protocol } from '../wiring/protocol.js';
import type { Topology } from '../wiring/topology.js';
import { withActivation } from './simulated-node-modules.js';

/**
 * Derives from the placement of a group's roles which nodes accept requests, and which disk losses the group survives. It learns the
 * protocol and the quorums from the group, so only after the first node has been created.
 */
export class RoleLayout {
  #protocol: Pick<Protocol, 'entry' | 'roles'> | undefined;
  #quorums: Quorums | undefined;

  /** `newcomers` are nodes outside the topology that may become members, and so run every role. */
  constructor(
    private readonly topology: Topology,
    private readonly newcomers: readonly string[],
  ) {}

  /** Wraps a group so that it reports its protocol and quorums to this object. */
  observeGroup<Client>(group: Group<Client>): Group<Client> {
    return withActivation(group, PROTOCOL, (protocol, context) => {
      this.#protocol ??= protocol;
      this.#quorums ??= context.get(QUORUMS, { optional: true });
      return protocol;
    });
  }

  /** Returns true if the node runs the role that accepts client requests. Any other node refuses them with `NO_ENTRY_ROLE`. */
  acceptsRequests(node: string): boolean {
    if (this.#protocol === undefined || this.newcomers.includes(node)) return true;
    const { entry, roles } = this.#protocol;
    if (this.topology.nodes.includes(node)) return this.topology.plays(node, entry);
    return roles.some(({ name, onClients }) => name === entry && onClients);
  }

  /** Returns true if the acceptors among `nodes` are a quorum of both phases. */
  isQuorum(nodes: ReadonlySet<string>): boolean {
    const listed = this.topology.playing('acceptor');
    const acceptors = listed.length > 0 ? listed : this.topology.nodes;
    const present = new Set(acceptors.filter((node) => nodes.has(node)));
    const system = this.#quorums?.(acceptors);
    return system === undefined ? present.size > acceptors.length / 2 : system.isPhase1(present) && system.isPhase2(present);
  }

  /**
   * Returns true if the group can continue after these nodes lose their disks. Each role must keep a node. The remaining acceptors must be
   * a quorum of both phases, and a majority, which an acceptor needs to restart.
   */
  survivesLossOf(lost: ReadonlySet<string>): boolean {
    const isWipedOut = (nodes: readonly string[]): boolean => nodes.length > 0 && nodes.every((node) => lost.has(node));
    if (this.#protocol?.roles.some(({ name }) => isWipedOut(this.topology.playing(name)))) return false;
    const acceptors = this.topology.playing('acceptor');
    const remaining = new Set(acceptors.filter((node) => !lost.has(node)));
    return remaining.size > acceptors.length / 2 && this.isQuorum(remaining);
  }
}
