import { type ChecksumAt, NO_CHECKSUM } from '../../../../replication/divergence/checksum-chain.js';
import { type Entry, EntryType } from '../../../../replication/log/entry.js';
import { ballotNamed } from '../../../ballot.js';
import type { ConfirmationReport, ConfirmationStanding, DisputeEvidence } from '../../messages/confirmation.js';
import { Kind } from '../../messages/kinds.js';
import type { LocalVoter } from './local-voter.js';
import type { Peer } from './peer-reports.js';

/** Time in ms for which a learner gets a report after each slot, once it has asked for that. */
const SUBSCRIPTION_MS = 2000;
/** Max number of replicas among which two are a majority. */
const MAX_PARTNER_REPLICAS = 3;
/** Max number of older checksums in a report that helps to locate a difference. */
const MAX_REPORTED_CHECKSUMS = 64;

/**
 * Sends a replica's reports. To save messages, a vote goes only to the learners on which callers wait: the one that replies for the slot,
 * and those that have subscribed. The others learn of the confirmed position periodically.
 */
export class ReportSender {
  standing: ConfirmationStanding = 'agreeing';
  /** The learners that reply for the slots since the last vote. */
  readonly #replying = new Set<string>();
  /** What the subscribers have last been sent. */
  #published = { vote: NO_CHECKSUM, confirmed: NO_CHECKSUM };
  /** The times until which any learner, and any that counts no votes, has subscribed. */
  #subscribedUntil = Number.NEGATIVE_INFINITY;
  #followedUntil = Number.NEGATIVE_INFINITY;
  #renewsAt = Number.NEGATIVE_INFINITY;
  #leader = { barrier: '', node: '' };

  constructor(
    private readonly voter: LocalVoter,
    private readonly disputes: { readonly evidence: DisputeEvidence },
  ) {}

  /** The leader according to the executed log. */
  get leader(): string {
    const { barrier = '0.' } = this.voter.healthContext.replica;
    if (barrier !== this.#leader.barrier) this.#leader = { barrier, node: ballotNamed(barrier).node };
    return this.#leader.node;
  }

  /** True while a learner that counts no votes, such as a read replica, waits for this one to confirm. */
  get isFollowed(): boolean {
    return this.#followedUntil > Number.NEGATIVE_INFINITY && this.#followedUntil > this.voter.healthContext.context.now();
  }

  /** Call after each slot. */
  executed({ type, learner, origin }: Entry): void {
    const { chain, electorates, healthContext } = this.voter;
    if (chain.isConfirmed || (chain.head.next !== healthContext.replica.next && type !== EntryType.Barrier)) return;
    const node = learner || this.leader;
    if (node === healthContext.self) return;
    this.#replying.add(node);
    // Among three voters, this vote completes the majority of a follower that answers its own caller.
    const { replicas } = electorates.current;
    if (origin !== healthContext.self && replicas.length <= MAX_PARTNER_REPLICAS && replicas.includes(origin)) this.#replying.add(origin);
  }

  /** Responds to a report that asks for one. */
  respond(peer: Peer): void {
    const { node, report } = peer;
    if (report.wants === 'subscription') {
      this.#subscribedUntil = peer.subscribedUntil = peer.heardAt + SUBSCRIPTION_MS;
      if (!this.voter.electorates.current.replicas.includes(node)) this.#followedUntil = peer.subscribedUntil;
    }
    this.#send([node], 'nothing', report.evidence !== undefined);
  }

  /** Asks all replicas for their reports. */
  request(wants: 'report' | 'subscription'): void {
    if (wants === 'subscription') this.#renewsAt = this.voter.healthContext.context.now() + SUBSCRIPTION_MS / 2;
    this.broadcast(wants);
  }

  subscribe(): void {
    if (this.voter.healthContext.context.now() >= this.#renewsAt) this.request('subscription');
  }

  broadcast(wants: ConfirmationReport['wants'] = 'nothing'): void {
    const { membershipView, self } = this.voter.healthContext;
    const others = membershipView.catchUpSources.learners.filter((node) => node !== self);
    this.#send(others, wants);
  }

  /** Sends a new standing to all learners, and a new vote or confirmed position to those that wait for it. */
  flush(standing: ConfirmationStanding): void {
    if (standing !== this.standing) {
      this.standing = standing;
      if (standing !== 'passive') this.broadcast(standing === 'agreeing' ? 'nothing' : 'report');
    }
    const { chain, electorates, healthContext, peers } = this.voter;
    const isSubscribed = this.#subscribedUntil > Number.NEGATIVE_INFINITY && this.#subscribedUntil > healthContext.context.now();
    if (!isSubscribed) this.#subscribedUntil = Number.NEGATIVE_INFINITY;
    if (!isSubscribed && this.#replying.size === 0) return;
    const mayVote = standing === 'passive' || this.voter.mayVote;
    const nodes = mayVote ? [...this.#replying] : [];
    if (mayVote) this.#replying.clear();
    if (isSubscribed) {
      const vote = mayVote ? chain.head : this.#published.vote;
      const [hasVoted, hasConfirmed] = [vote !== this.#published.vote, chain.confirmed !== this.#published.confirmed];
      this.#published = { vote, confirmed: chain.confirmed };
      const now = healthContext.context.now();
      for (const { node, subscribedUntil } of peers.all)
        if (subscribedUntil > now && !nodes.includes(node) && (electorates.current.replicas.includes(node) ? hasVoted : hasConfirmed))
          nodes.push(node);
    }
    this.#send(nodes, 'nothing');
  }

  #send(nodes: readonly string[], wants: ConfirmationReport['wants'], isEvidenceRequested = false): void {
    if (nodes.length === 0) return;
    const { chain, healthContext, record } = this.voter;
    const isCalm = this.standing === 'agreeing' || this.standing === 'passive';
    const evidence = isCalm && !isEvidenceRequested ? undefined : this.disputes.evidence;
    const kind = Kind.confirmationReport;
    if (!chain.isEnforced) {
      const votes = healthContext.replica.health.isTrusted ? [chain.head] : [];
      const passive = { standing: 'passive', promised: 0, round: chain.round, votes, confirmed: NO_CHECKSUM } as const;
      return healthContext.sendToLearners({ kind, ...passive, wants, evidence }, nodes);
    }
    this.voter.persist();
    const { promised, round, confirmed } = record;
    const standing = this.standing;
    const votes = evidence === undefined ? [record.vote] : [...this.#olderVotes, record.vote];
    healthContext.sendToLearners({ kind, standing, promised, round, votes, confirmed, wants, evidence }, nodes);
  }

  /** The first unconfirmed checksums that the last vote implies. */
  get #olderVotes(): readonly ChecksumAt[] {
    const { chain, record } = this.voter;
    if (record.round !== chain.round || !this.voter.hasState || !this.voter.honorsVote) return [];
    return chain.unconfirmed
      .slice(0, MAX_REPORTED_CHECKSUMS)
      .flatMap(({ next, checksum }) => (next < record.vote.next ? [{ next, checksum }] : []));
  }
}
