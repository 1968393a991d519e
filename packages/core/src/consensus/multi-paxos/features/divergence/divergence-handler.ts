import {
  allDivergedMessage,
  divergenceError,
  formatSlots,
  resultsDivergedMessage,
} from '../../../../replication/divergence/divergence-report.js';
import type { Finding } from '../../../../replication/health/health-transition.js';
import { type HealthContext, reportDifference } from '../../health/health-context.js';
import type { DigestMismatch, SnapshotFragment } from '../../messages.js';
import type { RecentLog } from '../../parts.js';

/** Poll interval in ms during a comparison. By the first poll, this node's earlier messages have been sent. */
const POLL_INTERVAL_MS = 5;

/** The outcome of comparing this replica's state with the others'. */
export interface StateVerdict {
  /** This replica has the `majority`'s state, or another (`minority`). `split` means that no state has a majority. */
  readonly is: 'majority' | 'minority' | 'split' | 'unknown';
  /** The other learners that share a state, if they are a majority. */
  readonly majority?: readonly string[] | undefined;
  /** A sentence about the first difference, with a leading space. */
  readonly difference?: string | undefined;
}

/** A running comparison of states. */
export interface StateComparison {
  /** Returns undefined until there is a verdict. */
  poll(dispute: DigestMismatch): StateVerdict | undefined;
  /** Returns true while the comparison needs this replica to execute more of the log. */
  needsExecution(): boolean;
  received?(fragment: SnapshotFragment, node: string): void;
}

/**
 * Finds out whether a replica whose digests are contradicted has diverged. The states decide, because results may contain a clock reading,
 * and different writes may lead to the same state. Only if the states cannot be compared do the digests decide.
 */
export class DivergenceHandler {
  #current: { dispute: DigestMismatch; readonly comparison: StateComparison } | undefined;
  /** The verdicts that were logged. Each is logged once, because repeats presumably have the same cause. */
  readonly #reported = new Set<boolean>();

  constructor(
    private readonly shared: HealthContext,
    private readonly log: RecentLog,
    private readonly compare: (dispute: DigestMismatch) => StateComparison,
  ) {}

  /** Abandons the comparison, because this replica's state is being replaced. */
  cancel(): void {
    this.#current = undefined;
  }

  contradicted(dispute: DigestMismatch): void {
    if (dispute.most === 'hold the same') return this.#report(dispute, { is: 'majority' });
    this.#current ??= { dispute, comparison: this.compare(dispute) };
    if (dispute.most !== 'differ') this.#current.dispute = dispute;
    this.#wait(this.#current.dispute, this.#current.comparison);
  }

  snapshotFragment(fragment: SnapshotFragment, node: string): void {
    this.#current?.comparison.received?.(fragment, node);
  }

  /** Timer handler. */
  poll(): void {
    if (this.#current === undefined) return;
    const { dispute, comparison } = this.#current;
    const { replica } = this.shared;
    const verdict = comparison.poll(dispute);
    if (verdict === undefined) return this.#wait(dispute, comparison);
    this.#current = undefined;
    if (verdict.is === 'minority' || (verdict.is === 'unknown' && dispute.most !== 'differ')) {
      const { majority: donors = dispute.others, difference = '' } = verdict;
      const error = replica.repair ? undefined : divergenceError(donors, this.#slotsOf(dispute), difference);
      return replica.health.report({ kind: 'confirmed', ...this.#findingOf(dispute, donors), donors, error });
    }
    this.#report(dispute, verdict);
    this.shared.sendToLeaders({ kind: 'goesOn' });
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.shared.wake();
  }

  #wait(dispute: DigestMismatch, comparison: StateComparison): void {
    const { effects, replica } = this.shared;
    if (dispute.most !== 'differ' && !comparison.needsExecution() && replica.health.isTrusted)
      replica.health.report({ kind: 'suspected', ...this.#findingOf(dispute, dispute.others) });
    effects.startTimer('doubt', POLL_INTERVAL_MS, { kind: 'doubtTimer' });
  }

  /** Logs a difference that does not stop this replica. */
  #report(dispute: DigestMismatch, { is, difference = '' }: StateVerdict): void {
    const { self, replica } = this.shared;
    replica.digestLog.discardReported();
    const isHarmless = is === 'majority';
    if (this.#reported.has(isHarmless)) return;
    this.#reported.add(isHarmless);
    const [nodes, where] = [[self, ...dispute.others].sort().join(', '), this.#slotsOf(dispute)];
    reportDifference(this.shared, isHarmless ? resultsDivergedMessage(nodes, where) : allDivergedMessage(nodes, where, difference));
  }

  #findingOf(dispute: DigestMismatch, others: readonly string[]): Finding {
    const reason = `this node executed ${this.#slotsOf(dispute)} differently from ${others.join(' and ')}`;
    return { cause: 'outvoted', slot: dispute.from, reason };
  }

  #slotsOf({ from, to }: DigestMismatch): string {
    return formatSlots(from, to, this.log.describe(from, to));
  }
}
