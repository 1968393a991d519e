import type { RoleGauges } from '../../actor/actor.js';
import { hasRole } from '../../consensus/membership/configuration-helpers.js';
import type { FullPeers } from '../../memory/full-peers.js';
import type { Member } from '../../replication/log/membership.js';
import type { RemoteReplicas } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';

type MemberRoles = Pick<Member, 'node' | 'roles'>;

const NONE: readonly string[] = [];

/** Relates the memory reports of a node's peers to the current members of one group. */
export class GroupReplicas implements RemoteReplicas {
  /** `entryGauges` returns the gauges of the group's entry role, which has `memberRoles` if the membership can change. */
  constructor(
    private readonly self: string,
    private readonly group: ResolvedGroup,
    private readonly fullPeers: FullPeers,
    private readonly entryGauges: () => Readonly<RoleGauges>,
  ) {}

  areAllRemote(): boolean {
    return !this.#replicas().some(({ node }) => node === this.self);
  }

  fullNodes(): readonly string[] {
    if (this.fullPeers.isEmpty || !this.areAllRemote()) return NONE;
    const replicas = this.#replicas();
    const voting = replicas.filter((member) => hasRole(member, 'acceptor'));
    // If the acceptors run on nodes of their own, the group depends on its other replicas.
    return (voting.length > 0 ? voting : replicas).map(({ node }) => node).filter((node) => this.fullPeers.has(node));
  }

  #replicas(): readonly MemberRoles[] {
    const { topology, protocol } = this.group;
    const members =
      (this.entryGauges().memberRoles as readonly MemberRoles[] | undefined) ??
      topology.nodes.map((node) => ({ node, roles: topology.roles(node) }));
    const replicaRole = protocol.roles.find(({ savesState }) => savesState);
    return replicaRole === undefined ? members : members.filter((member) => hasRole(member, replicaRole.name));
  }
}
