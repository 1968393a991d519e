import type { Address } from '../../../../actor/address.js';
import { formatSlots } from '../../../../replication/divergence/divergence-report.js';
import type { WriteVerification } from '../../../../replication/divergence/write-verification.js';
import { isOutOfRepairs } from '../../../../replication/health/health-transition.js';
import type { ReplicaHealth } from '../../../../replication/health/replica-health.js';
import { type HealthContext, reportDifference } from '../../health/health-context.js';
import { availableMajority, majorityOf } from '../../health/majority.js';
import { REPORT_REQUEST } from '../../legacy/report-request.js';
import type { ChecksumAt, ChecksumReport, Standing } from '../../messages.js';
import type { ReplayCheck } from '../../replay/replay-check.js';
import { ChecksumLog } from './checksum-log.js';
import { allReport, mayBeOutvoted, overrulingPeers, tieBreakWinner, verifiedMajority } from './disagreement.js';
import { PeerChecksums } from './peer-checksums.js';

/** Time in ms without a heartbeat after which a learner counts as down. */
const DOWN_AFTER_MS = 1000;
/** Time in ms for which verification may make no progress before a warning is logged. */
const WARN_AFTER_MS = 5000;
/** Max number of disputed slots whose commands a message lists. */
const MAX_DESCRIBED_SLOTS = 3;

/** Another detector's finding that a majority contradicts this replica. */
interface Vote {
  readonly voters: readonly string[];
  /** The position up to which the voters must hold the verified writes. */
  readonly needs: number;
  readonly count: () => void;
}

/** The callbacks of the learner that owns the verifier. */
export interface VerifierHost {
  /** Returns true while the state was installed from another node and is not in a durable snapshot yet. */
  isUnsaved(): boolean;
  /** Returns a human-readable list of the commands in the slots from `from` to `to`. */
  describe(from: number, to: number): string;
}

/**
 * Reports to a replica's health up to which position a majority of the learners has durably recorded the same write checksum, or that this
 * replica is outvoted. Later results are withheld, so a changed program cannot undo an acknowledged command unnoticed. Only for state
 * machines with `verification`. (`RULES.md` §4.10)
 */
export class WriteVerifier {
  readonly #log: ChecksumLog;
  readonly #peers = new Map<string, PeerChecksums>();
  /** The learners that the last membership change removed. They may hold the only verified state. */
  readonly #formerPeers = new Map<string, PeerChecksums>();
  readonly #startedAt: number;
  readonly #health: ReplicaHealth;
  /** The latest vote against this replica, while it waits for the reports of its voters. */
  #vote: Vote | undefined;
  /** The latest durable position of this replica, as reported to the peers. */
  #recorded: ChecksumAt | undefined;
  /** The position whose record is being written, if any. */
  #syncing: ChecksumAt | undefined;
  /** True once a position has been verified since this process started. */
  #hasVerified = false;
  /** True if the last repair was from the winner of a tie-break rather than from a majority. */
  #hasLostTieBreak = false;
  #standing: Standing = 'verifiable';
  /** True if a peer has requested a report. It may need a later position than this replica does. */
  #isRequested = false;
  #hasReportedWaiver = false;
  #isTimerRunning = false;
  /** Time since which verification has made no progress, or Infinity once that has been logged. Undefined if all slots are verified. */
  #waitingSince: number | undefined;

  constructor(
    private readonly shared: HealthContext,
    private readonly machine: WriteVerification,
    private readonly replay: Pick<ReplayCheck, 'flush'>,
    private readonly host: VerifierHost,
  ) {
    const { context, replica } = shared;
    this.#health = replica.health;
    this.#startedAt = context.now();
    this.#log = new ChecksumLog(context.recovered.aside, replica.next);
    this.#recorded = this.#log.history.last;
  }

  /** The records that must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    return this.#log.records;
  }

  /**
   * Calls `count` for another detector's vote against this replica, once all `voters` are known to hold the writes that it has verified.
   * Any other vote may be stale, and would replace acknowledged writes. It is dropped, and the checksums decide. (`RULES.md` §4.10, rule 9)
   */
  admitVote(voters: readonly string[], count: () => void): void {
    if (this.#standing === 'waived' || this.shared.peers.some((node) => this.#peer(node).isLegacy)) return count();
    const vote = { voters, needs: Math.min(this.#verifiedEnd, this.#health.requiredEnd), count };
    this.#vote = vote;
    this.#decideVote();
    if (this.#vote === vote) this.shared.sendToLearners(REPORT_REQUEST);
  }

  #decideVote(): void {
    if (this.#vote === undefined) return;
    const { voters, needs, count } = this.#vote;
    const peers = voters.map((node) => this.#peers.get(node));
    const isStale = this.#isOutnumbered || peers.some((peer) => peer?.report?.standing === 'repairing');
    if (!isStale && !peers.every((peer) => (peer?.heldEnd ?? 0) >= needs)) return;
    this.#vote = undefined;
    if (!isStale) count();
  }

  /**
   * True while this replica has unverified writes that another learner contradicts, or that are its first since a restart. A snapshot of
   * them would replace the log entries, so lagging learners would copy the writes instead of checking them.
   */
  get isDisputed(): boolean {
    if (this.#health.isVerified(this.shared.replica.next)) return false;
    if (!this.#hasVerified && this.machine.end() > this.#health.current.loadedEnd) return true;
    return this.#isContradicted;
  }

  /** Returns false if the learner on `node` must not catch up from this replica's snapshot, which may lack acknowledged writes. */
  mayDonate(node: string): boolean {
    if (this.#health.isVerified(this.shared.replica.next) || this.#peers.get(node)?.report?.standing === 'repairing') return true;
    const isUnverifiedCopy = this.#log.history.at(this.#verifiedEnd) === undefined && this.#health.current.loadedEnd > this.#verifiedEnd;
    if (!this.#isContradicted && !isUnverifiedCopy) return true;
    return !mayBeOutvoted(this.#verifiedEnd, new Map(this.shared.peers.map((other) => [other, this.#peer(other)])));
  }

  start(): void {
    this.#reportVerified();
    if (this.shared.replica.next > 0) this.executed();
    this.shared.sendToLearners(REPORT_REQUEST);
    this.shared.sendToLearners(this.#report);
  }

  /** Records the checksum at the replica's position. Call after each slot. */
  executed(): void {
    const { next } = this.shared.replica;
    const checksum = this.machine.checksum(next);
    if (checksum !== undefined && !this.#log.add({ next, checksum })) this.#forgetComparisons('verifiable');
  }

  /** Starts over, because the state was replaced with another node's snapshot. */
  installed(): void {
    this.#discard('verifiable');
    this.executed();
    this.shared.sendToLearners(REPORT_REQUEST);
  }

  /** Notes that this replica's state is wrong, and is being replaced. */
  repairing(): void {
    this.#discard('repairing');
  }

  /** Drops the checksums, because they belong to an obsolete state. */
  #discard(standing: Standing): void {
    this.#vote = undefined;
    this.#formerPeers.clear();
    this.#log.clear();
    this.#forgetComparisons(standing);
  }

  #forgetComparisons(standing: Standing): void {
    for (const peer of this.#peers.values()) peer.reset();
    this.#recorded = this.#syncing = undefined;
    this.#standing = standing;
    this.#reportVerified();
    this.shared.sendToLearners(this.#report);
  }

  #reportVerified(): void {
    this.#health.report({ kind: 'verified', end: this.#standing === 'waived' ? Number.POSITIVE_INFINITY : this.#verifiedEnd });
  }

  onReport(report: ChecksumReport, node: string): void {
    this.#peer(node).add(report);
  }

  onLegacyResponse(node: string): void {
    this.#peer(node).markLegacy();
  }

  onReportRequest(requester: Address): void {
    this.#isRequested = true;
    // Slots without writes advance the position unreported. The other learners need it too: a diverged requester is repaired only once they
    // have verified the position at which it differs.
    this.shared.sendToLearners(this.#report);
    if (!this.shared.peers.includes(requester.node)) this.shared.effects.send(requester, this.#report);
  }

  /** Called when the record that `update` wrote is durable. */
  onDurable(end: number): void {
    if (this.#syncing?.next !== end) return;
    this.#publish(this.#syncing);
    this.#syncing = undefined;
  }

  /** Timer handler: asks the peers for their reports again, in case one was lost. */
  onTimer(): void {
    this.#isTimerRunning = false;
    if (!this.#needsReports || !this.#health.isTrusted) return;
    this.shared.sendToLearners(REPORT_REQUEST);
    if (this.#waitingSince === undefined || this.shared.context.now() - this.#waitingSince < WARN_AFTER_MS) return;
    this.#waitingSince = Number.POSITIVE_INFINITY;
    const lagging = this.shared.peers.filter((node) => this.#peer(node).agreedEnd <= this.#verifiedEnd);
    const states = lagging.map(
      (node) => `${node} ${this.#peer(node).differsAt === undefined ? 'has not executed them' : 'wrote other data'}`,
    );
    this.shared.context.logger.warn(
      `results and linearizable reads are withheld until a majority has recorded the writes from slot ${this.#verifiedEnd} on (${states.join(', ') || 'the local disk is slow'}). Start any node that is down`,
    );
  }

  /** Records and compares checksums. Call after executing entries, and after each event. */
  update(): void {
    if (!this.#health.isTrusted) return;
    this.#record();
    this.#removeNonMembers();
    const formerDonors = overrulingPeers(this.#log, this.shared.replica.next, this.#formerPeers);
    if (formerDonors.length > 0) return this.#repair(formerDonors, false);
    const peers = this.shared.peers.map((node) => this.#peer(node));
    for (const peer of peers) peer.compare(this.#log.history);
    const quorum = this.#quorum;
    const ends = peers.map(({ isLegacy, agreedEnd }) => (isLegacy ? this.shared.replica.next : agreedEnd));
    if (this.shared.roster.learners.includes(this.shared.self)) ends.push(this.#recorded?.next ?? 0);
    const agreedEnd = ends.sort((a, b) => b - a)[quorum - 1] ?? 0;
    // Spec rule "verify: a majority has recorded the same digest"
    if (agreedEnd > this.#verifiedEnd) {
      const overruling = overrulingPeers(this.#log, agreedEnd, this.#peers);
      if (overruling.length > 0) return this.#repair(overruling, false);
      this.#advance(agreedEnd);
    }
    const differing = peers.filter(({ differsAt }) => differsAt !== undefined);
    if (differing.length > ends.length - quorum || differing.some(({ report }) => report?.standing === 'waived'))
      this.#resolveDisagreement();
    else this.#setStanding('verifiable');
    this.#reportVerified();
    if (this.#health.isVerified(this.shared.replica.next)) this.#waitingSince = undefined;
    else this.#waitingSince ??= this.shared.context.now();
    this.#decideVote();
    if (this.#isTimerRunning || !this.#needsReports) return;
    this.#isTimerRunning = true;
    this.shared.effects.startTimer('verification', this.shared.retryMs, { kind: 'verificationTimer' });
  }

  #removeNonMembers(): void {
    for (const [node, peer] of this.#peers) {
      if (this.shared.roster.learners.includes(node)) continue;
      this.#peers.delete(node);
      if (this.shared.roster.membership.before?.members.some((member) => member.node === node)) this.#formerPeers.set(node, peer);
    }
  }

  get #quorum(): number {
    const others = this.shared.peers;
    const downBefore = this.shared.context.now() - DOWN_AFTER_MS;
    const down = others.filter((node) => (this.shared.context.pulseOf?.(node)?.at ?? this.#startedAt) < downBefore);
    const reached = Math.max(this.#verifiedEnd, this.#health.current.loadedEnd);
    const behind = others.filter((node) => this.#peer(node).isBehind(reached));
    return availableMajority(this.shared.roster, down, behind);
  }

  /** Makes the current position durable and reports it, if it includes slots that need verification. */
  #record(): void {
    const { last } = this.#log.history;
    if (last === undefined || last.next === this.#recorded?.next || this.#syncing !== undefined || this.host.isUnsaved()) return;
    const { next = 0, checksum } = this.#recorded ?? {};
    const isRequired = this.#health.requiredEnd > next;
    if (last.checksum === checksum && this.machine.end() <= next) {
      // The slots since the last record ran no application code, and wrote nothing.
      if (isRequired) this.#publish(last);
      else this.#recorded = last;
    } else if (isRequired || this.#isRequested) {
      this.#syncing = last;
      this.#isRequested = false;
      // The replay digests join this write.
      this.replay.flush();
      this.shared.effects.setAside(this.#log.takeRecord(), { kind: 'checksumsDurable', end: last.next });
    }
  }

  #publish(recorded: ChecksumAt): void {
    this.#recorded = recorded;
    this.shared.sendToLearners(this.#report);
  }

  #advance(verifiedEnd: number): void {
    const isFirstOfCopy = this.#verifiedEnd === 0 && this.#health.current.loadedEnd > 0 && !this.host.isUnsaved();
    this.#log.verified(verifiedEnd);
    if (isFirstOfCopy) {
      // An idle log brings no further record, and a restart would again find an unverified copy that this node may not donate.
      this.replay.flush();
      this.shared.effects.setAside(this.#log.takeRecord(), { kind: 'proceed' });
    }
    this.#hasVerified = true;
    this.#waitingSince = undefined;
  }

  #setStanding(standing: Standing): void {
    if (standing === this.#standing) return;
    this.#standing = standing;
    this.shared.sendToLearners(this.#report);
    if (standing === 'outnumbered') this.shared.sendToLearners(REPORT_REQUEST);
  }

  /** Decides what to do now that so many learners differ from this replica that it cannot be verified. */
  #resolveDisagreement(): void {
    const peers = this.#peers;
    const majority = verifiedMajority(this.#verifiedEnd, peers, majorityOf(this.shared.roster));
    if (majority !== undefined) return this.#repair(majority, false);
    if (this.#standing === 'waived' || [...peers.values()].some(({ report }) => report?.standing === 'waived')) return this.#waive();
    this.#setStanding(allReport(peers, 'outnumbered', 'ranked') ? 'ranked' : 'outnumbered');
    if (!allReport(peers, 'ranked')) return;
    const winner = tieBreakWinner(this.shared.self, this.#verifiedEnd, peers);
    if (peers.get(winner)?.differsAt === undefined) return;
    if (this.#hasLostTieBreak && isOutOfRepairs(this.#health.current, this.shared.context.now())) this.#waive();
    else this.#repair([winner], true);
  }

  #repair(donors: readonly string[], isTieBreak: boolean): void {
    this.#hasLostTieBreak = isTieBreak;
    const reason = isTieBreak
      ? `${this.#allNodes} all diverged from each other at ${this.#disputedSlots}, so a command was changed, or uses a clock or randomness. This node may lack acknowledged writes`
      : `this node executed ${this.#disputedSlots} differently from ${donors.join(' and ')}`;
    this.#health.report({ kind: 'confirmed', cause: 'outvoted', slot: this.#verifiedEnd, reason, donors });
  }

  #waive(): void {
    this.#setStanding('waived');
    if (this.#hasReportedWaiver) return;
    this.#hasReportedWaiver = true;
    const reason = `${this.#allNodes} wrote different data in ${this.#disputedSlots}, and no majority agrees. All keep running, but acknowledged writes are no longer verified. Check that all nodes run the same program, and that its commands are deterministic`;
    reportDifference(this.shared, reason);
  }

  get #disputedSlots(): string {
    const to = Math.min(...this.shared.peers.map((node) => this.#peer(node).differsAt ?? this.shared.replica.next)) - 1;
    const from = Math.min(to, this.#verifiedEnd || this.#health.current.loadedEnd);
    return formatSlots(from, to, to - from < MAX_DESCRIBED_SLOTS ? this.host.describe(from, to) : '');
  }

  get #report(): ChecksumReport {
    return {
      kind: 'checksumReport',
      recorded: this.#health.isTrusted ? this.#recorded : undefined,
      verifiedEnd: this.#verifiedEnd,
      verifiedChecksum: this.#health.isTrusted ? this.#log.history.at(this.#verifiedEnd) : undefined,
      standing: this.#standing,
      changes: this.#isOutnumbered ? this.#log.history.between(-1, this.#recorded?.next ?? -1) : [],
    };
  }

  get #needsReports(): boolean {
    return this.#waitingSince !== undefined || this.#isOutnumbered;
  }

  get #isContradicted(): boolean {
    return this.shared.peers.some((node) => (this.#peer(node).differsAt ?? 0) > this.#verifiedEnd);
  }

  get #verifiedEnd(): number {
    return this.#log.verifiedEnd;
  }

  get #isOutnumbered(): boolean {
    return this.#standing === 'outnumbered' || this.#standing === 'ranked';
  }

  get #allNodes(): string {
    return this.shared.roster.learners.toSorted().join(', ');
  }

  #peer(node: string): PeerChecksums {
    let peer = this.#peers.get(node);
    if (peer === undefined) this.#peers.set(node, (peer = new PeerChecksums()));
    return peer;
  }
}
