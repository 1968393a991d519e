import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { membersWithRole } from '../../../membership/configuration-helpers.js';
import { voterKey } from '../../../membership/joint-quorum.js';
import { Kind } from '../../messages/kinds.js';
import type { ChangeMembers, MultiPaxosMessage, PreVoteResponse } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';

/** Max number of change requests to track. Few proposers request changes concurrently. */
const MAX_TRACKED_REQUESTS = 16;

/** The leader's record of which voters have responded since it received a membership change request. */
export interface VoterProbe {
  readonly request: ChangeMembers;
  readonly nonce: number;
  /** When this leader first received the request. */
  readonly since: number;
  /** When each member last showed that it can vote, with the data directory that the configuration lists for it. */
  readonly repliedAt: Map<string, number>;
}

/**
 * Checks which members can vote, so that a membership change is not reported as done on outdated evidence. Each change request uses its own
 * nonce, so that a message sent before a member lost its data cannot count as a response.
 */
export class VoterProbes {
  readonly #probes = new Map<number, VoterProbe>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
  ) {}

  /** Returns the probe of a request, which is the same for all its copies. */
  probeFor(request: ChangeMembers): VoterProbe {
    let probe = this.#probes.get(request.id);
    if (probe === undefined) {
      probe = { request, nonce: this.context.random.uint32(), since: this.context.now(), repliedAt: new Map() };
      this.#probes.set(request.id, probe);
      for (const old of this.#probes.keys()) if (this.#probes.size > MAX_TRACKED_REQUESTS) this.#probes.delete(old);
    }
    return probe;
  }

  /** Probes the voters among `nodes` that have not responded yet, or all of them if `again` is true. */
  send({ nonce, repliedAt }: VoterProbe, nodes: readonly string[], again = false): void {
    const era = this.membershipView.membership.newest.era || undefined;
    for (const node of this.membershipView.acceptors)
      if (nodes.includes(node) && (again || !repliedAt.has(node)))
        this.effects.send(this.context.address('acceptor', node), { kind: Kind.preVote, nonce, silence: 0, era });
  }

  /** Records a response. Returns its probe if this is the first valid response of that voter. */
  onReply({ nonce, by }: PreVoteResponse, node: string): VoterProbe | undefined {
    const probe = [...this.#probes.values()].find((each) => each.nonce === nonce);
    const member = membersWithRole(this.membershipView.membership.newest, 'acceptor').find((each) => each.node === node);
    if (probe === undefined) return undefined;
    if (member === undefined || voterKey(node, member.data) !== voterKey(node, by)) return undefined;
    const isFirst = !probe.repliedAt.has(node);
    probe.repliedAt.set(node, this.context.now());
    return isFirst ? probe : undefined;
  }
}
