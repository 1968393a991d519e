import { type Configuration, FOUNDER_GENERATION } from '../../replication/log/membership.js';
import { meetsEveryPhase1, type QuorumSystem } from '../quorum.js';
import { membersWithRole } from './configuration-helpers.js';

/**
 * Returns the key under which an acceptor counts in a quorum: its name and data directory id (generation), or only its name for a founding
 * member. A replaced node thus differs from its replacement.
 */
export const voterKey = (node: string, generation: string = FOUNDER_GENERATION): string =>
  generation === FOUNDER_GENERATION ? node : `${node} ${generation}`;

/**
 * The acceptors of one configuration, and their quorums. Methods take sets of voter keys, which identify an acceptor by its name and data
 * directory id (`voterKey`).
 */
export class Voters {
  readonly #keys: ReadonlyMap<string, string>;
  readonly era: number;

  constructor(
    configuration: Configuration,
    readonly quorum: QuorumSystem,
  ) {
    this.era = configuration.era;
    this.#keys = new Map(membersWithRole(configuration, 'acceptor').map(({ node, data }) => [node, voterKey(node, data)]));
  }

  get nodes(): readonly string[] {
    return [...this.#keys.keys()];
  }

  /** Returns true if the acceptor of this name is in `counted`, or if there is no such acceptor. */
  hasAnswered(node: string, counted: ReadonlySet<string>): boolean {
    const key = this.#keys.get(node);
    return key === undefined || counted.has(key);
  }

  isPhase1(counted: ReadonlySet<string>): boolean {
    return this.quorum.isPhase1(this.among(counted));
  }

  isPhase2(counted: ReadonlySet<string>): boolean {
    return this.quorum.isPhase2(this.among(counted));
  }

  meetsEveryPhase1(counted: ReadonlySet<string>): boolean {
    return meetsEveryPhase1(this.quorum, this.among(counted));
  }

  /** Returns the names of the acceptors that are in `counted`. */
  among(counted: ReadonlySet<string>): ReadonlySet<string> {
    const nodes = new Set<string>();
    for (const [node, key] of this.#keys) if (counted.has(key)) nodes.add(node);
    return nodes;
  }

  /**
   * Returns the key under which the named acceptor counts in a quorum: its name and, unless it is a founding member, its data directory id.
   */
  keyOf(node: string): string {
    return this.#keys.get(node) ?? node;
  }
}

/**
 * Joint quorum for phase 1 during a reconfiguration. A ballot needs promises from a phase-1 quorum of its own configuration and, until the
 * change to that configuration is complete, also from a phase-1 quorum of the previous one, whose acceptors the same promises bind.
 * (`RULES.md` §4.5, P1)
 */
export class JointQuorum {
  readonly nodes: readonly string[];

  constructor(private readonly all: readonly Voters[]) {
    this.nodes = [...new Set(all.flatMap(({ nodes }) => nodes))];
  }

  /** Returns the acceptors of configuration number `era`, or undefined if their promises are not needed. */
  of(era: number): Voters | undefined {
    return this.all.find((voters) => voters.era === era);
  }

  /**
   * Returns the named acceptor's key (name and data directory id) in each configuration. The keys differ while a node is being replaced.
   */
  keysOf(node: string): readonly string[] {
    return this.all.map((voters) => voters.keyOf(node));
  }

  /**
   * Returns true if every acceptor of this name has replied. While a node is being replaced there are two: the old one and its replacement.
   */
  hasAnswered(node: string, counted: ReadonlySet<string>): boolean {
    return this.all.every((voters) => voters.hasAnswered(node, counted));
  }

  isPhase1(counted: ReadonlySet<string>): boolean {
    return this.all.every((voters) => voters.isPhase1(counted));
  }

  /** Returns true if `counted` intersects every phase-1 quorum of each configuration. */
  meetsEveryPhase1(counted: ReadonlySet<string>): boolean {
    return this.all.every((voters) => voters.meetsEveryPhase1(counted));
  }
}
