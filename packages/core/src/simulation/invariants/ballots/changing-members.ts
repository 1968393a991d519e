import { type Ballot, eraOf, type Step } from '../../../consensus/ballot.js';
import { genesis, membersWithRole } from '../../../consensus/membership/configuration.js';
import { type Observer, overrideObserver } from '../../../consensus/observer.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { GroupQuorums } from '../../../consensus/quorums/named.js';
import type { ApplyEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import { type Configuration, FOUNDER_GENERATION, type Membership } from '../../../replication/log/membership.js';
import type { Topology } from '../../../wiring/topology.js';
import type { Told } from './acceptor-evidence.js';
import { AcceptorSets } from './acceptor-sets.js';
import { BY_NAME, type Owners } from './owners.js';

/** Describes a group with reconfiguration: its initial members, and the rule that builds the quorums of later configurations. */
export interface ChangingMembers {
  readonly topology: Pick<Topology, 'nodes' | 'roles'>;
  readonly quorums: GroupQuorums;
}

/** The voters of an era and their quorums. */
export interface EraVoters {
  readonly members: readonly string[];
  readonly proposers: readonly string[];
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>, step?: number): boolean;
}

/**
 * Tracks, for checkers, the membership that a group's log decides: the members of each era, with their generations. An era is known as soon
 * as a learner has executed its entry, which precedes every ballot of that era. (`RULES.md` §4.5)
 */
export class MembersInLog implements Owners {
  readonly #eras = new Map<number, { readonly configuration: Configuration; readonly quorum: QuorumSystem }>();
  readonly #electorates = new Map<number, EraVoters>();
  /** Each node's current generation (`#present`) and its first one (`#first`). */
  readonly #present = new Map<string, string>();
  readonly #first = new Map<string, string>();
  /** Every slot below this one has been executed by some learner. */
  #next = 0;
  #membership: Membership | undefined;

  constructor(
    { topology, quorums }: ChangingMembers,
    private readonly began: (quorum: QuorumSystem) => void = () => {},
  ) {
    this.quorums = quorums;
    this.#begin(genesis(topology).newest);
  }

  readonly quorums: GroupQuorums;

  /** Returns the voters of an era. Acceptors are identified by generation, so a node that lost its data is a different voter. */
  electorate(era: number): EraVoters {
    let known = this.#electorates.get(era);
    if (known === undefined) this.#electorates.set(era, (known = this.#electorateIn(era)));
    return known;
  }

  #electorateIn(era: number): EraVoters {
    const configuration = this.configuration(era);
    const quorum = this.quorum(era);
    if (configuration === undefined || quorum === undefined) throw new Error(`the log has not decided on the members of era ${era}`);
    const nodes = new Map(quorum.members.map((node) => [this.dataOf(era, 'acceptor', node) ?? node, node]));
    const named = (of: ReadonlySet<string>): ReadonlySet<string> => new Set([...of].flatMap((data) => nodes.get(data) ?? []));
    return {
      members: [...nodes.keys()],
      proposers: membersWithRole(configuration, 'proposer').map(({ node }) => node),
      isPhase1: (of) => quorum.isPhase1(named(of)),
      isPhase2: (of, step) => quorum.isPhase2(named(of), step),
    };
  }

  /** The latest era that the log has decided. */
  get newest(): number {
    return this.#membership?.newest.era ?? 0;
  }

  /** The latest settled era: the log has ended the era before it. */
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
    if (!this.#eras.has(membership.newest.era)) this.#begin(membership.newest);
  }

  booted(node: string, generation: string): void {
    this.#present.set(node, generation);
    if (!this.#first.has(node)) this.#first.set(node, generation);
  }

  configuration(era: number): Configuration | undefined {
    return this.#eras.get(era)?.configuration;
  }

  quorum(era: number): QuorumSystem | undefined {
    return this.#eras.get(era)?.quorum;
  }

  /** Returns true if the era's configuration lists the node in this role, with the generation `data`. */
  lists(era: number, role: string, node: string, data: string): boolean {
    return this.dataOf(era, role, node) === data;
  }

  present(node: string): string {
    return this.#present.get(node) ?? node;
  }

  author(node: string, { ballot, by }: Told): string {
    return by === undefined ? this.listed(node, ballot) : this.#named(node, by);
  }

  listed(node: string, ballot: Ballot): string {
    return this.dataOf(eraOf(ballot), 'acceptor', node) ?? this.present(node);
  }

  /** Returns the generation with which the era's configuration lists the node in this role. */
  dataOf(era: number, role: string, node: string): string | undefined {
    const configuration = this.configuration(era);
    const member = configuration && membersWithRole(configuration, role).find((one) => one.node === node);
    return member && this.#named(node, member.data);
  }

  /** Resolves a listed generation. A founding member is listed only by name, which stands for its first generation. */
  #named(node: string, data: string): string {
    return data === FOUNDER_GENERATION ? (this.#first.get(node) ?? node) : data;
  }

  #begin(configuration: Configuration): void {
    const quorum = this.quorums(
      membersWithRole(configuration, 'acceptor').map(({ node }) => node),
      configuration.quorums,
    );
    this.#eras.set(configuration.era, { configuration, quorum });
    this.began(quorum);
  }
}

/** `AcceptorSets` for a group in which each era has its own acceptors. */
class SetsByEra extends AcceptorSets {
  override readonly owners: Owners;
  override readonly areFixed = false;
  readonly #names: string[] = [];
  /** Cache for `isPhase2`, by era and step, and then by set. */
  readonly #chosen = new Map<string, Map<number, boolean>>();

  constructor(private readonly inLog: MembersInLog) {
    super(inLog.quorum(0) as QuorumSystem);
    this.owners = inLog;
  }

  /** Assigns a bit to any node that votes. The era determines which votes count. */
  override only(node: string): number {
    let at = this.#names.indexOf(node);
    if (at < 0) at = this.#names.push(node) - 1;
    return 1 << at;
  }

  override isPhase2(set: number, ballot: Step): boolean {
    const { step = 0 } = ballot;
    const era = eraOf(ballot);
    const key = `${era} ${step}`;
    let known = this.#chosen.get(key);
    if (known === undefined) this.#chosen.set(key, (known = new Map()));
    let is = known.get(set);
    if (is === undefined) known.set(set, (is = this.inLog.quorum(era)?.isPhase2(new Set(this.members(set)), step) ?? false));
    return is;
  }

  override votersAt(ballot: Ballot): readonly string[] {
    return this.inLog.quorum(eraOf(ballot))?.members ?? [];
  }

  override members(set: number): readonly string[] {
    return this.#names.filter((_, at) => (set & (1 << at)) !== 0);
  }
}

/** Builds an observer that counts votes, using the acceptors of `quorum` or, with `changes`, the acceptors that the log lists. */
export const voteCountingObserver = (
  quorum: QuorumSystem,
  changes: ChangingMembers | undefined,
  make: (acceptors: AcceptorSets) => Observer,
): Observer => {
  if (changes === undefined) return make(new AcceptorSets(quorum));
  const members = new MembersInLog(changes);
  return following(members, make(new SetsByEra(members)));
};

/** Builds an observer that attributes promises to acceptors. */
export const promiseOwnerObserver = (changes: ChangingMembers | undefined, make: (owners: Owners) => Observer): Observer => {
  if (changes === undefined) return make(BY_NAME);
  const members = new MembersInLog(changes);
  return following(members, make(members));
};

/** Wraps an observer so that it also keeps `members` up to date. */
export const following = (members: MembersInLog, observer: Observer): Observer => {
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
