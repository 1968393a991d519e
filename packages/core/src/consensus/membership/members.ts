import { errorFrom } from '../../errors.js';
import { type Configuration, isNewer, type Membership } from '../../replication/log/membership.js';
import type { Topology } from '../../wiring/topology.js';
import type { QuorumSystem } from '../quorum.js';
import type { GroupQuorums } from '../quorums/rule-serialization.js';
import { UnknownQuorumSystem } from '../quorums/unknown-quorum-system.js';
import { configurationOf, genesis, membersWithRole } from './configuration-helpers.js';
import { Voters } from './joint-quorum.js';
import type { KnownEras } from './voting-eligibility.js';

/** One role's view of the membership. A log decides the membership, and messages distribute it to each role. */
export class Members implements KnownEras {
  /** The membership before the first change. */
  readonly initial: Membership;
  #membership: Membership;
  readonly #initialQuorum: QuorumSystem;
  readonly #quorums: GroupQuorums | undefined;

  /**
   * `first` is the group's initial quorum system. `quorums` builds the quorums of other acceptor sets; without it, members never change.
   * `joins` is true if this node joins an existing cluster: it is then not a founding member, though it may have the name of one.
   */
  constructor(
    initialTopology: Pick<Topology, 'nodes' | 'roles'>,
    first: QuorumSystem,
    quorums?: GroupQuorums,
    readonly joins = false,
  ) {
    this.initial = genesis(initialTopology);
    this.#membership = this.initial;
    this.#initialQuorum = first;
    this.#quorums = quorums;
  }

  get membership(): Membership {
    return this.#membership;
  }

  /** The node names of the group's members, according to the newest membership configuration that this role knows. */
  get members(): readonly string[] {
    return this.#membership.newest.members.map(({ node }) => node);
  }

  /** True if the group supports reconfiguration. */
  get canChange(): boolean {
    return this.#quorums !== undefined;
  }

  /** Replaces this role's view of the membership if `membership` is newer and the group can be reconfigured. Returns true if it did. */
  learn(membership: Membership): boolean {
    if (!this.canChange || !isNewer(membership, this.#membership)) return false;
    this.#membership = membership;
    return true;
  }

  knows(era: number): boolean {
    return configurationOf(this.#membership, era) !== undefined;
  }

  /**
   * Returns the names of the nodes that currently run `role` (`now`, by default from the newest configuration), plus those that ran it in
   * the previous configuration while a membership change is still in progress.
   */
  protected needed(
    role: string,
    now: readonly string[] = membersWithRole(this.#membership.newest, role).map(({ node }) => node),
  ): readonly string[] {
    const { newest, before, settled } = this.#membership;
    if (settled.era === newest.era || before === undefined) return now;
    return [...new Set([...now, ...membersWithRole(before, role).map(({ node }) => node)])];
  }

  protected votersIn(configuration: Configuration): Voters {
    return new Voters(configuration, this.quorumOf(configuration));
  }

  /** Builds the quorums of a configuration. Callers should cache the result, because some rules enumerate all acceptor sets. */
  protected quorumOf(configuration: Configuration): QuorumSystem {
    const quorums = this.#quorums;
    if (configuration.version === 0 || quorums === undefined) return this.#initialQuorum;
    const acceptors = membersWithRole(configuration, 'acceptor').map(({ node }) => node);
    try {
      return quorums(acceptors, configuration.quorums);
    } catch (error) {
      return new UnknownQuorumSystem(acceptors, errorFrom(error).message);
    }
  }
}
