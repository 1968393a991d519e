import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { oneLine } from '../../../../text/sanitize-line.js';
import type { TransferBlockedReason, TransferLeadership } from '../../../../wiring/protocol.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import { isNodeAlive } from '../../shared/peer-liveness.js';
import { isSwitched } from '../../shared/protocol-switch.js';
import type { ActiveLeader } from '../active-leader.js';
import type { PeerTracker } from '../peer-tracker.js';
import type { LeaderPreference } from './leader-preference.js';
import { PendingTransfer } from './pending-transfer.js';

/**
 * Backoff for repeated transfers to the preferred leader: `first` ms, multiplied by `times` after each attempt, because that node may be
 * unable to lead.
 */
const TRANSFER_BACKOFF = { first: 60_000, times: 4 };

/** Max time for a preferred node to show that it has caught up. It then repeats its request. */
const PREFERRED_TRANSFER_TIMEOUT_MS = 2000;

/** Min time in ms between the transfers of a drained node, whose successor may be unable to lead. */
const DRAIN_RETRY_MS = 10_000;

const ELECTED_AGAIN = 'it was elected again';

/** Leadership transfer: hands the active leader's role to another node, once one is ready to take over. */
export class LeadershipTransfer {
  /** The earliest time (`at`) to offer leadership to the group's preferred node again, and the `pause` in ms to wait after that attempt. */
  #rebalanceBackoff = { at: Number.NEGATIVE_INFINITY, pause: TRANSFER_BACKOFF.first };
  /** The last transfer that this node has started by itself, because it is drained. */
  #drainRequest: TransferLeadership | undefined;
  #nextDrainAt = Number.NEGATIVE_INFINITY;
  #pending: PendingTransfer | undefined;
  /** The last transfer that a preferred node has requested. */
  #preferredRequest: TransferLeadership | undefined;
  readonly #blockedReasons = new WeakMap<TransferLeadership, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly peerTracker: Pick<PeerTracker, 'membershipView' | 'learners' | 'truncation' | 'nodeInfo'>,
    private readonly preference: LeaderPreference,
    private readonly stepDown: (reason: string) => void,
  ) {}

  readonly blockedReasonOf: TransferBlockedReason = (transferRequest) => this.#blockedReasons.get(transferRequest);

  /**
   * Starts a transfer, at an operator's request or because this node is about to stop. This node keeps leading until the successor has
   * caught up, because the group would be unavailable in the meantime.
   */
  startTransfer(leading: ActiveLeader | undefined, transferRequest: TransferLeadership): void {
    this.#end('another leadership transfer was requested');
    if (leading === undefined) return void this.#blockedReasons.set(transferRequest, ELECTED_AGAIN);
    this.#pending = new PendingTransfer(leading, transferRequest, this.context.now());
    this.pollCandidates(leading);
  }

  /** Starts a transfer to a preferred node, unless another transfer is pending. */
  startPreferredTransfer(leading: ActiveLeader, to: string): void {
    if (this.#pending !== undefined) return;
    this.#preferredRequest = { kind: Kind.transferLeadership, to, within: PREFERRED_TRANSFER_TIMEOUT_MS, otherwise: 'stay' };
    this.startTransfer(leading, this.#preferredRequest);
  }

  /**
   * Transfers leadership if the log has chosen a switch to a protocol that this node lacks, so that it can neither complete nor undo the
   * switch. Returns false if there is no such switch, or no successor with that protocol. (`RULES.md` §4.5, W2)
   */
  transferForSwitch(leading: ActiveLeader): boolean {
    const { membershipView, nodeInfo } = this.peerTracker;
    if (membershipView.program !== undefined || !isSwitched(membershipView.membership.newest)) return false;
    const successor = this.#candidates(undefined).find((node) => typeof nodeInfo.wantedQuorumsOf(node) === 'number');
    if (successor === undefined) return false;
    if (this.#pending === undefined) this.startPreferredTransfer(leading, successor);
    else this.pollCandidates(leading);
    return true;
  }

  /** Transfers leadership to a node that only `witness` can reach. It cannot catch up first, and recovers the log in phase 1. */
  transferAcrossCut(leading: ActiveLeader, to: string, witness: string): void {
    this.preference.recordGrant('relayed', to, leading);
    this.stepDown(`it is cut off from the preferred leader ${to}, which reaches a quorum through ${witness}`);
    this.effects.send(this.context.address('acceptor', witness), { kind: Kind.relayTimeoutNow, to, ballot: leading.ballot });
  }

  /** Ends the pending leadership transfer. `blockedReason` is the reason to report if this node still leads. */
  #end(blockedReason: string): void {
    if (this.#pending !== undefined) this.#blockedReasons.set(this.#pending.request, blockedReason);
    this.#pending = undefined;
  }

  /** Asks the possible successors of a pending leadership transfer how far they have executed the log. Called with each heartbeat. */
  pollCandidates(leading: ActiveLeader): void {
    if (this.#pending === undefined) return;
    // Keep the leader's heartbeats running: an idle leader would stop them, and with them this polling of the successors.
    leading.endQuiescence();
    this.completeIfReady(leading);
    if (this.#pending === undefined) return;
    for (const node of this.#candidates(this.#pending.request.to))
      this.effects.send(this.context.address('learner', node), { kind: Kind.progressReportRequest });
  }

  /**
   * Completes the pending leadership transfer if a successor is ready, or ends it at its timeout or if no candidate is left. Called when a
   * learner reports progress, and as time passes.
   */
  completeIfReady(leading: ActiveLeader): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    if (pending.leading !== leading) return this.#end(ELECTED_AGAIN);
    const { to, otherwise } = pending.request;
    const now = this.context.now();
    const candidates = this.#candidates(to);
    pending.raiseCatchUpTarget(now);
    const isExpired = pending.isExpired(now) || candidates.length === 0;
    const caughtUp = candidates.filter(
      (node) => this.#hasNoLearner(node) || pending.isCaughtUp(this.peerTracker.learners.reportOf(node), now),
    );
    // A drained node is the last resort, and none for another drained node's own attempt, or the two would take turns.
    const { isDrained } = this.preference;
    const acceptsDrained = pending.request !== this.#drainRequest && (isExpired || candidates.every(isDrained));
    const undrained = caughtUp.filter((node) => !isDrained(node));
    const ready = undrained.length === 0 && acceptsDrained ? caughtUp : undrained;
    const next = this.#mostAdvancedOf(ready) ?? (isExpired && otherwise === 'leave' ? this.#mostAdvancedOf(candidates) : undefined);
    if (next !== undefined) {
      this.#end(ELECTED_AGAIN);
      const isPreferred = pending.request === this.#preferredRequest;
      if (isPreferred) this.preference.recordGrant('direct', next, leading);
      else if (otherwise === 'stay' && this.#needsSuspension(pending.request, next))
        for (const node of this.peerTracker.membershipView.mayLead)
          this.effects.send(this.context.address('leader', node), { kind: Kind.suspendPreference, successor: next });
      this.#transferTo(next, leading, isPreferred ? `${next} is preferred as leader` : `it was asked to transfer leadership to ${next}`);
    } else if (isExpired) this.#end(this.#noSuccessorReason(candidates, to, leading.commit));
  }

  /** A drain needs no suspension, because the drained node ranks last. A drained successor must learn that it is to keep the group. */
  #needsSuspension({ to, isDrained }: TransferLeadership, successor: string): boolean {
    return isDrained !== true && (this.preference.order().length > 0 || (to !== undefined && this.preference.isDrained(successor)));
  }

  /** Passes on a leadership that this node has won although it is drained, once another node can take it. */
  transferIfDrained(leading: ActiveLeader): void {
    const { preference } = this;
    if (!preference.isSelfDrained || this.#pending !== undefined || this.context.now() < this.#nextDrainAt) return;
    if (this.#candidates(undefined).every(preference.isDrained)) return;
    this.#nextDrainAt = this.context.now() + DRAIN_RETRY_MS;
    this.#drainRequest = {
      kind: Kind.transferLeadership,
      to: undefined,
      within: PREFERRED_TRANSFER_TIMEOUT_MS,
      otherwise: 'stay',
      isDrained: true,
    };
    this.startTransfer(leading, this.#drainRequest);
  }

  /** Hands over leadership once the membership change that removed this node is complete. */
  transferAfterRemoval(leading: ActiveLeader): void {
    const successor = this.#mostAdvancedSuccessor;
    this.#transferTo(successor, leading, 'this node is no longer a member');
    // Redirect the local proposer, because no other node notifies a non-member.
    this.effects.send(this.context.address('proposer'), { kind: Kind.leaderRedirect, node: successor ?? '' });
  }

  /** Transfers leadership to the preferred node while the group is idle, so that leaders are spread over the nodes. */
  transferToPreferred(leading: ActiveLeader): void {
    if (this.preference.isEnforced) return;
    const next = this.#preferredSuccessor(leading.commit);
    if (next !== undefined) this.#transferTo(next, leading, `it is the turn of ${next}`);
  }

  #transferTo(successor: string | undefined, leading: ActiveLeader, reason: string): void {
    const waiting = leading.takeQueuedRequests();
    this.stepDown(reason);
    if (successor === undefined) return;
    const next = this.context.address('leader', successor);
    this.effects.send(next, { kind: Kind.timeoutNow, ballot: leading.ballot });
    for (const request of waiting) this.effects.send(next, { ...request, hops: request.hops + 1 });
  }

  /** Returns the preferred leader, if it could take over immediately and was not offered leadership recently. */
  #preferredSuccessor(commit: number): string | undefined {
    const { context } = this;
    const { learners } = this.peerTracker;
    const next = this.preference.order().find((node) => isNodeAlive(context, node));
    if (next === undefined || next === context.self.node || learners.executedBy(next) < commit) return undefined;
    const { at, pause: delayMs } = this.#rebalanceBackoff;
    if (context.now() < at || this.preference.isSuspended || this.preference.isDrained(next)) return undefined;
    this.#rebalanceBackoff = { at: context.now() + delayMs, pause: TRANSFER_BACKOFF.times * delayMs };
    return next;
  }

  /** Returns the other live nodes that may lead, restricted to `wanted` if that is given. */
  #candidates(wanted: string | undefined): readonly string[] {
    return this.#successors.filter(
      (node) => node !== this.context.self.node && (node === wanted || wanted === undefined) && isNodeAlive(this.context, node),
    );
  }

  get #successors(): readonly string[] {
    const preferred = this.preference.order();
    return preferred.length > 0 ? preferred : this.peerTracker.membershipView.mayLead.filter((node) => !this.preference.hasLostData(node));
  }

  /** Returns true if the node need not catch up, because it has no learner. */
  #hasNoLearner(node: string): boolean {
    return !this.peerTracker.membershipView.runsRole(node, 'learner');
  }

  #mostAdvancedOf([first, ...more]: readonly string[]): string | undefined {
    const { learners } = this.peerTracker;
    return more.reduce((best, node) => (learners.executedBy(node) > learners.executedBy(best as string) ? node : best), first);
  }

  #noSuccessorReason(candidates: readonly string[], wanted: string | undefined, commit: number): string {
    if (candidates.length === 0) {
      if (wanted === undefined) return 'no other eligible node responds';
      return `${oneLine(wanted)} ${this.#successors.includes(wanted) ? 'does not respond' : 'is not eligible to lead'}`;
    }
    const { learners, truncation } = this.peerTracker;
    const lagReports = candidates.map((node) => {
      const next = learners.executedBy(node);
      const megabytes = Math.floor(truncation.bytesFrom(next) / 1e6);
      return `${node} lacks ${Math.max(0, commit - next)} slots of the log${megabytes > 0 ? `, at least ${megabytes} MB` : ''}`;
    });
    return `${lagReports.join('; ')}. Wait until it is ready, and try again`;
  }

  /** The node to which a leader that was removed from the cluster hands over: the eligible member that has executed the most of the log. */
  get #mostAdvancedSuccessor(): string | undefined {
    const successors = this.#successors;
    const others = this.peerTracker.membershipView.leaders.filter((node) => node !== this.context.self.node && successors.includes(node));
    return others.sort((a, b) => this.peerTracker.learners.executedBy(b) - this.peerTracker.learners.executedBy(a))[0];
  }
}
