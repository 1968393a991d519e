import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { hasGeneration, type Member, type Membership } from '../../../replication/log/membership.js';
import type { Replica } from '../../../replication/replica.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import { ANNOUNCEMENT_TTL_MS } from '../shared/report-intervals.js';

/** Min time in ms for which a non-member keeps catching up after a leader's last invitation. It spans an election. */
const MIN_INVITATION_MS = 10_000;
/** An invitation also lasts for at least this many of the intervals at which a pending membership change repeats it. */
const MIN_INVITATION_RETRIES = 4;

/**
 * Decides whether a learner keeps a replica: on a member, on a node that an operator is adding, and wherever the group's
 * `LocalReplicaPolicy` requires one. On other nodes the learner is *dormant*: it fetches, executes and reports nothing. (`RULES.md` §4.5)
 */
export class ReplicaRetentionPolicy {
  /** The last invitation. It expires at time `until`, or with the first configuration after `version`. */
  #invitation: { readonly until: number; readonly version: number } | undefined;
  /** The leader on this node has decided all slots below this one. It needs them executed even if it has been removed. */
  #decidedBelow = 0;
  /** When entries first reached this learner while it was dormant. */
  #unexpectedSince: number | undefined;
  /** True if this node, with its current data, is or was a member. */
  #hasBeenMember = false;
  /** The last instruction to the local proposer. */
  #readsLocally = false;

  /** `onStart` is called when a dormant learner must start to catch up. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly retryMs: number,
    private readonly replica: Pick<Replica, 'next' | 'membership'>,
    private readonly onStart: () => void,
  ) {}

  start(): void {
    this.#directReads();
  }

  get isDormant(): boolean {
    const { membershipView, replica } = this;
    const { node } = this.context.self;
    if (membershipView.needs(node) || this.#isKeptByPolicy || replica.next < this.#decidedBelow) return false;
    // A removed node executes the log up to its own removal, so that it emits the event that allows its shutdown.
    if (replica.next > 0 && membershipView.needs(node, replica.membership ?? membershipView.initial)) return false;
    const invitation = this.#invitation;
    return (
      invitation === undefined || invitation.version < membershipView.membership.newest.version || invitation.until <= this.context.now()
    );
  }

  /** Adopts a membership. A leader on another node sends one only to the nodes that a pending change names, which invites them. */
  adoptMembership(membership: Membership, isFromLeader: boolean): void {
    const wasDormant = this.isDormant;
    this.membershipView.learn(membership);
    if (isFromLeader) {
      this.#inviteUntil(this.membershipView.membership.newest.version);
      this.#announceToLeaders();
    }
    if (wasDormant && !this.isDormant) this.onStart();
  }

  /** Starts a dormant learner that a leader treats as a member. The log then shows it the membership change that it missed. */
  assumeMember(): void {
    if (!this.isDormant) return;
    this.#inviteUntil(Number.POSITIVE_INFINITY);
    this.onStart();
  }

  decidedLocally(end: number): void {
    this.#decidedBelow = Math.max(this.#decidedBelow, end);
  }

  /** True if the leader on this node has decided entries since the node started. */
  get hasDecidedLocally(): boolean {
    return this.#decidedBelow > 0;
  }

  /** Returns true if the learner should take the entries that have just arrived. */
  acceptsEntries(): boolean {
    if (this.isDormant) {
      // A leader sends entries to a non-member only while its last announcement is valid.
      const now = this.context.now();
      if (now - (this.#unexpectedSince ??= now) <= ANNOUNCEMENT_TTL_MS) return false;
      this.assumeMember();
    }
    this.#unexpectedSince = undefined;
    return true;
  }

  /** Keeps the leader sending entries to a non-member that keeps a replica by policy. Call periodically. */
  renew(): void {
    this.#directReads();
    if (this.#isKeptByPolicy) this.#announceToLeaders();
  }

  /** Sends the membership to the proposer on `node`, which has taken this dormant learner for a member. */
  redirectProposer(node: string): void {
    this.#directReads();
    this.effects.send(this.context.address('proposer', node), { kind: Kind.membershipUpdate, membership: this.membershipView.membership });
  }

  /** True if the group's policy requires a replica on this node, whether or not it is a member. */
  get #isKeptByPolicy(): boolean {
    const { localReplica, initial, membership, joins } = this.membershipView;
    if (localReplica !== 'until removed') return localReplica === 'always';
    const { self, generation } = this.context;
    const isSelf = (member: Member): boolean => member.node === self.node && hasGeneration(member, generation, { ifFounder: !joins });
    // A removed replica stops at its removal, so its own membership still lists it as a former member after a restart.
    this.#hasBeenMember ||= [initial, membership, this.replica.membership].some(
      (each) => each?.newest.members.some(isSelf) || each?.before?.members.some(isSelf),
    );
    return !this.#hasBeenMember;
  }

  /** Directs this node's reads to this replica for as long as the policy keeps it. */
  #directReads(): void {
    if (this.#readsLocally === this.#isKeptByPolicy || !this.membershipView.runsRole(this.context.self.node, 'proposer')) return;
    this.#readsLocally = !this.#readsLocally;
    this.effects.send(this.context.address('proposer'), { kind: Kind.localReplicaAvailable, isEnabled: this.#readsLocally });
  }

  #inviteUntil(version: number): void {
    this.#invitation = { until: this.context.now() + Math.max(MIN_INVITATION_MS, MIN_INVITATION_RETRIES * this.retryMs), version };
  }

  /** Makes the local acceptor announce this node to the leaders. On a node that the membership names, the acceptor does so by itself. */
  #announceToLeaders(): void {
    const { node } = this.context.self;
    if (!this.membershipView.members.includes(node) && this.membershipView.runsRole(node, 'acceptor'))
      this.effects.send(this.context.address('acceptor'), { kind: Kind.joinTimer });
  }
}
