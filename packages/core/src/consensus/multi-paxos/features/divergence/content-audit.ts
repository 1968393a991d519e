import { DigestTable } from '../../health/digest-table.js';
import { type HealthContext, reportDifference } from '../../health/health-context.js';
import type { ContentDigest } from '../../messages.js';
import type { ScanRunner } from './scan-runner.js';

/** Max delay in ms that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Number of digests retained per learner, which bounds how many scans one learner may be ahead of another. */
const MAX_DIGESTS_PER_LEARNER = 10;

/**
 * Periodically compares hashes of the replicas' whole contents, to find differences in data that no command has touched. Only for state
 * machines with `repair`. Learners scan at the same slot without coordinating: the first whose timestamp falls in a new interval, and the
 * last of an idle log. A lost digest only postpones the comparison to the next interval.
 */
export class ContentAudit {
  readonly #digests: DigestTable<string>;
  /** The replica's log time divided by `intervalMs`. A scan starts when it changes. */
  #period: number;
  /** The replica's position at the previous timer. If it is unchanged at the next, the log is idle. */
  #idleCheckSlot: number;
  #hasWarned = false;

  constructor(
    private readonly shared: HealthContext,
    private readonly intervalMs: number,
    private readonly scans: ScanRunner,
    /** Calls `count` if these voters may outvote this replica. */
    private readonly admitVote: (voters: readonly string[], count: () => void) => void,
  ) {
    this.#digests = new DigestTable(shared.roster, MAX_DIGESTS_PER_LEARNER);
    this.#period = this.#currentPeriod;
    this.#idleCheckSlot = shared.replica.next;
  }

  start(): void {
    this.shared.effects.startTimer('audit', Math.min(this.intervalMs, MAX_TIMER_MS), { kind: 'auditTimer' });
  }

  /** Call after each slot. */
  executed(): void {
    const before = this.#period;
    this.#period = this.#currentPeriod;
    if (this.#period !== before && before > 0) this.#scan(false);
  }

  onTimer(): void {
    const { next } = this.shared.replica;
    if (next === this.#idleCheckSlot && next > 0) this.#scan(true);
    this.#idleCheckSlot = next;
    this.start();
  }

  /** Discards this replica's digests, because its state was replaced. */
  installed(): void {
    this.#digests.of(this.shared.self).dropFrom(0);
    this.#period = this.#currentPeriod;
  }

  received({ at, digest }: ContentDigest, node: string): void {
    const { self, replica } = this.shared;
    this.#digests.of(node).set(at, digest);
    const { voters, majority, isComplete } = this.#digests.vote(at);
    if (majority !== undefined && voters.includes(self) && !majority.includes(self)) {
      const reason = `the contents of this node diverged from those of ${majority.join(' and ')} at slot ${at}`;
      this.admitVote(majority, () => replica.health.report({ kind: 'confirmed', cause: 'outvoted', slot: at, reason, donors: majority }));
    }
    if (majority !== undefined || !isComplete || this.#hasWarned) return;
    this.#hasWarned = true;
    const reason = `the contents of ${voters.join(', ')} differ at slot ${at}, and no majority agrees, so no node is repaired. Take a backup from each, and restore the correct one`;
    reportDifference(this.shared, reason);
  }

  #scan(isIdle: boolean): void {
    const { self, replica, roster } = this.shared;
    if (this.scans.isBusy || !replica.health.isTrusted || roster.learners.length < 2) return;
    const at = replica.next;
    const onDigest = (digest: string): void => {
      if (!replica.health.isTrusted) return;
      // On an idle log, learners hash the same slot at different times. If this replica's hash has changed, wait for fresh hashes from all:
      // the replica that a repair would copy from may have been damaged meanwhile too.
      if (isIdle && this.#digests.of(self).at(at) !== digest) for (const node of roster.learners) this.#digests.of(node).dropFrom(at);
      const message = { kind: 'contentDigest', at, digest } as const;
      this.shared.sendToLearners(message);
      this.received(message, self);
    };
    this.scans.run(() => replica.repair?.scan(), onDigest);
  }

  get #currentPeriod(): number {
    return Math.floor(this.shared.replica.time / this.intervalMs);
  }
}
