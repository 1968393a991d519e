import type { Address } from '../../../../actor/address.js';
import { formatSlots } from '../../../../replication/divergence/divergence-report.js';
import type { WriteVerification } from '../../../../replication/divergence/write-verification.js';
import { isOutOfRepairs } from '../../../../replication/health/health-transition.js';
import type { ReplicaHealth } from '../../../../replication/health/replica-health.js';
import { Kind } from '../../messages/kinds.js';
import type { ChecksumAt, ChecksumReport, MultiPaxosMessage, Standing } from '../../messages.js';
import { availableMajority, isMajority } from '../../shared/learner-majority.js';
import type { HealthContext } from '../health/health-context.js';
import { ChecksumLog } from './checksum-log.js';
import { type Peer, PeerChecksums } from './peer-checksums.js';
import { SnapshotGuard } from './snapshot-guard.js';

/** Time in ms for which verification may make no progress before a warning is logged. */
const WARN_AFTER_MS = 5000;
/** The value of `#waitingSince` once `WARN_AFTER_MS` has passed and the warning is logged. */
const STALLED = Number.POSITIVE_INFINITY;
/** Max number of disputed slots whose commands a message lists. */
const MAX_DESCRIBED_SLOTS = 3;

/** The services of the learner that owns the verifier. */
export interface VerifierHost {
  /** Returns true while the state was installed from another node and is not in a durable snapshot yet. */
  isUnsaved(): boolean;
  /** Returns a human-readable list of the commands in the slots from `from` to `to`. */
  describe(from: number, to: number): string;
  /** Queues the replay digests for the next disk write. */
  flushDigests(): void;
  /** Abandons the snapshot that the learner is fetching, if any. */
  abandonFetch(): void;
  /** Supplies the message that asks for a report. Nothing can be verified while a peer `cannotVerify`. */
  readonly exchange: { readonly request: MultiPaxosMessage; readonly cannotVerify: boolean };
}

/**
 * The detector behind the `verification` rule of `ReplicaHealth`, which withholds the results of unverified slots. Reports up to which
 * position a majority has durably recorded this replica's write checksum, or that this replica is outvoted. (`RULES.md` §4.10)
 */
export class WriteVerifier {
  log: ChecksumLog;
  readonly #peers: PeerChecksums;
  readonly #snapshotGuard: SnapshotGuard;
  readonly #health: ReplicaHealth;
  /** The latest durable position of this replica, as reported to the peers. */
  #recorded: ChecksumAt | undefined;
  /** The position whose record is being written, if any. */
  #syncing: ChecksumAt | undefined;
  /** True once a position has been verified since this process started. */
  #hasVerified = false;
  /** True if all learners have been outnumbered since this replica's state was last verified or replaced. */
  #isTied = false;
  #standing: Standing = 'verifiable';
  /** True if a peer has requested a report. It may need a later position than this replica does. */
  #isRequested = false;
  #isTimerRunning = false;
  /** Time since which verification has made no progress, or `STALLED`. Undefined if all slots are verified. */
  #waitingSince: number | undefined;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly machine: WriteVerification,
    private readonly host: VerifierHost,
  ) {
    this.#health = healthContext.replica.health;
    this.#peers = new PeerChecksums(healthContext, () => this.log);
    this.#snapshotGuard = new SnapshotGuard(healthContext, this.#peers, () => this.log);
    this.log = new ChecksumLog(healthContext.replica.next, healthContext.context.recovered.aside);
    [this.#recorded] = this.log.changes(this.log.end - 1);
  }

  /** Call at startup, and after `reset` once another node's snapshot is installed. */
  start(): void {
    this.#reportVerified();
    if (this.healthContext.replica.next > 0) this.executed();
    this.healthContext.sendToLearners(this.host.exchange.request);
    this.healthContext.sendToLearners(this.#report);
  }

  /** Drops all checksums, because this replica's belong to an obsolete state. */
  reset(standing: Standing): void {
    this.log = new ChecksumLog();
    this.#peers.dropHistories();
    // The last report of a removed learner can cause one repair. Until then it must outlive a catch-up by snapshot. (rule 8)
    if (standing === 'repairing') this.#peers.dropRemovedLearners();
    this.#recorded = this.#syncing = undefined;
    [this.#standing, this.#isTied] = [standing, false];
    this.#waitingSince = undefined;
    this.#reportVerified();
    this.healthContext.sendToLearners(this.#report);
  }

  /** Adds the checksum at the replica's position, and starts over if a replay contradicts the recorded one. Call after each slot. */
  executed(): void {
    const { next } = this.healthContext.replica;
    const checksum = this.machine.checksum(next);
    if (checksum === undefined) return;
    if ((this.log.at(next) ?? checksum) !== checksum) this.reset('verifiable');
    if (next >= this.log.end) this.log.set(next, checksum);
  }

  onReport(report: ChecksumReport, node: string): void {
    this.#peers.add(report, node);
  }

  onReportRequest(requester: Address): void {
    this.#isRequested = true;
    // Slots without writes advance the position unreported. The other learners need it too: a diverged requester is repaired only once they
    // have verified the position at which it differs.
    this.healthContext.sendToLearners(this.#report, [...new Set([...this.healthContext.peers, requester.node])]);
  }

  /** Called when the record that `update` wrote is durable. */
  onDurable(end: number): void {
    if (this.#syncing?.next !== end) return;
    [this.#recorded, this.#syncing] = [this.#syncing, undefined];
    this.healthContext.sendToLearners(this.#report);
  }

  /** Timer handler: asks the peers for their reports again, in case one was lost. */
  onTimer(): void {
    this.#isTimerRunning = false;
    if ((this.#waitingSince === undefined && !this.#isOutnumbered) || !this.#health.isTrusted) return;
    this.healthContext.sendToLearners(this.host.exchange.request);
    if (this.#waitingSince === undefined || this.healthContext.context.now() - this.#waitingSince < WARN_AFTER_MS) return;
    this.#waitingSince = this.#isBehind ? this.healthContext.context.now() : STALLED;
    if (!this.#isBehind) this.healthContext.context.logger.warn(`${this.stallReason}. Start any node that is down`);
  }

  /** Why results are withheld, if verification has made no progress for `WARN_AFTER_MS`. */
  get stallReason(): string | undefined {
    if (this.#waitingSince !== STALLED || !this.#health.isTrusted || this.#isBehind) return undefined;
    const lagging = this.#peers.all.filter(({ agreedEnd }) => agreedEnd <= this.log.verifiedEnd);
    const states = lagging.map(({ node, differsAt, recordedEnd }) => {
      if (differsAt !== undefined) return `${node} wrote other data`;
      return `${node} ${recordedEnd > this.healthContext.replica.next ? 'is ahead of this node' : 'has not executed them'}`;
    });
    return `results and linearizable reads are withheld until a majority has recorded the writes from slot ${this.log.verifiedEnd} on (${states.join(', ') || 'the local disk is slow'})`;
  }

  /** Records and compares checksums. Call after executing entries, and after each event. */
  update(): void {
    if (!this.#health.isTrusted) return;
    const { context, effects, membershipView, replica, self } = this.healthContext;
    this.#persistChecksums();
    const peers = this.#peers.all;
    const quorum = this.#quorumOf(peers);
    const ends = [
      ...peers.map(({ agreedEnd }) => agreedEnd),
      ...(membershipView.learners.includes(self) ? [this.#recorded?.next ?? 0] : []),
    ];
    // Spec rule "verify: a majority has recorded the same digest"
    const agreedEnd = ends.sort((a, b) => b - a)[quorum - 1] ?? 0;
    const overruling = this.host.exchange.cannotVerify ? [] : this.#overrulingPeers(agreedEnd);
    if (overruling.length > 0) return this.#repairFrom(overruling, false);
    if (agreedEnd > this.log.verifiedEnd) this.#advanceVerifiedEnd(agreedEnd);
    const differing = peers.filter(({ differsAt }) => differsAt !== undefined);
    if (differing.length > ends.length - quorum || differing.some(({ standing }) => standing === 'waived')) this.#breakTie(peers);
    else this.#announceStanding('verifiable');
    this.#reportVerified();
    this.#waitingSince = this.#health.isVerified(replica.next) ? undefined : (this.#waitingSince ?? context.now());
    if (this.#isTimerRunning || (this.#waitingSince === undefined && !this.#isOutnumbered)) return;
    this.#isTimerRunning = true;
    effects.startTimer('verification', this.healthContext.retryMs, { kind: Kind.checksumRetryTimer });
  }

  /** Makes the current position durable and reports it, if it includes slots that need verification. (rule 1) */
  #persistChecksums(): void {
    const [last] = this.log.changes(this.log.end - 1);
    if (last === undefined || last.next === this.#recorded?.next || this.#syncing !== undefined || this.host.isUnsaved()) return;
    const { next = 0, checksum } = this.#recorded ?? {};
    const isRequired = this.#health.requiredEnd > next;
    if (last.checksum === checksum && this.machine.end() <= next) {
      // The slots since the last record ran no application code, and wrote nothing.
      this.#recorded = last;
      if (isRequired) this.healthContext.sendToLearners(this.#report);
    } else if (isRequired || this.#isRequested) {
      [this.#syncing, this.#isRequested] = [last, false];
      if (this.machine.end() > next) this.host.abandonFetch();
      if (this.#standing === 'waived') this.log.waivedEnd = last.next;
      this.host.flushDigests();
      this.healthContext.effects.setAside(this.log.takeRecord(), { kind: Kind.checksumsDurable, end: last.next });
    }
  }

  #quorumOf(peers: readonly Peer[]): number {
    const reached = Math.max(this.log.verifiedEnd, this.#health.current.loadedEnd);
    const behind = peers.flatMap(({ node, standing, recordedEnd }) => (standing !== undefined && recordedEnd < reached ? [node] : []));
    return availableMajority(this.healthContext.membershipView, this.#peers.down, behind);
  }

  #advanceVerifiedEnd(verifiedEnd: number): void {
    const isFirstOfCopy = this.log.verifiedEnd === 0 && this.#health.current.loadedEnd > 0 && !this.host.isUnsaved();
    this.log.verified(verifiedEnd);
    [this.#hasVerified, this.#isTied, this.#waitingSince] = [true, false, undefined];
    if (!isFirstOfCopy) return;
    // An idle log brings no further record, and a restart would again find an unverified copy that this node may not donate.
    this.host.flushDigests();
    this.healthContext.effects.setAside(this.log.takeRecord(), { kind: Kind.continueExecution });
  }

  /**
   * Returns the learners that have verified another checksum, if this replica must yield to them: they are a majority, one has just been
   * removed, or this replica is about to verify the position of one, since a quorum agrees with it up to `agreedEnd`. (rules 4 and 8)
   */
  #overrulingPeers(agreedEnd: number): readonly string[] {
    const { peers, membershipView } = this.healthContext;
    const claims = [...this.#peers.reports].flatMap(([node, { verifiedEnd: end, verifiedChecksum }]) => {
      const isKnown = peers.includes(node) || membershipView.membership.before?.members.some((member) => member.node === node);
      const own = this.log.at(end);
      return isKnown && own !== undefined && verifiedChecksum !== undefined ? [{ node, end, isSame: own === verifiedChecksum }] : [];
    });
    const confirmedEnd = Math.max(this.log.verifiedEnd, ...claims.map(({ end, isSame }) => (isSame ? end : 0)));
    const rivals = claims.filter(({ end, isSame }) => !isSame && end >= confirmedEnd);
    const isDecisive = rivals.some(({ node, end }) => end > confirmedEnd && (end <= agreedEnd || !peers.includes(node)));
    return isDecisive || isMajority(rivals.length, membershipView) ? rivals.map(({ node }) => node).sort() : [];
  }

  /** Once all learners are outnumbered, and know each other's checksums, the highest verified position wins. (rules 5 and 7) */
  #breakTie(peers: readonly Peer[]): void {
    if (this.#standing === 'waived' || peers.some(({ standing }) => standing === 'waived')) return this.#waiveVerification();
    this.#announceStanding(peers.every(({ standing }) => standing === 'outnumbered' || standing === 'ranked') ? 'ranked' : 'outnumbered');
    this.#isTied ||= this.#standing === 'ranked';
    if (!peers.every(({ standing }) => standing === 'ranked')) return;
    const ranking = [...peers, { node: this.healthContext.self, verifiedEnd: this.log.verifiedEnd, differsAt: undefined }];
    const [winner] = ranking.sort((a, b) => b.verifiedEnd - a.verifiedEnd || (a.node < b.node ? -1 : 1));
    if (winner?.differsAt === undefined) return;
    const health = this.#health.current;
    const isRepeated = health.repairs.hasLostTie && isOutOfRepairs(health, this.healthContext.context.now());
    if (isRepeated && this.#peers.isRepairFutile) this.#waiveVerification();
    else this.#repairFrom([winner.node], true);
  }

  #announceStanding(standing: Standing): void {
    if (standing === this.#standing) return;
    this.#standing = standing;
    this.healthContext.sendToLearners(this.#report);
    if (standing === 'outnumbered') this.healthContext.sendToLearners(this.host.exchange.request);
  }

  #repairFrom(donors: readonly string[], isTieBreak: boolean): void {
    const reason = isTieBreak
      ? `${this.healthContext.membershipView.learners.toSorted().join(', ')} all diverged from each other at ${this.#disputedSlots}, so a command was changed, or uses a clock or randomness. This node may lack acknowledged writes`
      : `this node executed ${this.#disputedSlots} differently from ${donors.join(' and ')}`;
    this.#health.report({ kind: 'confirmed', cause: 'outvoted', slot: this.log.verifiedEnd, reason, donors, isTie: this.#isTied });
  }

  #waiveVerification(): void {
    if (this.#standing === 'waived') return;
    this.#announceStanding('waived');
    const reason = `${this.healthContext.membershipView.learners.toSorted().join(', ')} wrote different data in ${this.#disputedSlots}, and no majority agrees. All keep running, but acknowledged writes are no longer verified. Check that all nodes run the same program, and that its commands are deterministic`;
    this.healthContext.reportDifference(reason, 'waived');
  }

  /**
   * Returns true if another detector's vote against this replica at position `at` counts, because all `voters` hold the writes that it had
   * verified there. Any other vote may be stale, and would replace acknowledged writes, so the checksums decide instead. (rule 9)
   */
  mayBeOutvotedBy(voters: readonly string[], at: number): boolean {
    const needed = Math.min(at, this.log.verifiedEnd, this.#health.requiredEnd);
    const holdsWrites = ({ standing, agreedEnd, verifiedEnd }: Peer) =>
      standing !== 'repairing' && Math.max(agreedEnd, verifiedEnd) >= needed;
    if (this.#isWaived || (!this.#isOutnumbered && voters.every((node) => holdsWrites(this.#peers.compareWith(node))))) return true;
    this.healthContext.sendToLearners(this.host.exchange.request);
    return false;
  }

  /**
   * True while this replica has unverified writes that another learner contradicts, or that are its first since a restart. A snapshot of
   * them would replace the log entries, so lagging learners would copy the writes instead of checking them. (rule 6)
   */
  get isDisputed(): boolean {
    if (this.#health.isVerified(this.healthContext.replica.next)) return false;
    return (!this.#hasVerified && this.machine.end() > this.#health.current.loadedEnd) || this.#peers.hasContradiction;
  }

  /** Returns false if `node`, which has executed the slots below `next`, must not catch up from this replica's snapshot. (rule 6) */
  maySendSnapshotTo(node: string, next = 0): boolean {
    return this.#isWaived || this.#snapshotGuard.maySendTo(node, next);
  }

  #reportVerified(): void {
    this.#health.report({ kind: 'verified', end: this.#isWaived ? Number.POSITIVE_INFINITY : this.log.verifiedEnd });
  }

  get #disputedSlots(): string {
    const to = Math.min(...this.#peers.all.map(({ differsAt }) => differsAt ?? this.healthContext.replica.next)) - 1;
    const from = Math.min(to, this.log.verifiedEnd || this.#health.current.loadedEnd);
    return formatSlots(from, to, to - from < MAX_DESCRIBED_SLOTS ? this.host.describe(from, to) : '');
  }

  get #report(): ChecksumReport {
    const { verifiedEnd } = this.log;
    const [recorded, verifiedChecksum] = this.#health.isTrusted ? [this.#recorded, this.log.at(verifiedEnd)] : [];
    const changes = this.#isOutnumbered ? this.log.changes(0, (recorded?.next ?? -1) + 1) : [];
    return { kind: Kind.checksumReport, recorded, verifiedEnd, verifiedChecksum, standing: this.#standing, changes };
  }

  /** True if the others have verified slots that this replica lacks, so it waits for its catch-up rather than for them. */
  get #isBehind(): boolean {
    return this.#peers.all.some(({ verifiedEnd }) => verifiedEnd > this.healthContext.replica.next);
  }

  get #isOutnumbered(): boolean {
    return this.#standing === 'outnumbered' || this.#standing === 'ranked';
  }

  get #isWaived(): boolean {
    return this.#standing === 'waived' || this.host.exchange.cannotVerify;
  }
}
