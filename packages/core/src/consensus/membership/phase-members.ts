import { FOUNDER_GENERATION, type Membership } from '../../replication/log/membership.js';
import type { Topology } from '../../wiring/topology.js';
import type { Ballot } from '../ballot.js';
import type { QuorumSystem } from '../quorum.js';
import { configPhaseOf, eraOfPhase, firstCountedPhase, isJointPhase, stablePhaseOf } from './config-phase.js';
import { configurationOf, membersWithRole } from './configuration.js';
import { JointQuorum, type Voters } from './joint-quorum.js';
import { Members } from './members.js';

/** The initial membership of a group that has no log of its own to decide it. */
export interface InitialMembers {
  readonly quorum: QuorumSystem;
  readonly began: Pick<Topology, 'nodes' | 'roles'>;
  /** True if this node joins an existing cluster. It is then not a founding member, though it may have the name of one. */
  readonly joins: boolean;
  /** True if a group with a log decides the membership. Otherwise it never changes. */
  readonly follows: boolean;
  /** Builds the quorums for another set of acceptors. Throws `ConfigurationError` (`BAD_QUORUMS`). */
  quorumsOf(acceptors: readonly string[]): QuorumSystem;
}

/** The acceptors and proposers that count at the ballots of a term. */
export interface ConfigPhase {
  readonly number: number;
  /** The acceptors whose promises are needed, by `voterKey`. */
  readonly electorate: JointQuorum;
  /** The quorums for votes, by node name. Other nodes do not vote. */
  readonly quorum: QuorumSystem;
  /** The quorums for votes, by `voterKey`. */
  readonly voters: Voters;
  /** The previous acceptors, while state is being migrated from them. */
  readonly before: Voters | undefined;
  /** The proposers, sorted by name. */
  readonly proposers: readonly string[];
}

/** The membership of a group without a log, and the voters of each term. Another group's log decides the membership. */
export class PhaseMembers extends Members {
  /** Cache of the terms used so far. A term never changes once it is known. */
  readonly #terms = new Map<number, ConfigPhase>();

  constructor({ began, quorum, quorumsOf, follows, joins }: InitialMembers) {
    super(began, quorum, follows ? quorumsOf : undefined, joins);
  }

  override learn(membership: Membership): boolean {
    if (!super.learn(membership)) return false;
    for (const number of this.#terms.keys()) if (number < firstCountedPhase(this.settled)) this.#terms.delete(number);
    return true;
  }

  /** Returns the term of a ballot. With static membership, rounds do not encode a term, so it is always 0. */
  termOf({ round }: Pick<Ballot, 'round'>): number {
    return this.canChange ? configPhaseOf(round) : 0;
  }

  /** The latest term that has certainly started. */
  get settled(): number {
    return stablePhaseOf(this.membership.settled.era);
  }

  /** The acceptors to ask about decisions. Includes the previous acceptors until the last change is settled. */
  get asked(): readonly string[] {
    return this.needed('acceptor');
  }

  /** Returns the members that count in a term, or undefined if the term is not known here or has been evicted. */
  in(number: number): ConfigPhase | undefined {
    const known = this.#terms.get(number) ?? this.#in(number);
    if (known !== undefined) this.#terms.set(number, known);
    return known;
  }

  /** Returns true if the node, with this generation, may use ballots in the term. */
  mayPropose(node: string, generation: string, term: number): boolean {
    const { newest, before } = this.membership;
    // A joining node may share the name of a founding member without being one.
    if (this.joins && newest.version === 0) return false;
    const configurations = isJointPhase(term) ? [newest, before] : [configurationOf(this.membership, eraOfPhase(term))];
    for (const configuration of configurations) {
      const member = configuration && membersWithRole(configuration, 'proposer').find((one) => one.node === node);
      if (member !== undefined) return member.data === FOUNDER_GENERATION || member.data === generation;
    }
    return false;
  }

  /** Returns true if the node, with this generation, can no longer use ballots unless it is added again. */
  isOutside(node: string, generation: string): boolean {
    const { newest, settled } = this.membership;
    return newest.version > 0 && settled.era >= newest.era && !this.mayPropose(node, generation, this.settled);
  }

  #in(number: number): ConfigPhase | undefined {
    const { settled } = this.membership;
    const era = eraOfPhase(number);
    const configuration = configurationOf(this.membership, era);
    const before = isJointPhase(number) ? configurationOf(this.membership, era - 1) : undefined;
    // A term is known only if it is clear whether the era's members count on their own or jointly with the previous era's.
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
