import { type SchedulerLike, type Subscription, timer } from 'rxjs';
import type { BriefStatus } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../startup/resolved-group.js';
import type { CertificateMonitor } from './certificate-monitor.js';
import type { EventReporter } from './event-reporter.js';
import type { MetricsRegistry } from './metrics-registry.js';

/** Interval in ms between measurements of event-loop lag. */
const LAG_SAMPLE_INTERVAL_MS = 250;
/** Number of lag measurements per check of the groups and certificates. */
const SAMPLES_PER_CHECK = 4;
/**
 * Max number of groups whose availability one periodic health check examines. With a thousand groups, each is examined every ten seconds.
 */
const MAX_GROUPS_PER_CHECK = 100;

/**
 * The health monitor of a running node. Measures event-loop lag, and polls for unavailable groups, membership changes and expiring
 * certificates.
 */
export class HealthMonitor {
  #lag = 0;
  #nextGroupIndex = 0;
  /** Names of the unavailable groups, in which nothing can be decided. */
  readonly #unavailable = new Set<string>();

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly eventReporter: EventReporter,
    private readonly metricsRegistry: MetricsRegistry,
    private readonly certificates: Pick<CertificateMonitor, 'check'>,
    private readonly statusOf: (group: ResolvedGroup) => BriefStatus,
    /** Called periodically while any group is unavailable, and once more when all are available again. */
    private readonly onUnavailable: (groups: readonly string[]) => void,
  ) {}

  /** The last measured event-loop lag, in ms. */
  get lag(): number {
    return this.#lag;
  }

  start(groups: readonly ResolvedGroup[]): Subscription {
    const { scheduler } = this;
    let due = scheduler.now() + LAG_SAMPLE_INTERVAL_MS;
    return timer(LAG_SAMPLE_INTERVAL_MS, LAG_SAMPLE_INTERVAL_MS, scheduler).subscribe((count) => {
      const now = scheduler.now();
      this.#lag = Math.max(0, now - due);
      this.metricsRegistry.duration('lag', this.#lag);
      due = now + LAG_SAMPLE_INTERVAL_MS;
      if (count % SAMPLES_PER_CHECK !== 0) return;
      this.certificates.check(now);
      this.#checkGroups(groups, now);
    });
  }

  #checkGroups(groups: readonly ResolvedGroup[], now: number): void {
    const before = this.#unavailable.size;
    for (let left = Math.min(MAX_GROUPS_PER_CHECK, groups.length); left > 0; left--) {
      this.#nextGroupIndex = (this.#nextGroupIndex + 1) % groups.length;
      const each = groups[this.#nextGroupIndex] as ResolvedGroup;
      const status = this.statusOf(each);
      this.eventReporter.trackAvailability(each.group.name, status.obstacle, now);
      this.metricsRegistry.updateMembershipGauges(each.group.name, status);
      if (status.obstacle === undefined) this.#unavailable.delete(each.group.name);
      else this.#unavailable.add(each.group.name);
    }
    if (before + this.#unavailable.size > 0) this.onUnavailable([...this.#unavailable].slice(0, MAX_GROUPS_PER_CHECK));
    this.eventReporter.flushLog();
  }
}
