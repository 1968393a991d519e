import type { Topology } from '../../wiring/topology.js';
import type { RoleLayout } from '../role-layout.js';
import type { Direction } from '../simulated-network.js';

/** The lasting faults of a cluster, from which follows who can lead and who must be served. Short losses are not part of it. */
export class Connectivity {
  /** The nodes on which neither a quorum nor a caller can rely. */
  readonly faulty = new Set<string>();
  readonly #cuts = new Set<string>();

  constructor(
    private readonly topology: Topology,
    private readonly layout: Pick<RoleLayout, 'acceptsRequests' | 'isQuorum'>,
  ) {}

  /** The members that have the role to lead. In a protocol without that role, all do. */
  get candidates(): readonly string[] {
    const leaders = this.topology.playing('leader');
    return leaders.length > 0 ? leaders : this.topology.nodes;
  }

  /** Records cut links, and returns a function that removes the record. */
  cut(links: readonly Direction[]): () => void {
    const keys = links.map(([from, to]) => `${from} ${to}`);
    for (const key of keys) this.#cuts.add(key);
    return () => {
      for (const key of keys) this.#cuts.delete(key);
    };
  }

  /** Returns the candidates that exchange frames with a quorum, even without the node `lost`. */
  possibleLeaders(lost?: string): readonly string[] {
    const peersOf = (node: string) => new Set(this.topology.nodes.filter((peer) => peer !== lost && this.#areLinked(node, peer)));
    return this.candidates.filter((node) => node !== lost && this.layout.isQuorum(peersOf(node)));
  }

  /** Returns true if `node` exchanges frames with a quorum only through its link to `peer`. */
  needsLink(node: string, peer: string): boolean {
    return this.possibleLeaders().includes(node) && !this.possibleLeaders(peer).includes(node);
  }

  /**
   * Returns true if `caller` reaches `leader` directly, or through one member that forwards calls. If that node cannot lead, any node that
   * can takes its place, so that a cluster without a leader excuses no caller.
   */
  mustServe(caller: string, leader: string | undefined): boolean {
    const possible = this.possibleLeaders();
    const relays = this.topology.nodes.filter((node) => this.layout.acceptsRequests(node) && this.#areLinked(caller, node));
    return (leader !== undefined && possible.includes(leader) ? [leader] : possible).some((target) =>
      [caller, ...relays].some((node) => this.#areLinked(node, target)),
    );
  }

  /** Returns true if exactly one direction is cut between two of `nodes`. */
  hasOneWayCut(nodes: readonly string[]): boolean {
    return nodes.some((from) => nodes.some((to) => this.#isCut(from, to) && !this.#isCut(to, from)));
  }

  #areLinked(one: string, other: string): boolean {
    return !this.faulty.has(one) && !this.faulty.has(other) && !this.#isCut(one, other) && !this.#isCut(other, one);
  }

  #isCut(from: string, to: string): boolean {
    return this.#cuts.has(`${from} ${to}`);
  }
}
