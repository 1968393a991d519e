import { MAX_TIMER_MS } from '../../../../actor/coalesced-timer.js';
import { Kind } from '../../messages/kinds.js';
import { DEFAULT_COMPARE_INTERVAL_MS } from '../../shared/options.js';
import type { HealthContext } from '../health/health-context.js';

/** Interval in ms between comparisons while no state has a majority, and the first interval for a copied state. */
const SHORT_INTERVAL_MS = 30_000;

/**
 * Times the periodic comparisons of states. They run until a split ends, until all learners have compared a copied state, and with
 * `repair` to find differences in data that no command touches.
 */
export class AuditSchedule {
  /** The interval for a copied state. It backs off, because a member may be down for long, and each comparison reads the whole state. */
  #copyIntervalMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly compareIntervalMs = DEFAULT_COMPARE_INTERVAL_MS,
  ) {}

  get isActive(): boolean {
    return this.#intervalMs < Number.POSITIVE_INFINITY;
  }

  /** Repeats the comparison until every learner has taken part. */
  watchCopy(): void {
    this.#copyIntervalMs = SHORT_INTERVAL_MS;
    this.restart();
  }

  onAllReported(): void {
    this.#copyIntervalMs = Number.POSITIVE_INFINITY;
  }

  onTimer(): void {
    if (this.#copyIntervalMs < this.compareIntervalMs) this.#copyIntervalMs *= 2;
    this.restart();
  }

  /** Restarts the interval until the next comparison. */
  restart(): void {
    const { effects, membershipView, retryMs, self } = this.healthContext;
    // The learners' timers are staggered, so that the first one's mark restarts the others.
    const delayMs = this.#intervalMs + Math.max(0, membershipView.learners.indexOf(self)) * retryMs;
    if (this.isActive) effects.startTimer('audit', Math.min(delayMs, MAX_TIMER_MS), { kind: Kind.auditTimer });
  }

  get #intervalMs(): number {
    const { repair, health } = this.healthContext.replica;
    if (repair !== undefined) return Math.min(this.compareIntervalMs, this.#copyIntervalMs, MAX_TIMER_MS);
    return health.current.split.isOpen ? SHORT_INTERVAL_MS : this.#copyIntervalMs;
  }
}
