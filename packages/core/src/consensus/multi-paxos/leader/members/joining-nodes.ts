import type { ActorContext } from '../../../../actor/actor.js';
import type { Member } from '../../../../replication/log/membership.js';
import { ANNOUNCEMENT_TTL_MS } from '../../shared/report-intervals.js';
import type { PeerTable } from '../peers/peer-table.js';

/**
 * Tracks joining nodes: those that recently announced that they are available to vote, each with the id of its data directory (generation).
 */
export class JoiningNodes {
  /** Joining nodes that may still be alive, in order of arrival. The leader reads this set for every chosen entry, to send it to them. */
  readonly #nodes = new Set<string>();

  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly peers: PeerTable,
  ) {}

  /** Returns true if this is the node's first announcement, or names another `generation` than the previous one. */
  onAnnouncement(node: string, generation: string): boolean {
    const peer = this.peers.of(node);
    const hasChanged = peer.newcomer?.generation !== generation;
    peer.newcomer = { generation, at: this.context.now() };
    this.#nodes.add(node);
    return hasChanged;
  }

  /**
   * Returns the data directory id (generation) that the node announced at or after `since`; undefined if there is no such announcement or
   * it has expired.
   */
  generationOf(node: string, since = 0): string | undefined {
    const announcement = this.peers.of(node).newcomer;
    return announcement !== undefined && announcement.at >= Math.max(since, this.context.now() - ANNOUNCEMENT_TTL_MS)
      ? announcement.generation
      : undefined;
  }

  /**
   * Returns `learners` plus the joining nodes, which need the chosen entries too. Omits those that are already members with the data
   * directory that they announced.
   */
  addToLearners(learners: readonly string[], members: readonly Member[]): readonly string[] {
    if (this.#nodes.size === 0) return learners;
    const all = new Set(learners);
    for (const node of this.#nodes) {
      const data = this.generationOf(node);
      if (data === undefined) this.#evict(node);
      else if (!members.some((one) => one.node === node && one.data === data)) all.add(node);
    }
    return [...all];
  }

  /** Forgets a joining node, so that its next announcement that it could join is treated as its first. */
  #evict(node: string): void {
    this.#nodes.delete(node);
    this.peers.of(node).newcomer = undefined;
  }
}
