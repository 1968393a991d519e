import {
  allDivergedMessage,
  describeDifference,
  divergenceError,
  formatSlots,
  resultsDivergedMessage,
} from '../../../../replication/divergence/divergence-report.js';
import type { Finding } from '../../../../replication/health/health-transition.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { skippedCommandsIn } from '../../../../replication/log/skipped-commands.js';
import { DigestTable } from '../../health/digest-table.js';
import type { HealthContext } from '../../health/health-context.js';
import type { DigestMismatch, StateDigest } from '../../messages.js';
import type { RecentLog } from '../../parts.js';
import type { StateHasher } from './state-hasher.js';

/** Asks the leader for the entry at which all replicas hash their state. It is an empty verdict on slot 0, which never holds a batch. */
const MARK_REQUEST = { kind: 'cancelBatch', slot: 0, commands: [] } as const;
/** Time in ms without progress after which a comparison ends undecided. */
const TIMEOUT_MS = 10_000;
/** Number of hashes retained per learner, which bounds how many scans one learner may be ahead of another. */
const MAX_HASHES_PER_LEARNER = 16;
/** Max delay in ms that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The outcome of a comparison: this replica has the `majority`'s state, or another (`minority`), or no state has a majority (`split`). */
export type StateVerdict = 'majority' | 'minority' | 'split' | 'unknown';

const isOutvoted = (dispute?: DigestMismatch): boolean => dispute?.most === 'answered otherwise' || dispute?.most === 'hold another state';

/**
 * Finds out whether a replica has diverged: all learners hash their states at a slot that the log marks. The hashes decide a dispute about
 * digests, because results may contain a clock reading, and different writes may lead to the same state. Only if they cannot be compared
 * do the digests decide. (`RULES.md` §13)
 */
export class DivergenceHandler {
  readonly hashes: DigestTable<string>;
  /** The snapshots of a small replicated value at the last marks, from which an error names the first difference. */
  readonly #values: DigestTable<readonly Uint8Array[]>;
  #dispute: DigestMismatch | undefined;
  /** The running comparison. `at` is the position after its mark, or 0 until that is executed. `next` is the replica's last known position. */
  #comparison: { readonly at: number; readonly next: number; readonly progressedAt: number } | undefined;

  constructor(
    private readonly shared: HealthContext,
    private readonly log: RecentLog,
    private readonly hasher: StateHasher,
    private readonly auditMs: number,
    private readonly mayBeOutvotedBy: (voters: readonly string[], at: number) => boolean,
  ) {
    this.hashes = new DigestTable(shared.roster, MAX_HASHES_PER_LEARNER);
    this.#values = new DigestTable(shared.roster, 2);
  }

  /** Abandons the comparison and the hashes, because this replica's state is replaced. */
  reset(): void {
    this.#dispute = this.#comparison = undefined;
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
    this.onTimer();
  }

  /** Restarts the interval after which a state machine with `repair` is audited, to find differences in data that no command touches. */
  scheduleAudit(): void {
    const { effects, replica, roster, retryMs, self } = this.shared;
    // The learners' timers are staggered, so that the first one's mark restarts the others.
    const delayMs = this.auditMs + Math.max(0, roster.learners.indexOf(self)) * retryMs;
    if (replica.repair) effects.startTimer('audit', Math.min(delayMs, MAX_TIMER_MS), { kind: 'auditTimer' });
  }

  /** Call after each slot. */
  hashIfMarked(entry: Entry): void {
    if (skippedCommandsIn(entry)?.slot !== MARK_REQUEST.slot) return;
    const { effects, replica, retryMs, self } = this.shared;
    const at = replica.next;
    this.hasher.hash((digest, value) => {
      this.shared.sendToLearners({ kind: 'stateDigest', at, digest, value, wantsReply: false });
      this.onHash({ at, digest, value }, self);
    });
    this.#noteProgress(at);
    effects.startTimer('comparison', retryMs, { kind: 'comparisonTimer' });
    if (this.#dispute !== undefined) this.suspendIfOutvoted(this.#dispute);
    this.scheduleAudit();
  }

  #noteProgress(at: number): void {
    this.#comparison = { at, next: this.shared.replica.next, progressedAt: this.shared.context.now() };
  }

  /** Timer handler: repeats the request for the mark or for the peers' hashes, until the comparison times out. */
  onTimer(): void {
    if (this.#comparison === undefined) return;
    const { context, effects, replica, retryMs } = this.shared;
    const { at, next, progressedAt } = this.#comparison;
    if (at === 0 ? replica.next > next : this.hasher.isBusy) this.#noteProgress(at);
    else if (context.now() - progressedAt >= TIMEOUT_MS) return this.#onTimeout(at);
    if (at === 0) this.shared.sendToLeaders(MARK_REQUEST);
    else this.#sendHash(at, true);
    effects.startTimer('comparison', retryMs, { kind: 'comparisonTimer' });
  }

  /** Late hashes still count, and the detector asks for another mark. Without them, only digests that no hash could refute decide. */
  #onTimeout(at: number): void {
    const { self, replica } = this.shared;
    const own = this.hashes.of(self).at(at);
    const isContradicted = this.#dispute?.others.some((node) => (this.hashes.of(node).at(at) ?? own) !== own);
    if (isContradicted || this.#dispute?.most !== 'answered otherwise' || !replica.digestLog.isStateHashCanonical)
      return this.#endComparison('unknown');
    this.#dispute = this.#comparison = undefined;
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.shared.wake();
  }

  /** Counts a learner's hash of its state. */
  onHash(
    { at, digest, value = [], wantsReply }: Pick<StateDigest, 'at' | 'digest'> & Partial<Omit<StateDigest, 'kind'>>,
    node: string,
  ): void {
    const { self, replica } = this.shared;
    this.hashes.of(node).set(at, digest);
    if (value.length > 0) this.#values.of(node).set(at, value);
    if (wantsReply) this.#sendHash(at, false, [node]);
    const { voters, groups, majority, isDecided } = this.hashes.vote(at);
    if (!isDecided || !voters.includes(self)) return;
    const verdict = majority?.includes(self)
      ? 'majority'
      : !replica.digestLog.isStateHashCanonical
        ? 'unknown'
        : majority
          ? 'minority'
          : 'split';
    const [other = self] = groups.find((nodes) => !nodes.includes(self)) ?? [];
    const difference = verdict === 'majority' ? '' : describeDifference(this.#values.of(self).at(at), this.#values.of(other).at(at), other);
    const dispute = this.#dispute ?? { kind: 'contradicted', from: at - 1, to: at - 1, others: [], most: 'differed earlier' };
    if (verdict !== 'minority' && at === this.#comparison?.at) this.#endComparison(verdict, difference);
    if (verdict === 'minority' && this.mayBeOutvotedBy(majority ?? [], at)) this.conclude(verdict, dispute, majority, difference);
    const reason = `the contents of ${voters.join(', ')} differ at slot ${at}, and no majority agrees, so no node is repaired. Take a backup from each, and restore the correct one`;
    if (verdict === 'split' && replica.repair) this.shared.reportDifference(reason, 'contents');
  }

  #sendHash(at: number, wantsReply: boolean, nodes?: readonly string[]): void {
    const digest = this.hashes.of(this.shared.self).at(at);
    const value = wantsReply ? [] : (this.#values.of(this.shared.self).at(at) ?? []);
    if (digest !== undefined) this.shared.sendToLearners({ kind: 'stateDigest', at, digest, value, wantsReply }, nodes);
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
  conclude(verdict: StateVerdict, dispute: DigestMismatch, donors = dispute.others, difference = ''): void {
    const { self, replica } = this.shared;
    const where = formatSlots(dispute.from, dispute.to, this.log.describe(dispute.from, dispute.to));
    if (verdict === 'minority' || (verdict === 'unknown' && isOutvoted(dispute))) {
      const error = replica.repair ? undefined : divergenceError(donors, where, difference);
      return replica.health.report({ kind: 'confirmed', ...this.#outvotedFinding(dispute, donors), donors, error });
    }
    replica.digestLog.discard();
    const nodes = [self, ...dispute.others].sort().join(', ');
    if (verdict === 'majority') this.shared.reportDifference(resultsDivergedMessage(nodes, where), 'results');
    else this.shared.reportDifference(allDivergedMessage(nodes, where, difference), 'states');
    if (dispute.most === 'hold the same') return;
    this.shared.sendToLeaders({ kind: 'goesOn' });
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.shared.wake();
  }

  #outvotedFinding({ from, to, most }: DigestMismatch, others: readonly string[]): Finding {
    const reason =
      most === 'differed earlier'
        ? `the contents of this node diverged from those of ${others.join(' and ')} at slot ${to}`
        : `this node executed ${formatSlots(from, to, this.log.describe(from, to))} differently from ${others.join(' and ')}`;
    return { cause: 'outvoted', slot: from, reason };
  }
}
