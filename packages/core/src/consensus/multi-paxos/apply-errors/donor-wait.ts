import { threwEverywhereError } from '../../../replication/apply-errors.js';
import type { HealthContext } from '../health/health-context.js';
import type { ThrowingBatch } from './throw-poll.js';

/** Time in ms for which a replica waits for a snapshot before it checks whether any replica can supply one. */
const CHECK_AFTER_MS = 10_000;
/** Time for which a peer's report counts, in multiples of the `retry` option. The peer may have been restarted with a fixed program since. */
const REPORT_LIFETIME_RETRIES = 3;

/**
 * Ends the repair of a replica that throws at a batch despite its verdict, if all other replicas do too. The verdict is final, and no
 * snapshot will come, so the node stops. Its next start tries the batch again. (`RULES.md` §4.7)
 */
export class DonorWait {
  readonly #since: number;
  /** When each other learner last reported that it waits at the same batch. */
  readonly #reportedAt = new Map<string, number>();

  constructor(
    private readonly shared: HealthContext,
    private readonly batch: ThrowingBatch,
  ) {
    this.#since = shared.context.now();
  }

  onPeerWaiting(slot: number, node: string): void {
    if (slot === this.batch.slot) this.#reportedAt.set(node, this.shared.context.now());
  }

  /** Call at the interval of the `retry` option. */
  check(): void {
    const { context, peers, retryMs, replica } = this.shared;
    const { slot, where, threw } = this.batch;
    const now = context.now();
    if (now - this.#since < CHECK_AFTER_MS || !replica.health.isTrusted) return;
    this.shared.sendToLearners({ kind: 'throwsAt', slot, commands: [], found: false });
    if (peers.every((node) => now - (this.#reportedAt.get(node) ?? Number.NEGATIVE_INFINITY) <= REPORT_LIFETIME_RETRIES * retryMs))
      replica.health.report({ kind: 'fatal', ...this.batch, error: threwEverywhereError(where, threw[0].cause) });
  }
}
