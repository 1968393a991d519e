import type { ActorContext } from '../../actor/actor.js';
import { type Configuration, FOUNDER_GENERATION, hasGeneration, type Member, type Membership } from '../../replication/log/membership.js';
import type { KnownMembers, VoterAdmission } from '../enrolment/voter-admission.js';
import { configurationOf, membersWithRole } from './configuration-helpers.js';

/**
 * Whether an acceptor may answer at the ballots of an era (one configuration of acceptors), and if not, why. 'may promise' applies to an
 * acceptor that belongs only to the previous configuration.
 */
export type EraEligibility =
  'may vote' | 'may promise' | 'not admitted' | 'not a member' | 'past' | 'a ballot of an era that is not known here';

export interface KnownEras {
  readonly membership: Membership;
  /** True if this node joins an existing cluster. It is then not a founding member, though it may have the name of one. */
  readonly joins: boolean;
  /** Adopts `membership` and returns true if it is newer than the known one. */
  learn(membership: Membership): boolean;
  knows(era: number): boolean;
}

/**
 * Decides at which ballots an acceptor may promise or vote while the membership changes. Each configuration that lists the acceptor and
 * could count its answer must first have confirmed that its disk is neither lost nor stale. (`RULES.md` §4.5, A1 to A3)
 */
export class VotingEligibility implements KnownMembers {
  readonly #countingEras = new Map<number, readonly number[]>();
  /**
   * The number (era) of the configuration in which this acceptor was last found to be allowed to vote. A cache, cleared when the membership
   * changes.
   */
  #cachedVotingEra: number | undefined;

  constructor(
    protected readonly context: ActorContext,
    private readonly knownEras: KnownEras,
    private readonly admission: () => VoterAdmission,
    private readonly isFormed: () => boolean,
  ) {}

  get membership(): Membership {
    return this.knownEras.membership;
  }

  get joins(): boolean {
    return this.knownEras.joins;
  }

  get changes(): number {
    return this.membership.newest.version;
  }

  get voters(): readonly string[] {
    return membersWithRole(this.membership.newest, 'acceptor').map(({ node }) => node);
  }

  get isListed(): boolean {
    const { self, generation } = this.context;
    return this.membership.newest.members.some(({ node, data }) => node === self.node && data === generation);
  }

  get isBecomingVoter(): boolean {
    const { newest, before, settled } = this.membership;
    if (settled.era === newest.era || before === undefined || !this.isIn(newest) || this.isIn(before)) return false;
    const { voters } = this;
    // If no voter stays, the new ones must take the callers, because the previous ones are no longer ready.
    return membersWithRole(before, 'acceptor').some(({ node }) => voters.includes(node));
  }

  isNewcomer(node: string, generation: string, after = ''): boolean {
    return this.#lastListedVersion(node, generation) > this.#lastListedVersion(node, after);
  }

  /**
   * Returns the version of the latest configuration, newest or previous, that lists `node` as an acceptor with the data directory id
   * `generation`, or 0 if neither does.
   */
  #lastListedVersion(node: string, generation: string): number {
    const { newest, before } = this.membership;
    const lists = (each: Configuration): boolean =>
      membersWithRole(each, 'acceptor').some((one) => one.node === node && one.data === generation);
    return generation === FOUNDER_GENERATION ? 0 : ([newest, before].find((each) => each !== undefined && lists(each))?.version ?? 0);
  }

  isFirst(changes: number): boolean {
    const { newest } = this.membership;
    return (
      newest.version >= changes && newest.members.some(({ node, data }) => node === this.context.self.node && data === FOUNDER_GENERATION)
    );
  }

  refused(): void {}

  /**
   * Called when this acceptor is confirmed as a founding member of the cluster. Recomputes the configurations in which it may vote, since
   * until now a founder of the same name could have been an earlier node.
   */
  formed(): void {
    this.#countingEras.clear();
    this.#cachedVotingEra = undefined;
    this.enrolInConfigurations();
  }

  /** Adopts `membership` and returns true if it is new. The caller must persist it before the next reply. */
  learn(membership: Membership): boolean {
    if (!this.knownEras.learn(membership)) return false;
    this.formed();
    return true;
  }

  /** Registers this acceptor's data directory with the acceptors of each configuration that lists it, to get the right to vote there. */
  enrolInConfigurations(): void {
    const { newest, before, settled } = this.membership;
    for (const configuration of [newest, before]) {
      if (configuration === undefined || configuration.era === 0 || configuration.era < settled.era) continue;
      if (!this.isIn(configuration)) continue;
      const acceptors = membersWithRole(configuration, 'acceptor');
      const newcomers = acceptors.filter(({ data }) => data !== FOUNDER_GENERATION).map(({ node, data }): [string, string] => [node, data]);
      this.admission().enrolInConfiguration(
        configuration.era,
        acceptors.map(({ node }) => node),
        new Map(newcomers),
      );
    }
    this.admission().settled(settled.era);
  }

  eligibilityAt(era: number): EraEligibility {
    if (era === this.#cachedVotingEra) return 'may vote';
    const { settled } = this.membership;
    if (era < settled.era) return 'past';
    if (!this.knownEras.knows(era)) return 'a ballot of an era that is not known here';
    const eras = this.#countingEras.getOrInsertComputed(era, () => this.#erasThatCount(era));
    if (eras.length === 0) return 'not a member';
    for (const each of eras) if (!this.admission().mayVoteIn(each)) return 'not admitted';
    if (!eras.includes(era)) return 'may promise';
    this.#cachedVotingEra = era;
    return 'may vote';
  }

  /**
   * Returns the numbers of the membership configurations in which this acceptor's answer to a ballot of configuration `era` would count:
   * `era` and, while the change to it is in progress, the previous one, each only if it lists this acceptor.
   */
  #erasThatCount(era: number): readonly number[] {
    return (this.membership.settled.era < era ? [era, era - 1] : [era]).filter((each) => {
      const configuration = configurationOf(this.membership, each);
      return configuration !== undefined && this.isIn(configuration);
    });
  }

  /**
   * The id of this acceptor's data directory (its generation), if it joined after bootstrap. Its replies carry it, because an earlier node
   * may have had the same name.
   */
  get by(): string | undefined {
    const { self, generation } = this.context;
    return this.isNewcomer(self.node, generation) ? generation : undefined;
  }

  protected isIn(configuration: Configuration): boolean {
    return this.isAmong(membersWithRole(configuration, 'acceptor'));
  }

  /** Returns true if one of these members is this node with its current data, rather than an earlier node of the same name. */
  protected isAmong(members: readonly Member[]): boolean {
    const { self, generation } = this.context;
    // The membership lists founders by name only, without a data directory id. Such an entry refers to this node if the node is a confirmed
    // founder, or if the membership has never changed and the node is not joining an existing cluster.
    const isFormed = (this.changes === 0 && !this.joins) || this.isFormed();
    return members.some((member) => member.node === self.node && hasGeneration(member, generation, { ifFounder: isFormed }));
  }
}
