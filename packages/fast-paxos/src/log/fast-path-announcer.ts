import type { ActorContext, Effects } from '@synod/core/consensus';
import type { MembershipView } from '@synod/core/multi-paxos';
import type { BallotOpened, FastPaxosMessage } from './messages.js';

/**
 * Time in ms for which a proposer on a client node, outside the topology, keeps being notified that the fast path is open, counted from its
 * last message.
 */
const EXTERNAL_PROPOSER_TTL_MS = 10_000;
const MAX_EXTERNAL_PROPOSERS = 1024;
/**
 * Interval in ms for resending the membership to a proposer outside the topology. Proposers in the topology learn it from their own nodes.
 */
const MEMBERS_RESEND_INTERVAL_MS = 1000;

interface ExternalProposer {
  readonly lastSeenAt: number;
  readonly membersSentAt: number;
}

/**
 * Announces that a coordinator's ballot is open, so that proposers may send entries directly to the acceptors. Notifies all proposers in
 * the topology, and recently active proposers outside it.
 */
export class FastPathAnnouncer {
  /** Proposers outside the topology, least recently active first. */
  readonly #externalProposers = new Map<string, ExternalProposer>();

  /**
   * `opened` returns the announcement that invites proposers to send directly to the acceptors, or undefined while the fast path is off.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastPaxosMessage>,
    private readonly proposers: readonly string[],
    private readonly membershipView: Pick<MembershipView, 'membership'>,
    private readonly opened: () => BallotOpened | undefined,
  ) {}

  recordActivity(node: string): void {
    if (this.proposers.includes(node)) return;
    const now = this.context.now();
    const known = this.#externalProposers.get(node);
    const hasRecentMembers = known !== undefined && now - known.membersSentAt < MEMBERS_RESEND_INTERVAL_MS;
    if (!hasRecentMembers) this.#sendMembers(node);
    if (known === undefined) this.announceTo(node);
    this.#externalProposers.delete(node);
    this.#externalProposers.set(node, { lastSeenAt: now, membersSentAt: hasRecentMembers ? known.membersSentAt : now });
    if (this.#externalProposers.size > MAX_EXTERNAL_PROPOSERS)
      this.#externalProposers.delete(this.#externalProposers.keys().next().value as string);
  }

  announceToAll(now: number): void {
    for (const node of this.proposers) this.announceTo(node);
    for (const [node, { lastSeenAt }] of this.#externalProposers)
      if (now - lastSeenAt < EXTERNAL_PROPOSER_TTL_MS) this.announceTo(node);
      else this.#externalProposers.delete(node);
  }

  announceTo(node: string): void {
    const opened = this.opened();
    if (opened !== undefined) this.effects.send(this.context.address('proposer', node), opened);
  }

  /** Sends the membership to a proposer, which must know a ballot's acceptors to propose to them. */
  #sendMembers(node: string): void {
    const { membership } = this.membershipView;
    if (membership.newest.version > 0) this.effects.send(this.context.address('proposer', node), { kind: 'members', membership });
  }
}
