import type { ExecutionReport } from '../../messages.js';
import { estimateExecutionMs, MAX_BATCH_MS } from '../../shared/execution-cost.js';

/** Time in ms for which a report describes its replica's position. A silent replica may be waiting for later slots, such as a skip mark. */
const REPORT_TTL_MS = 1000;
/** Upper bound in ms for the estimated work, so that one wrong estimate cannot stop the proposals for long. */
const MAX_WORK_MS = 3000;

/**
 * Estimates how much proposed work the replica has yet to execute. It is a leaky bucket, which the replica's reports correct. It leaks at
 * the replica's speed, so the network's latency does not limit the throughput, and a stalled replica blocks no proposal.
 */
export class ExecutionPacer {
  #report: ExecutionReport | undefined;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #busyUntil = Number.NEGATIVE_INFINITY;

  /** `proposedBelow` is the leader's next free slot. Of several replicas, the most advanced one counts. */
  onReport(report: ExecutionReport, proposedBelow: number, now: number): void {
    if (this.#isFresh(now) && report.next < (this.#report?.next ?? 0)) return;
    this.#report = report.msPerBatch > 0 ? report : undefined;
    this.#reportedAt = now;
    const isComplete = report.end >= proposedBelow || this.#report === undefined;
    this.#setWork(Math.max(report.backlogMs, isComplete ? 0 : this.workMs(now)), now);
  }

  onProposed(bytes: number, now: number): void {
    if (this.#report !== undefined) this.#setWork(this.workMs(now) + estimateExecutionMs(this.#report, bytes), now);
  }

  workMs(now: number): number {
    return Math.max(0, this.#busyUntil - now);
  }

  /** Returns the slot below which the replica has presumably executed everything. */
  executedBelow(commit: number, now: number): number {
    const report = this.#report;
    return report !== undefined && report.backlogMs > 0 && this.#isFresh(now) ? Math.min(commit, report.next) : commit;
  }

  /** The size of a batch that takes about `MAX_BATCH_MS`. */
  get batchBytes(): number {
    const msPerByte = this.#report?.msPerByte ?? 0;
    return msPerByte > 0 ? Math.ceil(MAX_BATCH_MS / msPerByte) : Number.POSITIVE_INFINITY;
  }

  #setWork(ms: number, now: number): void {
    this.#busyUntil = now + Math.min(ms, MAX_WORK_MS);
  }

  #isFresh(now: number): boolean {
    return now < this.#reportedAt + REPORT_TTL_MS;
  }
}
