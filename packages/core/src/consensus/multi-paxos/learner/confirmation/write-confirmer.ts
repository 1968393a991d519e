import type { Address } from '../../../../actor/address.js';
import { type ChecksumAt, checksumIn, NO_CHECKSUM } from '../../../../replication/divergence/checksum-chain.js';
import type { Entry } from '../../../../replication/log/entry.js';
import type { DisputeStatus } from '../../../../status/replica-health.js';
import type { ConfirmationReport } from '../../messages/confirmation.js';
import { Kind } from '../../messages/kinds.js';
import { ReplicaProbes } from '../../shared/replica-probes.js';
import type { HealthContext } from '../health/health-context.js';
import type { RecentLog } from '../recent-log.js';
import { ConfirmationGate } from './confirmation-gate.js';
import { DisputeReporter } from './dispute-reporter.js';
import { LocalVoter } from './local-voter.js';
import { OutvotedReplica, type ReplayPolicy } from './outvoted-replica.js';
import type { Peer } from './peer-reports.js';
import { ReportSender } from './report-sender.js';
import { TieBreaker } from './tie-breaker.js';
import { WitnessClient } from './witness-client.js';

/** Interval in ms of the timer that runs while writes are unconfirmed. */
const TICK_MS = 100;
/** Time in ms without progress after which the status and the log say that results are withheld. */
const STALLED_AFTER_MS = 5000;
/** Number of unconfirmed slots at which a replica stops executing. It keeps a checksum for each, also in its snapshots. */
const MAX_UNCONFIRMED_SLOTS = 32_768;

/** Time in ms for which a repair waits for the report of a node that sends no heartbeats. */
const REPORT_TIMEOUT_MS = 1000;

/** The services of the learner that owns the confirmer. */
export interface ConfirmerHost extends ReplayPolicy {
  readonly log: RecentLog;
  isDormant(): boolean;
  /** Returns true while the others are asked to copy this replica's state, on the operator's order. */
  isChosen(): boolean;
  /** Makes a snapshot due. `onStateSaved` must follow once it is durable. */
  saveState(): void;
  /** Asks the donors for their snapshot now. */
  pollDonors(): void;
}

/**
 * Confirms a replica's writes: finds the position up to which a majority has computed the same checksum, and releases what was withheld
 * below it. If the majority has computed another, it has the replica repaired. (`RULES.md` §4.13)
 */
export class WriteConfirmer {
  readonly voter: LocalVoter;
  readonly gate: ConfirmationGate;
  readonly disputes: DisputeReporter;
  readonly outvoted: OutvotedReplica;
  readonly #sender: ReportSender;
  readonly #witnesses: WitnessClient;
  readonly #ties: TieBreaker;
  /** The slots below this one were in the node's log when it started, so it may have executed them before. */
  #recoveredEnd = 0;
  #isTimerRunning = false;
  /** The positions when the timer was started. */
  #lastTick = { head: 0, confirmed: 0 };
  #stalledSince: number | undefined;
  #hasWarned = false;
  #requestedAt = Number.NEGATIVE_INFINITY;
  /** True if callers have seen a state that the other learners may not know to be confirmed. */
  #hasUnannounced = false;
  #isHoldingExecution = false;
  /** The `sequence` of the record at the last snapshot. */
  #snapshotSequence = 0;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly host: ConfirmerHost,
  ) {
    const { context, effects, replica } = healthContext;
    const voter = (this.voter = new LocalVoter(healthContext, host.changedReplay));
    this.gate = new ConfirmationGate(effects, replica.chain, (isReply) => this.#onWithheld(isReply));
    this.disputes = new DisputeReporter(voter, host.log);
    this.outvoted = new OutvotedReplica(voter, this.disputes, host);
    this.#sender = new ReportSender(voter, this.disputes);
    this.#witnesses = new WitnessClient(voter);
    this.#ties = new TieBreaker(voter, this.#sender, this.#witnesses, {
      startedAt: this.disputes.startedAt,
      onTie: () => this.disputes.onTie(),
      onRoundEntered: () => host.saveState(),
    });
    const probes = context.shared?.(ReplicaProbes);
    probes?.gates.set(context.self, this.gate);
    probes?.isConfirming.set(context.self, () => replica.chain.isConfirming);
  }

  /** False in a group that has never confirmed a write. A replica without a state knows of that only from its record or its peers. */
  get #isInUse(): boolean {
    const { chain, record, peers } = this.voter;
    return chain.isActive || record.sequence > 0 || !peers.isEmpty;
  }

  start(): void {
    if (this.#isInUse && this.voter.chain.isEnforced && !this.host.isDormant()) this.#request('report');
    this.update();
  }

  onLogRecovered(end: number): void {
    this.#recoveredEnd = end;
  }

  /** Call after each slot. */
  executed(entry: Entry): void {
    const { chain, record } = this.voter;
    if (!chain.isConfirming) return;
    const { next } = chain.head;
    if (next <= this.#recoveredEnd && next > record.confirmed.next && next === this.healthContext.replica.next)
      this.voter.mayHaveForgotten = true;
    this.#sender.executed(entry);
  }

  /** Handles a slot whose replay differs. Returns true if the replica continues, because no confirmed write is known to have changed. */
  onReplayDiffers(slot: number, mismatch: string): boolean {
    return this.voter.hasReachedClaim || slot >= this.voter.record.confirmed.next || this.outvoted.byOwnRecord(mismatch);
  }

  /** True until the state has arrived at the one that was confirmed before the restart. */
  get isReplayUnproven(): boolean {
    return this.voter.chain.isEnforced && !this.voter.hasReachedClaim;
  }

  onConfirmationReport(report: ConfirmationReport, { node }: Address): void {
    const { chain, peers, record } = this.voter;
    const peer = peers.add(node, report);
    const { promised } = record;
    // Spec rule "adopt: it has promised the round that confirmed the change"
    if (chain.isEnforced && this.#isTrusted(node)) record.promise(report.promised);
    if (report.standing === 'witness') this.#witnesses.onResponse(node);
    this.update();
    if (report.wants !== 'nothing' || record.promised > promised) this.#sender.respond(peer);
  }

  /** Returns true for the members, and for those before the last change. Any other node may hold a state that the group has left behind. */
  #isTrusted(node: string): boolean {
    const { newest, before } = this.healthContext.membershipView.membership;
    return [newest, before].some((configuration) => configuration?.members.some((member) => member.node === node));
  }

  /** Compares, confirms and reports. Call after executing entries. */
  update(): void {
    if (!this.#isInUse) return;
    const { chain } = this.voter;
    if (!chain.isEnforced) return this.#sender.flush('passive');
    if (this.healthContext.replica.health.isTrusted) this.#confirm();
    this.outvoted.update();
    const { standing } = this.#ties;
    this.#ties.update(standing);
    this.#sender.flush(standing === 'outnumbered' ? this.#ties.standing : standing);
    if (!chain.isConfirmed && this.voter.hasState) this.#hasten();
    if (this.#isUnsettled) this.#startTimer();
    if (this.#isHoldingExecution && !this.holdsExecution()) this.healthContext.wake();
  }

  /** Returns true while too many slots are unconfirmed, unless the replica must execute more to reach a vote or a claim. */
  holdsExecution(): boolean {
    const { chain, peers, record } = this.voter;
    if (chain.unconfirmed.length < MAX_UNCONFIRMED_SLOTS) return (this.#isHoldingExecution = false);
    const known = [...peers.all].flatMap(({ report, votedEnd }) => [report.confirmed.next, votedEnd]);
    return (this.#isHoldingExecution = Math.max(record.vote.next, record.confirmed.next, ...known) <= this.healthContext.replica.next);
  }

  /** Call after each snapshot. Writes the record again if nothing has changed it since the previous one, and returns true if so. */
  rewriteIdleRecord(): boolean {
    const { record } = this.voter;
    const isIdle = record.sequence > 0 && record.sequence === this.#snapshotSequence;
    if (isIdle) record.rewrite();
    this.#snapshotSequence = record.sequence;
    return isIdle;
  }

  #confirm(): void {
    const { voter } = this;
    const { chain, electorates, peers } = voter;
    const rival = peers.compareVotes();
    if (rival !== undefined) this.disputes.onDifference([rival.node], rival.differsAt);
    const { confirmed } = chain;
    if (!this.host.isChosen() && !this.#adoptClaims()) return;
    // A claim narrows the slots in which the difference can lie.
    if (rival !== undefined && chain.confirmed !== confirmed) this.disputes.onDifference([rival.node], rival.differsAt);
    if (voter.mayHaveForgotten) voter.recall();
    if (!chain.isConfirmed && voter.mayCount) {
      const [{ self }, ownEnd] = [this.healthContext, voter.mayVote ? chain.head.next : 0];
      const endOf = (node: string): number => (node === self ? ownEnd : (peers.get(node)?.agreedEnd ?? 0));
      // Spec rule "confirm: a majority has voted for its checksum in its round"
      chain.confirm(Math.min(electorates.current.majorityEnd(endOf, confirmed.next), electorates.limit));
    }
    if (chain.confirmed === confirmed) return;
    voter.persist();
    this.#stalledSince = undefined;
    if (this.gate.release()) this.#hasUnannounced = true;
    // A snapshot or a draft may have waited for this.
    if (confirmed.next < chain.membersEnd || !chain.isActive || this.#sender.standing !== 'agreeing') this.healthContext.wake();
  }

  /** Takes over the positions that others, or this replica before its restart, have confirmed. Returns false if it is outvoted. */
  #adoptClaims(): boolean {
    const { chain, peers, record } = this.voter;
    if (!this.voter.hasReachedClaim && this.#adopt(record.confirmed) === 'differs' && !this.outvoted.byOwnRecord()) return false;
    for (const peer of peers.all) {
      if (peer.pendingClaim === undefined) continue;
      const { round, standing } = peer.report;
      // Spec rule "join: the round is later than its own, and it has promised no higher one"
      const isLater = round > chain.round && round >= record.promised;
      const hasWinningState = isLater && standing !== 'stateless' && standing !== 'witness' && this.#isTrusted(peer.node);
      if (!(hasWinningState ? this.#joinRound(peer.node, peer.pendingClaim) : this.#adoptClaimOf(peer))) return false;
    }
    return true;
  }

  /** Enters the round of `report` once this replica has reached its vote with the same checksum. Returns false if it is outvoted. */
  #joinRound(node: string, { round, votes, confirmed }: ConfirmationReport): boolean {
    const { health } = this.healthContext.replica;
    const vote = votes.at(-1) ?? NO_CHECKSUM;
    const canCompare = vote.next > 0 && health.current.status.state !== 'quarantined';
    // Spec rule "join: its state includes a vote of that round"
    const outcomes = [confirmed, vote].map((each) => this.#adopt(each, false));
    if (!canCompare || outcomes.includes('differs')) return this.outvoted.byRound(node);
    if (!outcomes.includes('ahead') && this.voter.hasReachedClaim && health.isServing) this.#ties.enterRound(round);
    return true;
  }

  #adoptClaimOf(peer: Peer): boolean {
    const { chain } = this.voter;
    for (let claim = peer.pendingClaim; claim !== undefined; claim = peer.pendingClaim = claim === peer.report ? undefined : peer.report) {
      const { round, confirmed, standing } = claim;
      if (round < chain.round || confirmed.next <= chain.confirmed.next || !this.#isTrusted(peer.node)) continue;
      // A witness takes no part in a tie-break, so its claim may be void by now. It can only refute a state.
      const isWitness = standing === 'witness';
      if (isWitness && (this.voter.hasYielded || this.host.changedReplay === 'accept')) continue;
      const outcome = this.#adopt(confirmed, !isWitness);
      if (outcome === 'ahead') return true;
      if (outcome === 'differs') return this.outvoted.byClaim(peer.node, confirmed, confirmed.next <= this.#recoveredEnd);
    }
    return true;
  }

  #adopt({ next, checksum }: ChecksumAt, isProof = true): 'ahead' | 'same' | 'differs' {
    if (next > this.healthContext.replica.next) return 'ahead';
    if (checksumIn(this.voter.chain, next) !== checksum) return 'differs';
    if (isProof) this.voter.chain.confirm(next);
    return 'same';
  }

  #onWithheld(isReply: boolean): void {
    if (!isReply || this.voter.peers.hasPassive) this.#sender.subscribe();
    if (!isReply) this.#witnesses.askIfNeeded();
  }

  /** True if something waits for the unconfirmed writes. */
  get #isAwaited(): boolean {
    const { chain } = this.voter;
    return this.gate.isWithholding || this.#sender.isFollowed || chain.confirmed.next < chain.membersEnd;
  }

  /** Fetches the votes that would not arrive in time by themselves. */
  #hasten(): void {
    const { chain } = this.voter;
    if (this.#sender.isFollowed || chain.confirmed.next < chain.membersEnd) this.#sender.subscribe();
    if (this.#stalledSince !== undefined || this.#isAwaited) this.#witnesses.askIfNeeded();
  }

  get #isUnsettled(): boolean {
    const { chain, hasYielded } = this.voter;
    return !chain.isConfirmed || hasYielded || this.#hasUnannounced || this.outvoted.isRepairing;
  }

  #startTimer(): void {
    if (this.#isTimerRunning) return;
    const { head, confirmed } = this.voter.chain;
    this.#isTimerRunning = true;
    this.#lastTick = { head: head.next, confirmed: confirmed.next };
    this.healthContext.effects.startTimer('synod:confirmation', TICK_MS, { kind: Kind.confirmationTimer });
  }

  onConfirmationTimer(): void {
    const { context, retryMs } = this.healthContext;
    const { chain, peers, hasYielded } = this.voter;
    this.#isTimerRunning = false;
    if (this.host.isDormant()) return;
    if (this.#hasUnannounced) this.#sender.broadcast();
    this.#hasUnannounced = false;
    this.#witnesses.onTimer(this.#isAwaited || this.#stalledSince !== undefined ? this.#lastTick.head : 0);
    const now = context.now();
    const hasWaited = chain.confirmed.next === this.#lastTick.confirmed && chain.confirmed.next < this.#lastTick.head;
    this.#stalledSince = hasWaited || hasYielded || this.outvoted.isRepairing ? (this.#stalledSince ?? now) : undefined;
    const stalledMs = now - (this.#stalledSince ?? Number.POSITIVE_INFINITY);
    const isUrgent = this.#isAwaited || this.#sender.standing !== 'agreeing' || this.voter.mayHaveForgotten;
    if (stalledMs >= (isUrgent ? 0 : TICK_MS) && now >= this.#requestedAt + retryMs)
      this.#request(this.#isAwaited ? 'subscription' : 'report');
    this.disputes.setMissing(stalledMs >= TICK_MS ? this.#ties.neededReplicas : []);
    if (this.stallReason !== undefined && !this.#hasWarned) context.logger.warn(this.stallReason);
    this.#hasWarned = this.stallReason !== undefined;
    peers.retain((node) => this.#isTrusted(node));
    this.update();
    if (this.#stalledSince !== undefined) this.#startTimer();
  }

  #request(wants: 'report' | 'subscription'): void {
    this.#requestedAt = this.healthContext.context.now();
    this.healthContext.context.watchNodes?.();
    this.#sender.request(wants);
    this.#witnesses.poll();
  }

  /** Call when the state has been found to be wrong, by any detector. */
  onRepairStart(): void {
    this.gate.clear();
    if (this.#isInUse) this.#sender.flush(this.#ties.standing);
  }

  /** Call when another replica's snapshot has replaced the state. */
  afterInstall(): void {
    this.gate.clear();
    this.outvoted.reset();
    this.voter.onInstalled();
    this.#stalledSince = undefined;
  }

  /** Call when the last state that was installed, or has entered a round, is in a durable snapshot. */
  onStateSaved(): void {
    if (!this.voter.isUnsaved) return;
    this.voter.onSaved();
    this.update();
    if (this.#isInUse && this.voter.chain.isEnforced) this.#request('report');
  }

  /**
   * Checks that this replica's state includes every write that a responding node knows to be confirmed. Call it repeatedly from `since` on,
   * and then `onChosen` or `withdraw`. A claim that contradicts the state outvotes it meanwhile, as always.
   */
  checkClaims(since: number): 'pending' | 'superseded' | 'included' {
    const { chain, electorates, peers, record } = this.voter;
    if (!chain.isConfirming) return 'included';
    const { context, self } = this.healthContext;
    const { learners, witnesses } = electorates.current;
    const isSilent = (node: string): boolean => node === self || (peers.isDown(node) && context.now() >= since + REPORT_TIMEOUT_MS);
    const haveAll = (nodes: readonly string[], test: (peer: Peer) => boolean): boolean =>
      nodes.map((node) => [node, peers.get(node)] as const).every(([node, peer]) => isSilent(node) || (peer !== undefined && test(peer)));
    // The promises stop all confirmations, so a state that the reports already refute must not ask for them.
    const haveReported = this.voter.hasReachedClaim && haveAll([...learners, ...witnesses], ({ heardAt }) => heardAt > since);
    if (haveReported && !this.#ties.nominate()) return 'superseded';
    const havePromised =
      haveReported && haveAll(learners, ({ report }) => report.standing === 'passive' || report.promised === record.promised);
    if (havePromised && [...peers.all].every(({ pendingClaim }) => pendingClaim === undefined)) return 'included';
    this.#request('report');
    return 'pending';
  }

  /** Ends `checkClaims` without a choice. A tie-break then completes the round. */
  withdraw(): void {
    this.#ties.withdraw();
    this.update();
  }

  /** Makes this replica's state the group's, on the operator's order. */
  onChosen(): void {
    const { chain, record } = this.voter;
    if (!chain.isConfirming) return;
    this.outvoted.reset();
    record.setVote(NO_CHECKSUM);
    this.#ties.force();
    this.gate.clear();
  }

  /** True while a snapshot would erase the state that a replay must still be checked against, or complete a change of members too early. */
  get forbidsSnapshot(): boolean {
    const { chain, isUnsaved } = this.voter;
    if (!chain.isEnforced || isUnsaved) return false;
    return !this.voter.hasReachedClaim || !this.voter.honorsVote || chain.confirmed.next < chain.membersEnd;
  }

  /**
   * Returns how much of a snapshot of the slots below `end` may be reported to the leaders. On these reports they truncate the log,
   * which a lagging winner of a tie still needs, and end a change of members, after which the old voters confirm nothing more.
   */
  reportableEnd(end: number): number {
    const { chain, isUnsaved } = this.voter;
    if (!chain.isConfirming) return end;
    // Spec rule "settle: a majority of the new voters, or all their replicas, have confirmed the change"
    if (isUnsaved && this.healthContext.membershipView.pendingChange !== undefined) return 0;
    return Math.min(end, (chain.unconfirmed[0]?.next ?? Number.POSITIVE_INFINITY) - 1);
  }

  /** True while the state has a round in which this replica may not vote yet, so that it must not be copied. */
  get forbidsCopy(): boolean {
    const { chain, record } = this.voter;
    return chain.isEnforced && chain.round > record.round;
  }

  /** Why results are withheld, if that will not end by itself. */
  get stallReason(): string | undefined {
    const { chain, electorates, peers, hasState } = this.voter;
    const { context, replica, self } = this.healthContext;
    const isStalled = hasState && context.now() - (this.#stalledSince ?? Number.POSITIVE_INFINITY) >= STALLED_AFTER_MS;
    if (!isStalled || [...peers.all].some(({ report }) => report.confirmed.next > replica.next)) return this.disputes.blockedReason;
    const lagging = electorates.current.voters.filter((node) => node !== self && (peers.get(node)?.agreedEnd ?? 0) <= chain.confirmed.next);
    const stateOf = (node: string): string =>
      `${node} ${peers.isDown(node) ? 'is down' : peers.differs(node) ? 'has made other writes' : 'has not reported them'}`;
    return (
      this.disputes.blockedReason ??
      `results and linearizable reads are withheld until a majority has confirmed the writes from slot ${chain.confirmed.next} on (${lagging.map(stateOf).join(', ') || 'this node is still saving its state'})`
    );
  }

  get status(): DisputeStatus | undefined {
    return this.disputes.status(this.#sender.standing !== 'agreeing');
  }
}
