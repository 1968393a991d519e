import type { Configuration } from '../../../../replication/log/membership.js';
import type { Replica } from '../../../../replication/replica.js';
import { membersWithRole } from '../../../membership/configuration-helpers.js';
import type { QuorumSystem } from '../../../quorum.js';
import type { MembershipView } from '../../shared/membership-view.js';

/** The nodes that confirm writes in one configuration. Read replicas are not among them, so that their absence blocks nothing. */
export class Electorate {
  /** The acceptors. */
  readonly voters: readonly string[];
  /** The learners that count votes and break ties: those among the voters or, if there is none, all. */
  readonly replicas: readonly string[];
  /** The voters without a replica. */
  readonly witnesses: readonly string[];
  /** All learners, sorted by name. */
  readonly learners: readonly string[];
  /** The answers of `isMajority`, by the bit mask of its voters. */
  readonly #majorities = new Map<number, boolean>();

  constructor(
    readonly configuration: Configuration,
    private readonly quorum: Pick<QuorumSystem, 'isPhase2'> | undefined,
  ) {
    const nodesWith = (role: string): string[] => membersWithRole(configuration, role).map(({ node }) => node);
    this.voters = nodesWith('acceptor');
    this.learners = nodesWith('learner').sort();
    const voting = this.learners.filter((node) => this.voters.includes(node));
    this.replicas = voting.length > 0 ? voting : this.learners;
    this.witnesses = this.voters.filter((node) => !voting.includes(node));
  }

  /**
   * Returns true if the voters that pass the test outweigh all others, so that any two such sets intersect. If only one side is a phase-2
   * quorum, as weights allow, it wins. Otherwise the larger side does.
   */
  isMajority(isIncluded: (node: string) => boolean): boolean {
    const { voters, quorum } = this;
    let mask = 0;
    for (let i = 0; i < voters.length; i++) if (isIncluded(voters[i] as string)) mask += 2 ** i;
    let isMajority = this.#majorities.get(mask);
    if (isMajority === undefined) {
      const weightOf = (nodes: readonly string[]): number => nodes.length + (quorum?.isPhase2(new Set(nodes)) ? voters.length : 0);
      isMajority = weightOf(voters.filter(isIncluded)) > weightOf(voters.filter((node) => !isIncluded(node)));
      this.#majorities.set(mask, isMajority);
    }
    return isMajority;
  }

  /** Returns the highest position above `floor` that a majority has reached, or else `floor`. */
  majorityEnd(endOf: (node: string) => number, floor: number): number {
    let highest = floor;
    for (const voter of this.voters) {
      const end = endOf(voter);
      if (end > highest && this.isMajority((node) => endOf(node) >= end)) highest = end;
    }
    return highest;
  }
}

/** Follows the membership. The old voters confirm the slots up to a change of the acceptors, and the new ones those after it. */
export class Electorates {
  #current: Electorate | undefined;

  constructor(
    private readonly membershipView: MembershipView,
    private readonly replica: Pick<Replica, 'membership' | 'chain' | 'next'>,
  ) {}

  /** The electorate for the first unconfirmed slot. */
  get current(): Electorate {
    const { newest, before = newest } = this.membershipView.membership;
    const configuration = this.#isBeforeChange ? before : newest;
    if (this.#current?.configuration !== configuration)
      this.#current = new Electorate(configuration, this.membershipView.voting(configuration.era)?.quorum);
    return this.#current;
  }

  /** The last position that `current` may confirm. */
  get limit(): number {
    return this.#executedEra > this.current.configuration.era ? this.replica.chain.membersEnd : Number.POSITIVE_INFINITY;
  }

  /** True if the first unconfirmed slot precedes a settled change. Its voters may be gone, and only a claim can confirm it. */
  get precedesSettlement(): boolean {
    const { next, chain } = this.replica;
    return Math.min(next, (chain.unconfirmed[0]?.next ?? Number.POSITIVE_INFINITY) - 1) < this.membershipView.membership.settled.floor;
  }

  get #isBeforeChange(): boolean {
    const { newest, settled } = this.membershipView.membership;
    const { confirmed, membersEnd } = this.replica.chain;
    return settled.era < newest.era && (this.#executedEra < newest.era || confirmed.next < membersEnd);
  }

  get #executedEra(): number {
    return this.replica.membership?.newest.era ?? 0;
  }
}
