import type { ActorContext } from '../../actor/actor.js';
import { type Configuration, FOUNDER_GENERATION, type Member, type Membership } from '../../replication/log/membership.js';
import type { Admission, KnownMembers } from '../enrolment/admission.js';
import { configurationOf, membersWithRole } from './configuration.js';

/** An acceptor's eligibility at the ballots of an era. 'may promise' applies to an acceptor that belongs only to the previous era. */
export type EraEligibility =
  | 'may vote'
  | 'may promise'
  | 'not admitted'
  | 'not a member'
  | 'past'
  | 'a ballot of an era that is not known here';

/** The configurations that a role knows. */
export interface KnownEras {
  readonly membership: Membership;
  /** True if this node joins an existing cluster. It is then not a founding member, though it may have the name of one. */
  readonly joins: boolean;
  /** Adopts `membership` and returns true if it is newer than the known one. */
  learn(membership: Membership): boolean;
  knows(era: number): boolean;
}

/**
 * An acceptor's voting eligibility across reconfigurations. It answers at a ballot only if it is admitted in every configuration that lists
 * it with its own generation and may count the answer. (`RULES.md` §4.5, A1 to A3)
 */
export class VotingEligibility implements KnownMembers {
  readonly #countedIn = new Map<number, readonly number[]>();
  /** Cache of an era in which this acceptor may vote. Cleared when the membership changes. */
  #votesIn: number | undefined;

  constructor(
    protected readonly context: ActorContext,
    private readonly known: KnownEras,
    private readonly admission: () => Admission,
    private readonly isFormed: () => boolean,
  ) {}

  get membership(): Membership {
    return this.known.membership;
  }

  get joins(): boolean {
    return this.known.joins;
  }

  get changes(): number {
    return this.membership.newest.version;
  }

  isNewcomer(node: string, generation: string, after = ''): boolean {
    return this.#lastIn(node, generation) > this.#lastIn(node, after);
  }

  /**
   * Returns the version of the latest configuration, newest or previous, that lists `node` as an acceptor with this generation, or 0 if
   * neither does.
   */
  #lastIn(node: string, data: string): number {
    const { newest, before } = this.membership;
    const lists = (each: Configuration): boolean => membersWithRole(each, 'acceptor').some((one) => one.node === node && one.data === data);
    return data === FOUNDER_GENERATION ? 0 : ([newest, before].find((each) => each !== undefined && lists(each))?.version ?? 0);
  }

  isFirst(changes: number): boolean {
    const { newest } = this.membership;
    return (
      newest.version >= changes && newest.members.some(({ node, data }) => node === this.context.self.node && data === FOUNDER_GENERATION)
    );
  }

  refused(): void {}

  /** Recomputes eligibility once this acceptor is formed. Until then, it could not know that a founding member of its name meant itself. */
  formed(): void {
    this.#countedIn.clear();
    this.#votesIn = undefined;
    this.enter();
  }

  /** Adopts `membership` and returns true if it is new. The caller must persist it before the next reply. */
  learn(membership: Membership): boolean {
    if (!this.known.learn(membership)) return false;
    this.formed();
    return true;
  }

  /** Enrols this acceptor with the acceptors of each configuration that lists it. */
  enter(): void {
    const { newest, before, settled } = this.membership;
    for (const configuration of [newest, before]) {
      if (configuration === undefined || configuration.era === 0 || configuration.era < settled.era) continue;
      if (!this.isIn(configuration)) continue;
      const acceptors = membersWithRole(configuration, 'acceptor');
      const newcomers = acceptors.filter(({ data }) => data !== FOUNDER_GENERATION).map(({ node, data }): [string, string] => [node, data]);
      this.admission().listedIn(
        configuration.era,
        acceptors.map(({ node }) => node),
        new Map(newcomers),
      );
    }
    this.admission().settled(settled.era);
  }

  at(era: number): EraEligibility {
    if (era === this.#votesIn) return 'may vote';
    const { settled } = this.membership;
    if (era < settled.era) return 'past';
    if (!this.known.knows(era)) return 'a ballot of an era that is not known here';
    let eras = this.#countedIn.get(era);
    if (eras === undefined) this.#countedIn.set(era, (eras = this.#erasOf(era)));
    if (eras.length === 0) return 'not a member';
    for (const each of eras) if (!this.admission().mayVoteIn(each)) return 'not admitted';
    if (!eras.includes(era)) return 'may promise';
    this.#votesIn = era;
    return 'may vote';
  }

  /** Returns the eras whose configurations list this acceptor and may count its answer at a ballot of `era`. */
  #erasOf(era: number): readonly number[] {
    return (this.membership.settled.era < era ? [era, era - 1] : [era]).filter((each) => {
      const configuration = configurationOf(this.membership, each);
      return configuration !== undefined && this.isIn(configuration);
    });
  }

  /** This acceptor's generation, if it joined after formation. Its name is then not enough to identify its answers. */
  get by(): string | undefined {
    const { self, generation } = this.context;
    return this.isNewcomer(self.node, generation) ? generation : undefined;
  }

  protected isIn(configuration: Configuration): boolean {
    return this.isAmong(membersWithRole(configuration, 'acceptor'));
  }

  /** Returns true if one of these members is this node, with its current generation. */
  protected isAmong(members: readonly Member[]): boolean {
    const { self, generation } = this.context;
    // While a cluster is being formed, every listed node counts as a founding member.
    const isFormed = (this.changes === 0 && !this.joins) || this.isFormed();
    return members.some(({ node, data }) => node === self.node && (data === FOUNDER_GENERATION ? isFormed : data === generation));
  }
}
