import { hasRole } from '../../consensus/membership/configuration-helpers.js';
import type { Member } from '../../replication/log/membership.js';
import type { ObservedGauges } from '../../status/log-gauges.js';
import type { RemoteReplicas } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import type { MemoryReports } from './memory-reports.js';

type MemberRoles = Pick<Member, 'node' | 'roles'>;

const NONE: readonly string[] = [];

const isMajority = (nodes: readonly string[], holds: (node: string) => boolean): boolean => 2 * nodes.filter(holds).length > nodes.length;

/** Relates the memory reports that a node knows, including its own, to the current members of one group. */
export class GroupReplicas implements RemoteReplicas {
  readonly #replicaRole: string | undefined;

  constructor(
    private readonly self: string,
    private readonly group: ResolvedGroup,
    private readonly reports: MemoryReports,
    private readonly gaugesOf: (role: string) => ObservedGauges,
  ) {
    this.#replicaRole = group.protocol.roles.find(({ savesState }) => savesState)?.name;
  }

  get isCopyingState(): boolean {
    return this.#replicaRole !== undefined && this.gaugesOf(this.#replicaRole).isCopyingState === true;
  }

  members(): readonly MemberRoles[] {
    const { group, topology, protocol } = this.group;
    return (
      this.gaugesOf(protocol.entry).memberRoles ??
      this.reports.peers.directory?.groups.find((each) => each.group === group.name)?.membership.newest.members ??
      topology.nodes.map((node) => ({ node, roles: topology.roles(node) }))
    );
  }

  areAllRemote(): boolean {
    return !this.#replicas().some(({ node }) => node === this.self);
  }

  fullNodes(): readonly string[] {
    return this.reports.isAnyFull && this.areAllRemote() ? this.#refusingNodes() : NONE;
  }

  isOutnumbered(): boolean {
    return !this.areAllRemote() && this.#isRoomConfirmed();
  }

  awaitsReportsBeside(node: string): boolean {
    return this.reports.isFull(node) && this.areAllRemote() && !this.#isRoomConfirmed() && this.#refusingNodes().length === 0;
  }

  /** Returns the full replicas for which clients are refused. A group without replicas, such as a register, refuses no client. */
  clientsRefusedBy(): readonly string[] {
    return this.#replicaRole === undefined ? NONE : this.#refusingNodes();
  }

  /** Returns the replicas whose memory counts for clients, or none while none of them is full. */
  nodesToPoll(): readonly string[] {
    if (!this.reports.isAnyFull) return NONE;
    const replicas = this.#replicas();
    const voting = replicas.filter((member) => hasRole(member, 'acceptor'));
    // If the acceptors run on nodes of their own, the group depends on its other replicas.
    const counted = (voting.length > 0 ? voting : replicas).map(({ node }) => node);
    return counted.some((node) => this.reports.isFull(node)) ? counted : NONE;
  }

  /** Replicas with equal budgets become full together, so the first report is often followed by the others. */
  #isRoomConfirmed(): boolean {
    const counted = this.nodesToPoll();
    return counted.length === 0 || isMajority(counted, (node) => this.reports.hasConfirmedRoom(node));
  }

  /** Returns the full replicas, unless the replicas with room are a majority. */
  #refusingNodes(): readonly string[] {
    const counted = this.nodesToPoll();
    return isMajority(counted, (node) => this.reports.hasRoom(node)) ? NONE : counted.filter((node) => this.reports.isFull(node));
  }

  #replicas(): readonly MemberRoles[] {
    const role = this.#replicaRole;
    return role === undefined ? this.members() : this.members().filter((member) => hasRole(member, role));
  }
}
