import {
  allDivergedMessage,
  describeDifference,
  formatSlots,
  resultsDivergedMessage,
} from '../../../../replication/divergence/divergence-report.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { skippedCommandsIn } from '../../../../replication/log/skipped-commands.js';
import type { Finding, SplitStatus } from '../../../../status/replica-health.js';
import { Kind } from '../../messages/kinds.js';
import { MARK_REQUEST } from '../../messages/leader.js';
import type { DigestMismatch, StateDigest } from '../../messages.js';
import { DigestTable } from '../../shared/digest-table.js';
import type { Vote } from '../../shared/learner-majority.js';
import type { ConfirmationGate } from '../confirmation/confirmation-gate.js';
import type { HealthContext } from '../health/health-context.js';
import type { RecentLog } from '../recent-log.js';
import type { AuditSchedule } from './audit-schedule.js';
import type { StateHasher } from './state-hasher.js';

/** Time in ms without progress after which a comparison ends undecided. */
const TIMEOUT_MS = 10_000;
/** Number of hashes retained per learner, which bounds how many scans one learner may be ahead of another. */
const MAX_HASHES_PER_LEARNER = 16;

/** The outcome of a comparison: this replica has the `majority`'s state, or another (`minority`), or no state has a majority (`split`). */
type StateVerdict = 'majority' | 'minority' | 'split' | 'unknown';

/** The difference that is reported if the states could not be compared. */
const DIGESTS_DIFFER = 'The digests of the results, writes or states differ';

const isOutvoted = (dispute?: DigestMismatch): boolean => dispute?.finding === 'results outvoted' || dispute?.finding === 'state outvoted';

/**
 * Finds out whether a replica has diverged: all learners hash their states at a slot that the log marks. The hashes decide a dispute about
 * digests, because results may contain a clock reading, and different writes may lead to the same state. Only if they cannot be compared
 * do the digests decide. (`RULES.md` §13)
 */
export class DivergenceHandler {
  readonly #hashes: DigestTable<string>;
  /** The last comparison in which no state had a majority. */
  split: SplitStatus | undefined;
  /** The snapshots of a small replicated value at the last marks, from which a report names the first difference. */
  readonly #values: DigestTable<readonly Uint8Array[]>;
  #dispute: DigestMismatch | undefined;
  /** The running comparison. `at` is the position after its mark, or 0 until that is executed. `next` is the replica's last known position. */
  #comparison: { readonly at: number; readonly next: number; readonly progressedAt: number } | undefined;
  /** The position after the last mark that this replica has executed, or 0. */
  #lastMarkAt = 0;
  /** The position after the last mark with a verdict, which supersedes those of earlier marks. */
  #decidedAt = 0;
  #hasRecheckedSplit = false;
  /** Concludes that this replica was outvoted at an earlier mark. It is called if the last mark gets no verdict. */
  #concede: (() => void) | undefined;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly log: RecentLog,
    private readonly hasher: StateHasher,
    private readonly audits: Pick<AuditSchedule, 'restart' | 'onAllReported'>,
    private readonly mayBeOutvoted: () => boolean,
    private readonly gate: Pick<ConfirmationGate, 'whenConfirmed'>,
  ) {
    this.#hashes = new DigestTable(healthContext.membershipView, MAX_HASHES_PER_LEARNER);
    this.#values = new DigestTable(healthContext.membershipView, 2);
  }

  /** Abandons the comparison and the hashes, because this replica's state is replaced. */
  reset(): void {
    this.#dispute = this.#comparison = this.#concede = this.split = undefined;
    this.#lastMarkAt = 0;
    this.#hashes.of(this.healthContext.self).dropFrom(0);
    this.hasher.cancel();
  }

  /** Starts a comparison at a new mark, to settle `dispute` or as a periodic audit. */
  compare(dispute?: DigestMismatch): void {
    const { health, digestLog } = this.healthContext.replica;
    // Only hashes end a split.
    if (isOutvoted(dispute) && health.current.split.isOpen && digestLog.isStateHashCanonical) return this.#recheckSplit();
    // The digests in the reports were already those of the states, and a repair needs no explanation of the difference.
    if (dispute?.finding === 'state outvoted' && this.healthContext.replica.repair) return this.conclude('minority', dispute);
    const isUrgent = dispute !== undefined && dispute.finding !== 'recheck';
    if (isOutvoted(this.#dispute) || (this.#dispute !== undefined && !isUrgent)) return;
    this.#dispute = dispute;
    this.#noteProgress(0);
    this.onComparisonRetryTimer();
  }

  /** Every report repeats the digests' verdict, and a new mark for each would keep long scans from finishing. Audits follow anyway. */
  #recheckSplit(): void {
    if (!this.#hasRecheckedSplit) this.compare();
    this.#hasRecheckedSplit = true;
  }

  /** The other learners that had this replica's state at the last mark, provided that the states differed there. */
  get allies(): readonly string[] {
    const { groups } = this.#hashes.vote(this.#lastMarkAt);
    return (groups.length > 1 && groups.find((nodes) => nodes.includes(this.healthContext.self))) || [];
  }

  /** Call after each slot. */
  hashIfMarked(entry: Entry): void {
    if (skippedCommandsIn(entry)?.slot !== MARK_REQUEST.slot) return;
    const { effects, replica, retryMs } = this.healthContext;
    const at = (this.#lastMarkAt = replica.next);
    // A difference in unconfirmed writes is decided by their checksums.
    this.hasher.hash((digest, value) => this.gate.whenConfirmed(() => this.#publish(at, digest, value)));
    this.#noteProgress(at);
    effects.startTimer('comparison', retryMs, { kind: Kind.comparisonRetryTimer });
    if (this.#dispute !== undefined) this.#suspendIfOutvoted(this.#dispute);
    this.audits.restart();
  }

  /** Sends this replica's hash to the other learners, and counts it. */
  #publish(at: number, digest: string, value: readonly Uint8Array[]): void {
    const { isCopy } = this.healthContext.replica.health.current;
    this.healthContext.sendToLearners({ kind: Kind.stateDigest, at, digest, value, wantsReply: false, isCopy });
    this.onHash({ at, digest, value, isCopy }, this.healthContext.self);
  }

  #noteProgress(at: number): void {
    this.#comparison = { at, next: this.healthContext.replica.next, progressedAt: this.healthContext.context.now() };
  }

  /** Timer handler: repeats the request for the mark or for the peers' hashes, until the comparison times out. */
  onComparisonRetryTimer(): void {
    if (this.#comparison === undefined) return;
    const { context, effects, replica, retryMs } = this.healthContext;
    const { at, next, progressedAt } = this.#comparison;
    if (at === 0 ? replica.next > next : this.hasher.isBusy) this.#noteProgress(at);
    else if (context.now() - progressedAt >= TIMEOUT_MS) return this.#onTimeout(at);
    if (at === 0) this.healthContext.sendToLeaders(MARK_REQUEST);
    else this.#sendHash(at, true);
    effects.startTimer('comparison', retryMs, { kind: Kind.comparisonRetryTimer });
  }

  /** Late hashes still count, and the detector asks for another mark. Without them, only digests that no hash could refute decide. */
  #onTimeout(at: number): void {
    const { self, replica } = this.healthContext;
    if (this.#concede !== undefined) return this.#concede();
    const vote = this.#hashes.vote(at);
    if (vote.groups.length > 1 && !vote.isDecided && replica.digestLog.isStateHashCanonical) this.#onSplit(at, vote);
    const own = this.#hashes.of(self).at(at);
    const isContradicted = this.#dispute?.others.some((node) => (this.#hashes.of(node).at(at) ?? own) !== own);
    if (isContradicted || this.#dispute?.finding !== 'results outvoted' || !replica.digestLog.isStateHashCanonical)
      return this.#endComparison('unknown');
    this.#dispute = this.#comparison = undefined;
    this.#resume();
  }

  /** Counts a learner's hash of its state. */
  onHash(
    { at, digest, value = [], wantsReply, isCopy }: Pick<StateDigest, 'at' | 'digest'> & Partial<Omit<StateDigest, 'kind'>>,
    node: string,
  ): void {
    this.#hashes.of(node).set(at, digest);
    if (isCopy) this.#hashes.markCopy(node, at);
    if (value.length > 0) this.#values.of(node).set(at, value);
    if (wantsReply) this.#sendHash(at, false, [node]);
    const vote = this.#hashes.vote(at);
    if (!vote.isDecided || !vote.voters.includes(this.healthContext.self)) return;
    const haveAllReported = vote.voters.length === this.healthContext.membershipView.learners.length;
    if (haveAllReported) this.audits.onAllReported();
    // Spec rule "trust: all hashes agree"
    const isUnanimous = haveAllReported && vote.groups.length === 1;
    if (at < this.#decidedAt) return;
    const verdict = this.#verdictOf(vote);
    if (verdict === 'minority') return this.#onOutvoted(at, vote.majority ?? []);
    if (at < this.#lastMarkAt) return;
    this.#decidedAt = this.#lastMarkAt;
    const difference = verdict === 'majority' ? undefined : this.#differenceAt(at, this.#rivalsIn(vote));
    if (at === this.#comparison?.at) this.#endComparison(verdict, difference);
    if (this.#concede !== undefined) this.#resume();
    if (verdict === 'majority') this.#reportAgreement(isUnanimous);
    if (verdict === 'split') this.#onSplit(at, vote);
  }

  #rivalsIn({ groups }: Vote): readonly string[] | undefined {
    return groups.find((nodes) => !nodes.includes(this.healthContext.self));
  }

  #verdictOf({ majority }: Vote): StateVerdict {
    const { self, replica } = this.healthContext;
    if (majority?.includes(self)) return 'majority';
    if (!replica.digestLog.isStateHashCanonical) return 'unknown';
    return majority === undefined ? 'split' : 'minority';
  }

  #differenceAt(at: number, others: readonly string[] = [], here?: string): string {
    const stateOf = (node: string) => ({ digest: this.#hashes.of(node).at(at), value: this.#values.of(node).at(at) });
    const other = others.find((node) => stateOf(node).value !== undefined) ?? others[0];
    return other === undefined ? DIGESTS_DIFFER : describeDifference(stateOf(this.healthContext.self), stateOf(other), other, here);
  }

  #onOutvoted(at: number, majority: readonly string[]): void {
    if (!this.mayBeOutvoted()) return;
    const dispute = this.#dispute ?? { kind: Kind.digestMismatch, from: at - 1, to: at - 1, others: [], finding: 'recheck' };
    const difference = this.#differenceAt(at, majority);
    const concede = (): void => {
      this.#reportAgreement(false);
      this.conclude('minority', dispute, majority, difference);
    };
    // Replicas that are outvoted at different marks would otherwise wait for each other's snapshots.
    // Spec rule "concede: the replica has executed no later mark"
    if (at >= this.#lastMarkAt || this.#comparison === undefined) return concede();
    this.#concede = concede;
    this.healthContext.replica.health.report({ kind: 'suspected', ...this.#outvotedFinding(dispute, majority) });
  }

  /** Handles a mark at which the states differ, and none has a majority. Only the operator can choose one. */
  #onSplit(at: number, vote: Vote): void {
    const { self, membershipView, reportDifference } = this.healthContext;
    const { voters, groups: states, copies } = vote;
    const missing = membershipView.learners.filter((node) => !voters.includes(node));
    const difference = this.#differenceAt(at, this.#rivalsIn(vote), `at ${self}`);
    if (missing.length === 0 && this.split?.missing.length !== 0)
      reportDifference(
        `the contents of ${voters.join(', ')} differ at slot ${at}, and no majority agrees, so no node is repaired. ${difference}. Run one correct program on all nodes, and then "synod repair --from NODE" with a node that has the correct state`,
      );
    this.split = { at, states, copies, missing, difference };
    this.#reportSplit();
  }

  /** Serves again after a suspicion. */
  #resume(): void {
    this.#concede = undefined;
    this.healthContext.replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.healthContext.wake();
  }

  #sendHash(at: number, wantsReply: boolean, nodes?: readonly string[]): void {
    const digest = this.#hashes.of(this.healthContext.self).at(at);
    const value = wantsReply ? [] : (this.#values.of(this.healthContext.self).at(at) ?? []);
    const isCopy = this.#hashes.vote(at).copies.includes(this.healthContext.self);
    if (digest !== undefined) this.healthContext.sendToLearners({ kind: Kind.stateDigest, at, digest, value, wantsReply, isCopy }, nodes);
  }

  #endComparison(verdict: StateVerdict, difference?: string): void {
    const dispute = this.#dispute;
    this.#dispute = this.#comparison = undefined;
    if (dispute !== undefined && dispute.finding !== 'recheck') this.conclude(verdict, dispute, dispute.others, difference);
  }

  /** Stops serving until the states are compared, if a majority contradicts this replica. */
  #suspendIfOutvoted(dispute: DigestMismatch): void {
    const { health } = this.healthContext.replica;
    if (isOutvoted(dispute) && health.isTrusted) health.report({ kind: 'suspected', ...this.#outvotedFinding(dispute, dispute.others) });
  }

  /** Acts on a comparison of states. `donors` are the majority, and `difference` is a sentence about the first difference. */
  conclude(verdict: StateVerdict, dispute: DigestMismatch, donors = dispute.others, difference = DIGESTS_DIFFER): void {
    const { self, replica } = this.healthContext;
    const where = formatSlots(dispute.from, dispute.to, this.log.describe(dispute.from, dispute.to));
    if (verdict === 'minority' || (verdict === 'unknown' && isOutvoted(dispute))) {
      const finding = this.#outvotedFinding(dispute, donors);
      return replica.health.report({ kind: 'confirmed', ...finding, reason: `${finding.reason}. ${difference}`, donors });
    }
    replica.digestLog.discard();
    const nodes = [self, ...dispute.others].sort().join(', ');
    if (verdict === 'majority') this.healthContext.reportDifference(resultsDivergedMessage(nodes, where), 'results');
    else this.healthContext.reportDifference(allDivergedMessage(nodes, where, difference), 'states');
    if (dispute.finding === 'only results differ') return;
    this.healthContext.sendToLeaders({ kind: Kind.suspectedLearnerResumed });
    this.#resume();
  }

  /** Records that the states differ, and that none has a majority. */
  #reportSplit(): void {
    const { health } = this.healthContext.replica;
    const wasOpen = health.current.split.isOpen;
    health.report({ kind: 'split' });
    if (!wasOpen) this.audits.restart();
  }

  #reportAgreement(isUnanimous: boolean): void {
    const { context, effects, replica, membershipView, self } = this.healthContext;
    const wasOpen = replica.health.current.split.isOpen;
    this.split = undefined;
    this.#hasRecheckedSplit = false;
    replica.health.report({ kind: 'agreed', isUnanimous });
    if (!wasOpen) return;
    // The detector's cooldown would otherwise hide the next difference.
    if (membershipView.runsRole(self, 'leader')) effects.send(context.address('leader'), { kind: Kind.localReplicaRepaired });
  }

  #outvotedFinding({ from, to, finding }: DigestMismatch, others: readonly string[]): Finding {
    const reason =
      finding === 'recheck'
        ? `the contents of this node diverged from those of ${others.join(' and ')} at slot ${to}`
        : `this node executed ${formatSlots(from, to, this.log.describe(from, to))} differently from ${others.join(' and ')}`;
    return { cause: 'outvoted', slot: from, reason };
  }
}
