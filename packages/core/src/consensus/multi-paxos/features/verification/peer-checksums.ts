import type { ChecksumAt, ChecksumReport } from '../../messages.js';
import { ChecksumHistory } from './checksum-history.js';

/** Max number of reports per peer that wait for this replica to reach their position. */
const MAX_PENDING_REPORTS = 64;

/** Compares the checksums that one other learner reports with this replica's own. */
export class PeerChecksums {
  /** The peer's latest report. Undefined if there is none, or if the peer runs an older release. */
  report: ChecksumReport | undefined;
  /** True if the peer runs a release without write verification. */
  isLegacy = false;
  /** The highest position at which both replicas had the same checksum. */
  agreedEnd = 0;
  /** The first position of the current disagreement. Undefined if the latest comparison found the same checksum. */
  differsAt: number | undefined;
  /** Reported checksums that have not been compared yet, oldest first. */
  #pending: ChecksumAt[] = [];

  add(report: ChecksumReport): void {
    this.report = report;
    this.isLegacy = false;
    if (report.recorded === undefined) return this.reset();
    // Keep the oldest reports: a replica that trails the peer would never reach the position of the newest.
    if (this.#pending.length >= MAX_PENDING_REPORTS) this.#pending.pop();
    this.#pending.push(report.recorded);
  }

  /** Returns true if the peer has reported that it has recorded less than position `end`. */
  isBehind(end: number): boolean {
    return this.report !== undefined && (this.report.recorded?.next ?? 0) < end;
  }

  /** The position up to which the peer is known to hold the acknowledged writes, if this replica has verified that position. */
  get heldEnd(): number {
    return Math.max(this.agreedEnd, this.report?.verifiedEnd ?? 0);
  }

  markLegacy(): void {
    this.reset();
    this.report = undefined;
    this.isLegacy = true;
  }

  /** Compares the peer's history, if it has sent one, and the pending reports whose positions this replica has reached. */
  compare(history: ChecksumHistory): void {
    const { changes = [], recorded } = this.report ?? {};
    if (changes.length > 0) this.agreedEnd = Math.max(this.agreedEnd, history.agreedEnd(new ChecksumHistory([...changes], recorded?.next)));
    const reached = history.last?.next ?? -1;
    if (!this.#pending.some(({ next }) => next <= reached)) return;
    for (const { next, checksum } of this.#pending) {
      const own = history.at(next);
      if (own === undefined) continue;
      if (own === checksum) this.agreedEnd = Math.max(this.agreedEnd, next);
      this.differsAt = own === checksum ? undefined : (this.differsAt ?? next);
    }
    this.#pending = this.#pending.filter(({ next }) => next > reached);
  }

  /** Discards all comparisons, past and pending. */
  reset(): void {
    this.differsAt = undefined;
    this.agreedEnd = 0;
    this.#pending = [];
  }
}
