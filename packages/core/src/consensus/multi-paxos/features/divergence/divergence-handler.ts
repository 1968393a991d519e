import {
  allDivergedMessage,
  describeDifference,
  formatSlots,
  resultsDivergedMessage,
} from '../../../../replication/divergence/divergence-report.js';
import type { Finding, TieBreak } from '../../../../replication/health/health-transition.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { skippedCommandsIn } from '../../../../replication/log/skipped-commands.js';
import { ballotNamed } from '../../../ballot.js';
import { Kind } from '../../messages/kinds.js';
import type { DigestMismatch, StateDigest } from '../../messages.js';
import type { HealthContext } from '../../replica/health/health-context.js';
import type { RecentLog } from '../../replica/recent-log.js';
import { DigestTable } from '../../shared/digest-table.js';
import type { Vote } from '../../shared/majority.js';
import type { StateHasher } from './state-hasher.js';

/** Asks the leader for the entry at which all replicas hash their state. It is an empty verdict on slot 0, which never holds a batch. */
export const MARK_REQUEST = { kind: Kind.writeSkipMark, slot: 0, commands: [] } as const;
/** Time in ms without progress after which a comparison ends undecided. */
const TIMEOUT_MS = 10_000;
/** Number of hashes retained per learner, which bounds how many scans one learner may be ahead of another. */
const MAX_HASHES_PER_LEARNER = 16;
/** Interval in ms between comparisons while no state has a majority. */
const SPLIT_AUDIT_INTERVAL_MS = 30_000;
/** Max delay in ms that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The outcome of a comparison: this replica has the `majority`'s state, or another (`minority`), or no state has a majority (`split`). */
export type StateVerdict = 'majority' | 'minority' | 'split' | 'unknown';

/** The difference that is reported if the states could not be compared. */
const DIGESTS_DIFFER = 'The digests of the results, writes or states differ';

const isOutvoted = (dispute?: DigestMismatch): boolean => dispute?.most === 'answered otherwise' || dispute?.most === 'hold another state';

/**
 * Finds out whether a replica has diverged: all learners hash their states at a slot that the log marks. The hashes decide a dispute about
 * digests, because results may contain a clock reading, and different writes may lead to the same state. Only if they cannot be compared
 * do the digests decide. (`RULES.md` §13)
 */
export class DivergenceHandler {
  readonly hashes: DigestTable<string>;
  /** The snapshots of a small replicated value at the last marks, from which a report names the first difference. */
  readonly #values: DigestTable<readonly Uint8Array[]>;
  #dispute: DigestMismatch | undefined;
  /** The running comparison. `at` is the position after its mark, or 0 until that is executed. `next` is the replica's last known position. */
  #comparison: { readonly at: number; readonly next: number; readonly progressedAt: number } | undefined;
  /** The last mark that this replica has executed: the position after it, and the log's time and leader there. */
  #lastMark: { readonly at: number; readonly time: number; readonly leader: string } | undefined;
  /** The position after the last mark with a verdict, which supersedes those of earlier marks. */
  #decidedAt = 0;
  /** Concludes that this replica was outvoted at an earlier mark. It is called if the last mark gets no verdict. */
  #concede: (() => void) | undefined;

  constructor(
    private readonly shared: HealthContext,
    private readonly log: RecentLog,
    private readonly hasher: StateHasher,
    private readonly auditMs: number,
    private readonly mayBeOutvotedBy: (voters: readonly string[], at: number) => boolean,
  ) {
    this.hashes = new DigestTable(shared.membershipView, MAX_HASHES_PER_LEARNER);
    this.#values = new DigestTable(shared.membershipView, 2);
  }

  /** Abandons the comparison and the hashes, because this replica's state is replaced. */
  reset(): void {
    this.#dispute = this.#comparison = this.#lastMark = this.#concede = undefined;
    this.hashes.of(this.shared.self).dropFrom(0);
    this.hasher.cancel();
  }

  /** Starts a comparison at a new mark, to settle `dispute` or as a periodic audit. */
  compare(dispute?: DigestMismatch): void {
    // The digests in the reports were already those of the states, and a repair needs no explanation of the difference.
    if (dispute?.most === 'hold another state' && this.shared.replica.repair) return this.conclude('minority', dispute);
    const isUrgent = dispute !== undefined && dispute.most !== 'differed earlier';
    if (isOutvoted(this.#dispute) || (this.#dispute !== undefined && !isUrgent)) return;
    this.#dispute = dispute;
    this.#noteProgress(0);
    this.onComparisonRetryTimer();
  }

  /** True if the states are compared periodically: until a split ends, and with `repair` to find differences in data that no command touches. */
  get isAudited(): boolean {
    const { replica } = this.shared;
    return replica.repair !== undefined || replica.health.current.split.isOpen;
  }

  /** Restarts the interval until the next periodic comparison. */
  scheduleAudit(): void {
    const { effects, replica, membershipView, retryMs, self } = this.shared;
    // The learners' timers are staggered, so that the first one's mark restarts the others.
    const delayMs =
      (replica.repair ? this.auditMs : SPLIT_AUDIT_INTERVAL_MS) + Math.max(0, membershipView.learners.indexOf(self)) * retryMs;
    if (this.isAudited) effects.startTimer('audit', Math.min(delayMs, MAX_TIMER_MS), { kind: Kind.auditTimer });
  }

  /** Call after each slot. */
  hashIfMarked(entry: Entry): void {
    if (skippedCommandsIn(entry)?.slot !== MARK_REQUEST.slot) return;
    const { effects, replica, retryMs, self } = this.shared;
    const at = replica.next;
    this.#lastMark = { at, time: Math.floor(replica.time), leader: ballotNamed(replica.barrier ?? '').node };
    this.hasher.hash((digest, value) => {
      this.shared.sendToLearners({ kind: Kind.stateDigest, at, digest, value, wantsReply: false });
      this.onHash({ at, digest, value }, self);
    });
    this.#noteProgress(at);
    effects.startTimer('comparison', retryMs, { kind: Kind.comparisonRetryTimer });
    if (this.#dispute !== undefined) this.suspendIfOutvoted(this.#dispute);
    this.scheduleAudit();
  }

  #noteProgress(at: number): void {
    this.#comparison = { at, next: this.shared.replica.next, progressedAt: this.shared.context.now() };
  }

  /** Timer handler: repeats the request for the mark or for the peers' hashes, until the comparison times out. */
  onComparisonRetryTimer(): void {
    if (this.#comparison === undefined) return;
    const { context, effects, replica, retryMs } = this.shared;
    const { at, next, progressedAt } = this.#comparison;
    if (at === 0 ? replica.next > next : this.hasher.isBusy) this.#noteProgress(at);
    else if (context.now() - progressedAt >= TIMEOUT_MS) return this.#onTimeout(at);
    if (at === 0) this.shared.sendToLeaders(MARK_REQUEST);
    else this.#sendHash(at, true);
    effects.startTimer('comparison', retryMs, { kind: Kind.comparisonRetryTimer });
  }

  /** Late hashes still count, and the detector asks for another mark. Without them, only digests that no hash could refute decide. */
  #onTimeout(at: number): void {
    const { self, replica } = this.shared;
    if (this.#concede !== undefined) return this.#concede();
    const { groups, isDecided } = this.hashes.vote(at);
    if (groups.length > 1 && !isDecided && replica.digestLog.isStateHashCanonical) this.reportSplit();
    const own = this.hashes.of(self).at(at);
    const isContradicted = this.#dispute?.others.some((node) => (this.hashes.of(node).at(at) ?? own) !== own);
    if (isContradicted || this.#dispute?.most !== 'answered otherwise' || !replica.digestLog.isStateHashCanonical)
      return this.#endComparison('unknown');
    this.#dispute = this.#comparison = undefined;
    this.#resume();
  }

  /** Counts a learner's hash of its state. */
  onHash(
    { at, digest, value = [], wantsReply }: Pick<StateDigest, 'at' | 'digest'> & Partial<Omit<StateDigest, 'kind'>>,
    node: string,
  ): void {
    this.hashes.of(node).set(at, digest);
    if (value.length > 0) this.#values.of(node).set(at, value);
    if (wantsReply) this.#sendHash(at, false, [node]);
    const vote = this.hashes.vote(at);
    // Spec rule "tie: every learner has reported"
    if (!vote.isDecided || !vote.voters.includes(this.shared.self) || at < this.#decidedAt) return;
    const verdict = this.#verdictOf(vote);
    if (verdict === 'minority') return this.#onOutvoted(at, vote.majority ?? []);
    // Spec rule "tie: the replica has executed no later mark"
    if (at < (this.#lastMark?.at ?? 0)) return;
    this.#decidedAt = this.#lastMark?.at ?? 0;
    const difference =
      verdict === 'majority'
        ? undefined
        : this.#differenceAt(
            at,
            vote.groups.find((nodes) => !nodes.includes(this.shared.self)),
          );
    if (at === this.#comparison?.at) this.#endComparison(verdict, difference);
    if (this.#concede !== undefined) this.#resume();
    if (verdict === 'majority') this.#reportAgreement();
    // Spec rule "tie: no state has a majority"
    if (verdict === 'split') this.#onTie(at, vote.voters, difference ?? DIGESTS_DIFFER);
  }

  #verdictOf({ majority }: Vote): StateVerdict {
    const { self, replica } = this.shared;
    if (majority?.includes(self)) return 'majority';
    if (!replica.digestLog.isStateHashCanonical) return 'unknown';
    return majority === undefined ? 'split' : 'minority';
  }

  #differenceAt(at: number, others: readonly string[] = []): string {
    const stateOf = (node: string) => ({ digest: this.hashes.of(node).at(at), value: this.#values.of(node).at(at) });
    const other = others.find((node) => stateOf(node).value !== undefined) ?? others[0];
    return other === undefined ? DIGESTS_DIFFER : describeDifference(stateOf(this.shared.self), stateOf(other), other);
  }

  #onOutvoted(at: number, majority: readonly string[]): void {
    if (!this.mayBeOutvotedBy(majority, at)) return;
    const dispute = this.#dispute ?? { kind: Kind.digestMismatch, from: at - 1, to: at - 1, others: [], most: 'differed earlier' };
    const difference = this.#differenceAt(at, majority);
    const concede = (): void => {
      this.#reportAgreement();
      this.conclude('minority', dispute, majority, difference);
    };
    // Replicas that are outvoted at different marks would otherwise wait for each other's snapshots.
    // Spec rule "concede: the replica has executed no later mark"
    if (at >= (this.#lastMark?.at ?? 0) || this.#comparison === undefined) return concede();
    this.#concede = concede;
    this.shared.replica.health.report({ kind: 'suspected', ...this.#outvotedFinding(dispute, majority) });
  }

  /** Handles a mark at which all `learners` have reported, and no state has a majority. */
  #onTie(at: number, learners: readonly string[], difference: string): void {
    const { self, replica } = this.shared;
    const reason = `the contents of ${learners.join(', ')} differ at slot ${at}, and no majority agrees`;
    // A state machine with `repair` may have a damaged file on the leader, and one with `verification` breaks its own ties.
    if (replica.repair !== undefined || replica.verification !== undefined || this.#lastMark === undefined) {
      this.shared.reportDifference(`${reason}, so no node is repaired. Take a backup from each, and restore the correct one`, 'contents');
      return this.reportSplit();
    }
    this.shared.reportDifference(allDivergedMessage(learners.join(', '), formatSlots(at - 1, at - 1), difference), 'states');
    const { time, leader } = this.#lastMark;
    const donor = learners.includes(leader) ? leader : learners.toSorted()[0];
    this.reportSplit({ time, donor: donor === self ? undefined : donor }, `${reason}. ${difference}`);
  }

  /** Serves again after a suspicion. */
  #resume(): void {
    this.#concede = undefined;
    this.shared.replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.shared.wake();
  }

  #sendHash(at: number, wantsReply: boolean, nodes?: readonly string[]): void {
    const digest = this.hashes.of(this.shared.self).at(at);
    const value = wantsReply ? [] : (this.#values.of(this.shared.self).at(at) ?? []);
    if (digest !== undefined) this.shared.sendToLearners({ kind: Kind.stateDigest, at, digest, value, wantsReply }, nodes);
  }

  #endComparison(verdict: StateVerdict, difference?: string): void {
    const dispute = this.#dispute;
    this.#dispute = this.#comparison = undefined;
    if (dispute !== undefined && dispute.most !== 'differed earlier') this.conclude(verdict, dispute, dispute.others, difference);
  }

  /** Stops serving until the states are compared, if a majority contradicts this replica. */
  suspendIfOutvoted(dispute: DigestMismatch): void {
    const { health } = this.shared.replica;
    if (isOutvoted(dispute) && health.isTrusted) health.report({ kind: 'suspected', ...this.#outvotedFinding(dispute, dispute.others) });
  }

  /** Acts on a comparison of states. `donors` are the majority, and `difference` is a sentence about the first difference. */
  conclude(verdict: StateVerdict, dispute: DigestMismatch, donors = dispute.others, difference = DIGESTS_DIFFER): void {
    const { self, replica } = this.shared;
    const where = formatSlots(dispute.from, dispute.to, this.log.describe(dispute.from, dispute.to));
    if (verdict === 'minority' || (verdict === 'unknown' && isOutvoted(dispute))) {
      const finding = this.#outvotedFinding(dispute, donors);
      return replica.health.report({ kind: 'confirmed', ...finding, reason: `${finding.reason}. ${difference}`, donors });
    }
    replica.digestLog.discard();
    const nodes = [self, ...dispute.others].sort().join(', ');
    if (verdict === 'majority') this.shared.reportDifference(resultsDivergedMessage(nodes, where), 'results');
    else this.shared.reportDifference(allDivergedMessage(nodes, where, difference), 'states');
    if (dispute.most === 'hold the same') return;
    this.shared.sendToLeaders({ kind: Kind.suspectedLearnerResumed });
    this.#resume();
  }

  /** Records that the states differ, and that none has a majority. With `tieBreak`, this replica may copy the leader's state. */
  reportSplit(tieBreak?: TieBreak, reason = ''): void {
    const { health, next } = this.shared.replica;
    const wasOpen = health.current.split.isOpen;
    health.report({ kind: 'split', cause: 'tied', slot: next, reason, tieBreak });
    if (!wasOpen) this.scheduleAudit();
  }

  #reportAgreement(): void {
    const { context, effects, replica, membershipView, self } = this.shared;
    if (!replica.health.current.split.isOpen) return;
    replica.health.report({ kind: 'agreed' });
    // The detector's cooldown would otherwise hide the next difference.
    if (membershipView.runsRole(self, 'leader')) effects.send(context.address('leader'), { kind: Kind.localReplicaRepaired });
  }

  #outvotedFinding({ from, to, most }: DigestMismatch, others: readonly string[]): Finding {
    const reason =
      most === 'differed earlier'
        ? `the contents of this node diverged from those of ${others.join(' and ')} at slot ${to}`
        : `this node executed ${formatSlots(from, to, this.log.describe(from, to))} differently from ${others.join(' and ')}`;
    return { cause: 'outvoted', slot: from, reason };
  }
}
