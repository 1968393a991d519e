import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { ResultDigests } from '../../../replication/divergence/digest-log.js';
import type { Membership } from '../../../replication/log/membership.js';
import type { Replica } from '../../../replication/replica.js';
import { emitEvent } from '../../../status/events.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import { changeOf } from '../shared/change-description.js';
import type { MembershipView } from '../shared/membership-view.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../shared/report-intervals.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';

/** Factor by which the interval between a learner's progress reports grows while nothing changes. */
const REPORT_BACKOFF_FACTOR = 4;
const MAX_BACKOFF_STEPS = 3;
/** Once the interval between progress reports is at its max, only one in this many unchanged reports is sent: one every 8.5 minutes. */
const IDLE_REPORT_DIVISOR = 4;

/**
 * Sends a learner's progress reports to other roles: the applied index, the state machine's next deadline and the current membership. Roles
 * on the same node are notified of changes immediately.
 */
export class ProgressReporter {
  /** The state machine's deadline as last sent to the local leader role, to detect changes. */
  #deadline: number | undefined;
  /** The learner's lag in slots as last sent to the local leader role. */
  #behind = 0;
  /** The log format as last sent to the local leader role. */
  #format = 1;
  /** The executed and snapshotted positions last reported to all leaders, and how many `times` in a row they were unchanged. */
  #lastReport = { applied: -1, snapshot: -1, times: 0 };
  /** The membership last sent to the other roles of this node. */
  #membership: Membership | undefined;
  #isAdmitted = false;
  #isRepairing = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly replica: Replica,
    private readonly catchUpClient: Pick<CatchUpClient, 'behind' | 'transferProgress' | 'hasLargeResponses' | 'isCopying'>,
    private readonly reportableEnd: (snapshotEnd: number) => number = (end) => end,
  ) {}

  start(): void {
    this.#broadcastMembership();
    this.resumeAcceptor();
    this.reportState();
  }

  /** Reports any change of membership, deadline, format or lag. Call after executing entries. */
  reportChanges(): void {
    const { membership, deadline, format } = this.replica;
    if (membership !== undefined && membership !== this.#membership) {
      emitEvent(this.effects, { event: 'members changed', ...changeOf(membership, this.#membership, this.context.self.node) });
      this.#broadcastMembership();
    }
    if (deadline !== this.#deadline || format !== this.#format || this.catchUpClient.behind !== this.#behind) this.reportState();
  }

  /** Sends the local acceptor the slot from which to deliver chosen entries. */
  resumeAcceptor(): void {
    const { next, format } = this.replica;
    if (this.membershipView.runsRole(this.context.self.node, 'acceptor'))
      this.effects.send(this.context.address('acceptor'), { kind: Kind.resumeLearnerFeed, next, format });
  }

  /** Notifies the local acceptor that a snapshot covers all slots below `next`, so that it need not retain them for this learner. */
  reportSnapshot(next: number): void {
    if (this.membershipView.runsRole(this.context.self.node, 'acceptor'))
      this.effects.send(this.context.address('acceptor'), { kind: Kind.snapshotSaved, next });
  }

  /** Sends this learner's state to the local leader role. */
  reportState(): void {
    const { next, time, deadline, format, barrier: ballot } = this.replica;
    const { behind, transferProgress: fetched, hasLargeResponses } = this.catchUpClient;
    this.#deadline = deadline;
    this.#behind = behind;
    this.#format = format;
    const flags = { ...(this.#isRepairing && { isRepairing: true as const }), ...(hasLargeResponses && { hasLargeResponses }) };
    const state = { next, behind, fetched, time, format, deadline, ballot, ...flags };
    if (this.membershipView.runsRole(this.context.self.node, 'leader'))
      this.effects.send(this.context.address('leader'), { kind: Kind.learnerState, ...state });
  }

  /** Notifies the local leader role that this learner is replacing its damaged or diverged state, and so cannot serve entries to others. */
  repairing(): void {
    this.#isRepairing = true;
    this.reportState();
  }

  /** The progress report is forced, because the state's digest has changed even if its position has not. */
  repaired(snapshotEnd: number): void {
    this.#isRepairing = false;
    this.reportState();
    if (this.membershipView.runsRole(this.context.self.node, 'leader'))
      this.effects.send(this.context.address('leader'), { kind: Kind.localReplicaRepaired });
    this.#lastReport.applied = -1;
    // Discard the result digests that are not reported yet, because they came from the faulty state that was just replaced.
    this.replica.digestLog.discard(this.replica.next);
    this.broadcastProgress(snapshotEnd);
  }

  /** Records that the local acceptor may vote, so that progress reports may include this node's snapshot from now on. */
  admitted(): void {
    this.#isAdmitted = true;
  }

  /** Reports progress to all nodes that may lead. All slots below `snapshotEnd` are in a durable snapshot on this node. */
  broadcastProgress(snapshotEnd: number): void {
    const progress = this.#progress(snapshotEnd);
    const { applied, snapshot } = progress;
    const hasChanged = applied !== this.#lastReport.applied || snapshot !== this.#lastReport.snapshot;
    const repeats = hasChanged ? 0 : this.#lastReport.times + 1;
    this.#lastReport = { applied, snapshot, times: repeats };
    if (this.#mayBackOff && repeats > MAX_BACKOFF_STEPS && repeats % IDLE_REPORT_DIVISOR > 0) return;
    // A new log counts as format 1 until its first barrier, and a digest would convert `initial` by the rules of that format.
    const answers = hasChanged && this.replica.format > 1 ? this.#takeDigests(applied) : undefined;
    const digests = this.replica.health.current.isCopy ? { answers: undefined, ofCopy: answers } : { answers, writes: answers?.writes };
    for (const node of this.membershipView.mayLead) {
      const leader = this.context.address('leader', node);
      this.effects.send(leader, { ...progress, ...digests });
      this.#repeatMembership(leader);
      if (!this.membershipView.runsRole(node, 'learner'))
        this.effects.send(leader, { kind: Kind.nextDeadlineReport, applied, deadline: this.#wantedTick });
    }
  }

  /** Where checksums confirm the writes, only a confirmed state is compared, to find changes that no command has made. */
  #takeDigests(applied: number): ResultDigests | undefined {
    const { chain, digestLog } = this.replica;
    if (!chain.isConfirming) return digestLog.takeReport(applied);
    digestLog.discard(applied);
    return chain.isConfirmed ? digestLog.takeReport(applied) : undefined;
  }

  /** Sends this learner's progress report to one leader that requested it. `snapshotEnd` is the first slot not in a durable snapshot. */
  sendProgress(leader: Address, snapshotEnd: number): void {
    this.effects.send(leader, { ...this.#progress(snapshotEnd), answers: undefined });
    this.#repeatMembership(leader);
  }

  /** A leader without a learner may have restarted since the last change, or missed it. It would then never begin another. */
  #repeatMembership(leader: Address): void {
    if (this.#membership !== undefined && !this.membershipView.learners.includes(leader.node))
      this.effects.send(leader, { kind: Kind.membershipUpdate, membership: this.#membership });
  }

  get #wantedTick(): number | undefined {
    const { deadline } = this.replica;
    return deadline && Math.ceil(deadline);
  }

  /**
   * Reports progress to a leader that requested a snapshot but, as far as this node knows, may not lead any more. Such a leader may be
   * unaware of that. It gets no periodic reports, and would otherwise wait forever.
   */
  replyToFormerLeader(leader: Address, snapshotEnd: number): void {
    if (!this.membershipView.mayLead.includes(leader.node)) this.sendProgress(leader, snapshotEnd);
  }

  /**
   * Builds a progress report. On a voting node the snapshot is untrusted until the local acceptor has gained the right to vote, because
   * this may be a different machine using a member's name. If the real member returned, the snapshot would be gone, and acceptors would
   * have truncated slots that no other node holds.
   */
  #progress(durableEnd: number) {
    const snapshotEnd = this.reportableEnd(durableEnd);
    const { next: applied, format } = this.replica;
    const snapshot = this.#isAdmitted || !this.membershipView.acceptors.includes(this.context.self.node) ? snapshotEnd : 0;
    const by = this.context.generation;
    const untrusted = snapshot < snapshotEnd && { untrustedSnapshot: snapshotEnd };
    const copying = this.catchUpClient.isCopying && { isCopying: true };
    return { kind: Kind.progressReport, applied, snapshot, format: format > 1 ? format : undefined, by, ...untrusted, ...copying } as const;
  }

  /** Time in ms until the next report to all leaders. The interval backs off while nothing changes. */
  get intervalMs(): number {
    return this.#mayBackOff
      ? PROGRESS_REPORT_INTERVAL_MS * REPORT_BACKOFF_FACTOR ** Math.min(this.#lastReport.times, MAX_BACKOFF_STEPS)
      : PROGRESS_REPORT_INTERVAL_MS;
  }

  /** A leader without a local learner depends on regular reports. */
  get #mayBackOff(): boolean {
    return (
      this.catchUpClient.behind === 0 && !this.membershipView.namesLearner && this.membershipView.acceptors.includes(this.context.self.node)
    );
  }

  /**
   * True if the next progress report must be sent early: reports had slowed down while the log was idle, and entries have since been
   * executed. Resets the report interval in that case.
   */
  get isOverdue(): boolean {
    if (this.#lastReport.times === 0 || this.#lastReport.applied === this.replica.next) return false;
    this.#lastReport.times = 0;
    return true;
  }

  /** Sends a new membership from the log to the other roles of this node, and to the leader roles of nodes without a learner. */
  #broadcastMembership(): void {
    const { membership } = this.replica;
    this.#membership = membership;
    if (membership === undefined) return;
    const { mayLead } = this.membershipView;
    this.membershipView.learn(membership);
    const { learners, acceptors } = this.membershipView;
    const own = this.context.self.node;
    const update = { kind: Kind.membershipUpdate, membership } as const;
    for (const role of ['acceptor', 'leader', 'proposer'] as const)
      if (this.membershipView.runsRole(own, role)) this.effects.send(this.context.address(role), update);
    for (const node of mayLead) if (!learners.includes(node)) this.effects.send(this.context.address('leader', node), update);
    if (acceptors.includes(own)) this.resumeAcceptor();
  }
}
