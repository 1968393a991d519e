import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Member } from '../../../replication/log/membership.js';
import { membersWithRole } from '../../membership/configuration.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { Peers } from '../leader/peers.js';
import type { ChangeMembers, MultiPaxosMessage, PreVoteAnswer } from '../messages.js';
import type { Roster } from './roster.js';

/** Time in ms after which a joining node's announcement expires, because the node may be gone. */
export const ANNOUNCEMENT_TTL_MS = 5000;

/** Tracks joining nodes: those that recently announced that they are available to vote, and their generations. */
export class JoiningNodes {
  /** Joining nodes that may still be alive, in order of arrival. This set is read on every decision. */
  readonly #nodes = new Set<string>();

  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly peers: Peers,
  ) {}

  /** Records an announcement. Returns true if it is the node's first, or has a different generation than the previous one. */
  told(node: string, generation: string): boolean {
    const peer = this.peers.of(node);
    const isNews = peer.newcomer?.generation !== generation;
    peer.newcomer = { generation, at: this.context.now() };
    this.#nodes.add(node);
    return isNews;
  }

  /** Returns the generation that the node announced at or after `since`; undefined if there is no such announcement or it has expired. */
  dataOf(node: string, since = 0): string | undefined {
    const known = this.peers.of(node).newcomer;
    return known !== undefined && known.at >= Math.max(since, this.context.now() - ANNOUNCEMENT_TTL_MS) ? known.generation : undefined;
  }

  /** Returns `learners` plus the joining nodes that are not members with their announced generation. */
  with(learners: readonly string[], members: readonly Member[]): readonly string[] {
    if (this.#nodes.size === 0) return learners;
    const all = new Set(learners);
    for (const node of this.#nodes) {
      const data = this.dataOf(node);
      if (data === undefined) this.#forget(node);
      else if (!members.some((one) => one.node === node && one.data === data)) all.add(node);
    }
    return [...all];
  }

  /** Evicts the node, so that its next announcement counts as new. */
  #forget(node: string): void {
    this.#nodes.delete(node);
    this.peers.of(node).newcomer = undefined;
  }
}

/** Max number of change requests to track. Few proposers request changes concurrently. */
const MAX_TRACKED_REQUESTS = 16;

/** The leader's record of a change request, which the proposer repeats until the change is done. */
export interface ReplacementProbe {
  /** The time at which this leader first received the request. */
  readonly since: number;
  /** Members that have responded since then with the generation that the configuration lists for them. */
  readonly present: ReadonlySet<string>;
}

/**
 * Detects whether a member that is to be replaced has been replaced already, in which case it responds with its new generation. Each change
 * request uses its own nonce, so that a message sent before the member lost its data cannot count as a response.
 */
export class ReplacementProbes {
  readonly #known = new Map<number, { readonly nonce: number; readonly since: number; readonly present: Set<string> }>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
  ) {}

  /** Probes the members to be replaced that have not responded yet. */
  ask({ id, replace }: ChangeMembers): ReplacementProbe {
    const { context, effects } = this;
    const { newest } = this.roster.membership;
    let question = this.#known.get(id);
    if (question === undefined) {
      question = { nonce: context.random.uint32(), since: context.now(), present: new Set() };
      this.#known.set(id, question);
      for (const old of this.#known.keys()) if (this.#known.size > MAX_TRACKED_REQUESTS) this.#known.delete(old);
    }
    const { nonce, present } = question;
    for (const { node } of membersWithRole(newest, 'acceptor'))
      if (replace.includes(node) && !present.has(node))
        effects.send(context.address('acceptor', node), { kind: 'probe', nonce, silence: 0, era: newest.era || undefined });
    return question;
  }

  answered({ nonce, by }: PreVoteAnswer, node: string): void {
    const question = [...this.#known.values()].find((each) => each.nonce === nonce);
    const member = membersWithRole(this.roster.membership.newest, 'acceptor').find((each) => each.node === node);
    if (member !== undefined && voterKey(node, member.data) === voterKey(node, by)) question?.present.add(node);
  }
}
