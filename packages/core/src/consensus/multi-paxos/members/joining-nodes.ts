import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Member } from '../../../replication/log/membership-types-and-codecs.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { Peers } from '../leader/peer-table.js';
import type { ChangeMembers, MultiPaxosMessage, PreVoteAnswer } from '../messages.js';
import type { Roster } from './membership-view.js';

/** Time in ms after which a joining node's announcement expires, because the node may be gone. */
export const ANNOUNCEMENT_TTL_MS = 5000;

/**
 * Tracks joining nodes: those that recently announced that they are available to vote, each with the id of its data directory (generation).
 */
export class JoiningNodes {
  /** Joining nodes that may still be alive, in order of arrival. The leader reads this set for every chosen entry, to send it to them. */
  readonly #nodes = new Set<string>();

  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly peers: Peers,
  ) {}

  /**
   * Records that a node has announced that it could join. Returns true if this is its first announcement, or names another data directory
   * (`generation`) than the previous one.
   */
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
  with(learners: readonly string[], members: readonly Member[]): readonly string[] {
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

/** Max number of change requests to track. Few proposers request changes concurrently. */
const MAX_TRACKED_REQUESTS = 16;

/**
 * The leader's record of which members have responded since it received a membership change request. It shows whether a member that is to
 * be replaced has been replaced already.
 */
export interface ReplacementProbe {
  /** When this leader first received the membership change request. */
  readonly since: number;
  /**
   * The members that have responded since the request arrived, from the data directory that the configuration lists for them. They need no
   * replacement.
   */
  readonly present: ReadonlySet<string>;
}

/**
 * Detects whether a member that is to be replaced has been replaced already, in which case it responds from the data directory that the
 * configuration lists for it. Each change request uses its own nonce, so that a message sent before the member lost its data cannot count
 * as a response.
 */
export class ReplacementProbes {
  readonly #probes = new Map<number, { readonly nonce: number; readonly since: number; readonly present: Set<string> }>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
  ) {}

  /** Probes the members to be replaced that have not responded yet. */
  sendProbes({ id, replace }: ChangeMembers): ReplacementProbe {
    const { context, effects } = this;
    const { newest } = this.roster.membership;
    let memberProbe = this.#probes.get(id);
    if (memberProbe === undefined) {
      memberProbe = { nonce: context.random.uint32(), since: context.now(), present: new Set() };
      this.#probes.set(id, memberProbe);
      for (const old of this.#probes.keys()) if (this.#probes.size > MAX_TRACKED_REQUESTS) this.#probes.delete(old);
    }
    const { nonce, present } = memberProbe;
    for (const { node } of membersWithRole(newest, 'acceptor'))
      if (replace.includes(node) && !present.has(node))
        effects.send(context.address('acceptor', node), { kind: 'probe', nonce, silence: 0, era: newest.era || undefined });
    return memberProbe;
  }

  answered({ nonce, by }: PreVoteAnswer, node: string): void {
    const memberProbe = [...this.#probes.values()].find((each) => each.nonce === nonce);
    const member = membersWithRole(this.roster.membership.newest, 'acceptor').find((each) => each.node === node);
    if (member !== undefined && voterKey(node, member.data) === voterKey(node, by)) memberProbe?.present.add(node);
  }
}
