import { hasGeneration, type Membership } from '../../replication/log/membership.js';
import type { Topology } from '../../wiring/topology.js';
import type { Ballot } from '../ballot.js';
import type { QuorumSystem } from '../quorum.js';
import { configurationOf, membersWithRole } from './configuration-helpers.js';
import { JointQuorum, type Voters } from './joint-quorum.js';
import { Members } from './members.js';
import { configPhaseOf, eraOfPhase, firstCountedPhase, isJointPhase, stablePhaseOf } from './reconfiguration-phase-numbering.js';

/** The starting members and quorums of a group without a log, such as a register group, which cannot decide membership changes itself. */
export interface InitialMembers {
  readonly quorum: QuorumSystem;
  readonly began: Pick<Topology, 'nodes' | 'roles'>;
  /** True if this node joins an existing cluster. It is then not a founding member, though it may have the name of one. */
  readonly joins: boolean;
  /** True if this group inherits its membership from a group with a log. Otherwise its membership never changes. */
  readonly follows: boolean;
  /** Builds the quorums for another set of acceptors. Throws `ConfigurationError` (`BAD_QUORUMS`). */
  quorumsOf(acceptors: readonly string[]): QuorumSystem;
}

/**
 * The acceptors and proposers during one reconfiguration phase (term) of a group without a log. A phase is either joint, with both old and
 * new members, or stable, with only the new ones.
 */
export interface ConfigPhase {
  readonly number: number;
  /** The acceptors whose promises are needed in phase 1, identified by name and data directory id (`voterKey`). */
  readonly electorate: JointQuorum;
  /** The quorum system for phase-2 votes, with acceptors identified by node name. Other nodes do not vote. */
  readonly quorum: QuorumSystem;
  /**
   * The acceptors that vote in phase 2, and their quorums. Unlike `quorum`, it distinguishes a node from a replacement of the same name.
   */
  readonly voters: Voters;
  /** The acceptors of the previous configuration, while a membership change copies the group's state from them; otherwise undefined. */
  readonly before: Voters | undefined;
  /** The proposers, sorted by name. */
  readonly proposers: readonly string[];
}

/**
 * The membership of a group without a log, and the voters in each term (reconfiguration phase). Another group's log decides the membership.
 */
export class InheritedMembership extends Members {
  /** Cache of the members of each term (reconfiguration phase), by term number. They never change once they are known. */
  readonly #terms = new Map<number, ConfigPhase>();

  constructor({ began, quorum, quorumsOf, follows, joins }: InitialMembers) {
    super(began, quorum, follows ? quorumsOf : undefined, joins);
  }

  override learn(membership: Membership): boolean {
    if (!super.learn(membership)) return false;
    for (const number of this.#terms.keys()) if (number < firstCountedPhase(this.settled)) this.#terms.delete(number);
    return true;
  }

  /** Returns the term (reconfiguration phase) that a ballot's round encodes. Always 0 with static membership. */
  termOf({ round }: Pick<Ballot, 'round'>): number {
    return this.canChange ? configPhaseOf(round) : 0;
  }

  /**
   * The number of the reconfiguration phase (term) that began when the last membership change completed. The membership alone proves no
   * later one to have begun.
   */
  get settled(): number {
    return stablePhaseOf(this.membership.settled.era);
  }

  /**
   * The acceptors that a learner asks for their votes: the current ones, plus the previous ones while a membership change is in progress.
   */
  get acceptorsToQuery(): readonly string[] {
    return this.needed('acceptor');
  }

  /** Returns the members that count in a term (reconfiguration phase), or undefined if the term is not known here or has been evicted. */
  in(number: number): ConfigPhase | undefined {
    const phase = this.#terms.get(number) ?? this.#buildPhase(number);
    if (phase !== undefined) this.#terms.set(number, phase);
    return phase;
  }

  /** Returns true if the node, with this data directory id (`generation`), is a proposer in the given term (reconfiguration phase). */
  mayPropose(node: string, generation: string, term: number): boolean {
    const { newest, before } = this.membership;
    // A node that joins an existing cluster may not propose under the initial membership, even if a founding member had the same name.
    if (this.joins && newest.version === 0) return false;
    const configurations = isJointPhase(term) ? [newest, before] : [configurationOf(this.membership, eraOfPhase(term))];
    for (const configuration of configurations) {
      const member = configuration && membersWithRole(configuration, 'proposer').find((one) => one.node === node);
      if (member !== undefined) return hasGeneration(member, generation, { ifFounder: true });
    }
    return false;
  }

  /**
   * Returns true if the latest membership change is complete and does not list this node, with this data directory id (`generation`), as a
   * proposer. The node then cannot use ballots unless it is added again.
   */
  isOutside(node: string, generation: string): boolean {
    const { newest, settled } = this.membership;
    return newest.version > 0 && settled.era >= newest.era && !this.mayPropose(node, generation, this.settled);
  }

  #buildPhase(number: number): ConfigPhase | undefined {
    const { settled } = this.membership;
    const era = eraOfPhase(number);
    const configuration = configurationOf(this.membership, era);
    const before = isJointPhase(number) ? configurationOf(this.membership, era - 1) : undefined;
    // The phase's members cannot be determined yet if its configuration is unknown. A joint phase (old and new members) also needs the
    // previous configuration, and a stable phase needs the membership change to be known as complete.
    if (configuration === undefined || (isJointPhase(number) ? before === undefined : settled.era < era)) return undefined;
    const voters = this.votersIn(configuration);
    const votersBefore = before && this.votersIn(before);
    const proposers = [configuration, ...(before === undefined ? [] : [before])].flatMap((each) => membersWithRole(each, 'proposer'));
    return {
      number,
      electorate: new JointQuorum(votersBefore === undefined ? [voters] : [voters, votersBefore]),
      quorum: voters.quorum,
      voters,
      before: votersBefore,
      proposers: [...new Set(proposers.map(({ node }) => node))].sort((a, b) => (a < b ? -1 : 1)),
    };
  }
}
