import type { ChecksumReport, Standing } from '../../messages.js';
import { DigestTable } from '../../shared/digest-table.js';
import { lastHeartbeatOf } from '../../shared/peer-liveness.js';
import type { HealthContext } from '../health/health-context.js';
import { addChanges, type ChecksumLog, MAX_CHECKSUMS } from './checksum-log.js';

/** Time in ms without a heartbeat after which a learner counts as down. */
const DOWN_AFTER_MS = 1000;

/** Another learner's latest report, and how its checksums from this replica's verified position on compare with this replica's. */
export interface Peer {
  readonly node: string;
  /** Undefined if the learner has not reported yet. */
  readonly standing: Standing | undefined;
  readonly recordedEnd: number;
  readonly verifiedEnd: number;
  /** The highest position at which both had the same checksum, or 0. */
  readonly agreedEnd: number;
  /** The first position after that at which they differ, if any. */
  readonly differsAt: number | undefined;
}

/** Keeps the reports of the other learners, and compares their checksums with this replica's. */
export class PeerChecksums {
  readonly #reports = new Map<string, ChecksumReport>();
  readonly #startedAt: number;
  #checksums: DigestTable<number>;

  /** `ownLog` returns this replica's current checksums. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly ownLog: () => ChecksumLog,
  ) {
    this.#startedAt = healthContext.context.now();
    this.#checksums = new DigestTable(healthContext.membershipView, MAX_CHECKSUMS);
  }

  /** The latest report of each learner, including removed ones. */
  get reports(): ReadonlyMap<string, ChecksumReport> {
    return this.#reports;
  }

  /** The comparison with each other learner of the current membership. */
  get all(): readonly Peer[] {
    return this.healthContext.peers.map((node) => this.compareWith(node));
  }

  /** The learners without a recent heartbeat. */
  get down(): readonly string[] {
    const { context, peers } = this.healthContext;
    return peers.filter((node) => (lastHeartbeatOf(context, node)?.at ?? this.#startedAt) < context.now() - DOWN_AFTER_MS);
  }

  /** True if a learner has another checksum at a position that this replica has not verified. */
  get hasContradiction(): boolean {
    return this.all.some(({ differsAt = 0 }) => differsAt > this.ownLog().verifiedEnd);
  }

  /**
   * In a tie, true if all learners have diverged from one state, or if one state has led to three different ones, which two deterministic
   * programs do only if a node changes its program in between. (`RULES.md` §4.10, rule 7)
   */
  get isRepairFutile(): boolean {
    const { all } = this;
    if (all.every(({ verifiedEnd }) => verifiedEnd === this.ownLog().verifiedEnd)) return true;
    const forks = all.filter(({ agreedEnd, differsAt }) => agreedEnd > 0 && differsAt !== undefined);
    const differ = (a: Peer, b: Peer) => this.#checksums.of(a.node).firstDifference(this.#checksums.of(b.node), a.agreedEnd) < Infinity;
    return forks.some((a) => forks.some((b) => differ(a, b)));
  }

  add(report: ChecksumReport, node: string): void {
    const [series, { recorded, changes }] = [this.#checksums.of(node), report];
    this.#reports.set(node, report);
    if (recorded === undefined) series.dropFrom(0);
    else addChanges(series, [...changes, recorded], recorded.next);
  }

  compareWith(node: string): Peer {
    const [series, log] = [this.#checksums.of(node), this.ownLog()];
    const agreedEnd = series.lastAgreement(log, log.verifiedEnd);
    const differsAt = series.firstDifference(log, Math.max(agreedEnd, log.verifiedEnd));
    const { standing, recorded, verifiedEnd = 0 } = this.#reports.get(node) ?? {};
    return {
      node,
      standing,
      recordedEnd: recorded?.next ?? 0,
      verifiedEnd,
      agreedEnd,
      differsAt: differsAt < Infinity ? differsAt : undefined,
    };
  }

  /** Drops the checksum histories, and keeps the latest reports. */
  dropHistories(): void {
    this.#checksums = new DigestTable(this.healthContext.membershipView, MAX_CHECKSUMS);
  }

  dropRemovedLearners(): void {
    for (const node of this.#reports.keys()) if (!this.healthContext.peers.includes(node)) this.#reports.delete(node);
  }
}
