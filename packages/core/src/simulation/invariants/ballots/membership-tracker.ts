import { type Ballot, eraOf } from '../../../consensus/ballot.js';
import { genesis, membersWithRole } from '../../../consensus/membership/configuration-helpers.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { GroupQuorums } from '../../../consensus/quorums/rule-serialization.js';
import { type Invariant, type Observer, overrideObserver, type Report } from '../../../consensus/simulation-observer-types.js';
import type { ApplyEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import { type Configuration, FOUNDER_GENERATION, type Membership } from '../../../replication/log/membership.js';
import type { Topology } from '../../../wiring/topology.js';
import type { AcceptorReply } from './acceptor-evidence.js';
import type { Owners } from './acceptor-identity.js';
import { AcceptorSets } from './acceptor-sets.js';

/** Describes a group with reconfiguration: its initial members, and the rule that builds the quorums of later configurations. */
export interface ChangingMembers {
  readonly topology: Pick<Topology, 'nodes' | 'roles'>;
  readonly quorums: GroupQuorums;
}

/** The voters and quorums of one era, the period between two membership changes. */
export interface EraVoters {
  readonly members: readonly string[];
  readonly proposers: readonly string[];
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>, step?: number): boolean;
}

/**
 * Tracks, for checkers, the members that a group's log decides for each era (the period between two membership changes), with their
 * generations (data directory IDs). An era is known as soon as a learner has executed its membership entry, which precedes every ballot of
 * that era. (`RULES.md` §4.5)
 */
export class MembershipTracker implements Owners {
  readonly #eras = new Map<number, { readonly configuration: Configuration; readonly quorum: QuorumSystem }>();
  readonly #electorates = new Map<number, EraVoters>();
  /** For each node, the ID (generation) of its current data directory. */
  readonly #currentGenerations = new Map<string, string>();
  /** For each node, the ID (generation) of the first data directory that it had. */
  readonly #firstGenerations = new Map<string, string>();
  /** The first log slot that no learner has executed yet. Membership entries below it have already been processed. */
  #next = 0;
  #membership: Membership | undefined;

  constructor(
    { topology, quorums }: ChangingMembers,
    private readonly onEraStart: (quorum: QuorumSystem) => void = () => {},
  ) {
    this.quorums = quorums;
    this.#startEra(genesis(topology).newest);
  }

  readonly quorums: GroupQuorums;

  /**
   * Returns the voters of an era (one membership configuration). Acceptors are identified by the ID of their data directory, so a node that
   * lost its data is a different voter.
   */
  electorate(era: number): EraVoters {
    return this.#electorates.getOrInsertComputed(era, () => this.#electorateIn(era));
  }

  #electorateIn(era: number): EraVoters {
    const configuration = this.configuration(era);
    const quorum = this.quorum(era);
    if (configuration === undefined || quorum === undefined) throw new Error(`the log has not decided on the members of era ${era}`);
    const nodes = new Map(quorum.members.map((node) => [this.generationOf(era, 'acceptor', node) ?? node, node]));
    const toNodes = (of: ReadonlySet<string>): ReadonlySet<string> => new Set([...of].flatMap((data) => nodes.get(data) ?? []));
    return {
      members: [...nodes.keys()],
      proposers: membersWithRole(configuration, 'proposer').map(({ node }) => node),
      isPhase1: (of) => quorum.isPhase1(toNodes(of)),
      isPhase2: (of, step) => quorum.isPhase2(toNodes(of), step),
    };
  }

  /** The number (era) of the latest membership configuration that the log has decided. */
  get newest(): number {
    return this.#membership?.newest.era ?? 0;
  }

  /**
   * The number (era) of the latest configuration whose membership change is complete, so that the previous members are no longer needed.
   */
  get settled(): number {
    return this.#membership?.settled.era ?? 0;
  }

  applied({ slot, entry, late }: ApplyEvent): void {
    if (slot !== this.#next) return;
    this.#next++;
    if (late || (entry.type !== EntryType.Members && entry.type !== EntryType.Settled)) return;
    const membership = membershipAfter(entry, this.#membership);
    if (membership === undefined) return;
    this.#membership = membership;
    if (!this.#eras.has(membership.newest.era)) this.#startEra(membership.newest);
  }

  booted(node: string, generation: string): void {
    this.#currentGenerations.set(node, generation);
    this.#firstGenerations.getOrInsert(node, generation);
  }

  configuration(era: number): Configuration | undefined {
    return this.#eras.get(era)?.configuration;
  }

  quorum(era: number): QuorumSystem | undefined {
    return this.#eras.get(era)?.quorum;
  }

  /** Returns true if the membership configuration `era` lists the node in this role, with this generation (data directory ID). */
  lists(era: number, role: string, node: string, generation: string): boolean {
    return this.generationOf(era, role, node) === generation;
  }

  present(node: string): string {
    return this.#currentGenerations.get(node) ?? node;
  }

  author(node: string, { ballot, by }: AcceptorReply): string {
    return by === undefined ? this.listed(node, ballot) : this.#resolveGeneration(node, by);
  }

  listed(node: string, ballot: Ballot): string {
    return this.generationOf(eraOf(ballot), 'acceptor', node) ?? this.present(node);
  }

  /**
   * Returns the generation (data directory ID) with which the membership configuration `era` lists the node in this role, or undefined if
   * it does not list it.
   */
  generationOf(era: number, role: string, node: string): string | undefined {
    const configuration = this.configuration(era);
    const member = configuration && membersWithRole(configuration, role).find((one) => one.node === node);
    return member && this.#resolveGeneration(node, member.data);
  }

  /**
   * Returns the actual generation (data directory ID) of a listed member. A founding member is listed only by name, which stands for the
   * first generation that the node had.
   */
  #resolveGeneration(node: string, generation: string): string {
    return generation === FOUNDER_GENERATION ? (this.#firstGenerations.get(node) ?? node) : generation;
  }

  #startEra(configuration: Configuration): void {
    const quorum = this.quorums(
      membersWithRole(configuration, 'acceptor').map(({ node }) => node),
      configuration.quorums,
    );
    this.#eras.set(configuration.era, { configuration, quorum });
    this.onEraStart(quorum);
  }
}

/**
 * Represents sets of acceptors as bitmasks in a group whose membership changes. The configuration number (era) in a ballot determines which
 * acceptors form its quorums.
 */
class AcceptorSetsByEra extends AcceptorSets {
  override readonly owners: Owners;
  override readonly areFixed = false;
  readonly #names: string[] = [];

  constructor(private readonly membersInLog: MembershipTracker) {
    super(membersInLog.quorum(0) as QuorumSystem);
    this.owners = membersInLog;
  }

  /**
   * Returns the node's bit, assigning one on first use. Even non-members get one, because `isPhase2` counts only the members of the
   * ballot's configuration.
   */
  override bitOf(node: string): number {
    let at = this.#names.indexOf(node);
    if (at < 0) at = this.#names.push(node) - 1;
    return 1 << at;
  }

  override quorumAt(ballot: Ballot): QuorumSystem | undefined {
    return this.membersInLog.quorum(eraOf(ballot));
  }

  override members(set: number): readonly string[] {
    return this.#names.filter((_, at) => (set & (1 << at)) !== 0);
  }
}

/**
 * Builds an observer with `make`, passing it the acceptors whose votes count: the fixed members of `quorum` or, if `changes` is given, the
 * members that the log's membership entries list.
 */
export const voteCountingObserver = (
  quorum: QuorumSystem,
  changes: ChangingMembers | undefined,
  make: (acceptors: AcceptorSets) => Observer,
): Observer => {
  if (changes === undefined) return make(new AcceptorSets(quorum));
  const members = new MembershipTracker(changes);
  return following(members, make(new AcceptorSetsByEra(members)));
};

/** Defines an invariant of a group with reconfiguration. Each checker gets its own `MembershipTracker`, which is kept up to date here. */
export const membershipInvariant =
  (about: Omit<Invariant, 'watch'>, createChecker: (members: MembershipTracker, report: Report) => Observer) =>
  (changes: ChangingMembers): Invariant => ({
    ...about,
    watch: (report) => {
      const members = new MembershipTracker(changes);
      return following(members, createChecker(members, report));
    },
  });

/** Wraps an observer so that it also keeps `members` up to date. */
export const following = (members: MembershipTracker, observer: Observer): Observer => {
  const { traces } = observer;
  return overrideObserver(observer, {
    ...(traces && { traces: [...new Set([...traces, 'apply'])] }),
    recovered: (actor, recovered, generation) => {
      if (generation !== undefined) members.booted(actor.node, generation);
      observer.recovered?.(actor, recovered, generation);
    },
    traced: (node, event) => {
      if (event.event === 'apply') members.applied(event as ApplyEvent);
      if (traces?.includes(event.event) ?? true) observer.traced?.(node, event);
    },
  });
};
