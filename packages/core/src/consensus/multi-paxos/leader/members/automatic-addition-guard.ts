import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Configuration } from '../../../../replication/log/membership.js';
import { emitEvent } from '../../../../status/events.js';
import { membersWithRole } from '../../../membership/configuration-helpers.js';
import { voterKey } from '../../../membership/joint-quorum.js';
import type { ChangeMembers } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import type { VoterProbe } from './voter-probes.js';

/** Min time in ms for which a voter's reply shows that it responds. A request that is repeated less often extends this time. */
const MIN_REPLY_TTL_MS = 1_000;

/** The memberships of the groups whose leader roles run in this thread. */
class LocalMemberships extends Set<MembershipView> {}

/** The leader's conditions for an addition that no person has requested. (`RULES.md` §4.5, C1) */
export class AutomaticAdditionGuard {
  readonly #localMemberships: LocalMemberships;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects,
    private readonly membershipView: MembershipView,
    private readonly retryMs: number,
  ) {
    this.#localMemberships = (context.shared?.(LocalMemberships) ?? new LocalMemberships()).add(membershipView);
  }

  /** Returns the node that a request adds automatically. The addition of a member's name is a replacement, and does not count. */
  newcomerIn({ add, unlessRemoved, isApprovedJoin }: ChangeMembers): string | undefined {
    return unlessRemoved || isApprovedJoin ? add.find((node) => !this.membershipView.members.includes(node)) : undefined;
  }

  refusalReason(request: ChangeMembers): string | undefined {
    const node = this.membershipView.joinPolicy === 'refuse' ? this.#unapprovedNodeIn(request) : undefined;
    return node && `this cluster refuses automatic additions. If ${node} belongs to it, run "synod members add ${node}"`;
  }

  /** Returns the reason to wait, if the majority of `next` would depend on the newcomer. A single voter cannot avoid that. */
  waitReason(next: Configuration, { request, repliedAt }: VoterProbe): string | undefined {
    const newcomer = this.newcomerIn(request);
    const present = membersWithRole(this.membershipView.membership.newest, 'acceptor');
    if (newcomer === undefined || present.length === 1) return undefined;
    const since = this.context.now() - Math.max(MIN_REPLY_TTL_MS, 3 * this.retryMs);
    const responding = present.filter(({ node }) => (repliedAt.get(node) ?? Number.NEGATIVE_INFINITY) >= since);
    const keys = new Set(responding.map(({ node, data }) => voterKey(node, data)));
    const voters = this.membershipView.validatedVoters(next);
    if (2 * keys.size > membersWithRole(next, 'acceptor').length && voters.isPhase1(keys) && voters.isPhase2(keys)) return undefined;
    const silent = present.filter((member) => !responding.includes(member)).map(({ node }) => node);
    const risk = `the majority would depend on the new node ${newcomer}`;
    const override = `To accept that risk, run "synod members add ${newcomer}"`;
    if (silent.length === 0) return `${risk}. ${override}`;
    return `${silent.join(', ')} must answer first, or ${risk}. ${override}. If ${silent[0]} is permanently gone, run "synod members remove ${silent[0]}"`;
  }

  /** Call when the request's change is written to the log. */
  onAccepted(request: ChangeMembers): void {
    const node = this.membershipView.joinPolicy === 'warn' ? this.#unapprovedNodeIn(request) : undefined;
    if (node === undefined) return;
    const reason = `node ${node} is adding itself as a voter, although this node does not use automatic joining. If ${node} does not belong to this cluster, run "synod members remove ${node}" before you stop it. SYNOD_REFUSE_AUTO_JOIN=true or refuseAutoJoin() on all members refuses such additions`;
    emitEvent(this.effects, { event: 'unexpected join', reason });
  }

  #unapprovedNodeIn(request: ChangeMembers): string | undefined {
    const node = request.isApprovedJoin ? undefined : this.newcomerIn(request);
    // The addition has begun in another group.
    return node !== undefined && [...this.#localMemberships].some(({ members }) => members.includes(node)) ? undefined : node;
  }
}
