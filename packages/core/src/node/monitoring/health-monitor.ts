import { type SchedulerLike, type Subscription, timer } from 'rxjs';
import type { BriefStatus } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../startup/parts.js';
import type { CertificateMonitor } from './certificate-monitor.js';
import type { EventReporter } from './event-reporter.js';
import type { MetricsRegistry } from './metrics-registry.js';

/** Interval in ms between measurements of event-loop lag. */
const LAG_SAMPLE_INTERVAL_MS = 250;
/** Number of lag measurements per check of the groups and certificates. */
const SAMPLES_PER_CHECK = 4;
/** Max number of groups checked at a time. With a thousand groups, each is checked every ten seconds. */
const MAX_GROUPS_PER_CHECK = 100;

/**
 * The health monitor of a running node. Measures event-loop lag, and polls for unavailable groups, membership changes and expiring
 * certificates.
 */
export class HealthMonitor {
  #lag = 0;
  #next = 0;
  /** Names of the unavailable groups, in which nothing can be decided. */
  readonly #obstructed = new Set<string>();

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly eventReporter: EventReporter,
    private readonly metricsRegistry: MetricsRegistry,
    private readonly certificates: Pick<CertificateMonitor, 'look'>,
    private readonly statusOf: (group: ResolvedGroup) => BriefStatus,
    /** Called periodically while any group is unavailable, and once more when all are available again. */
    private readonly tellObstructed: (groups: readonly string[]) => void,
  ) {}

  /** The last measured event-loop lag, in ms. */
  get lag(): number {
    return this.#lag;
  }

  begin(groups: readonly ResolvedGroup[]): Subscription {
    const { scheduler } = this;
    let due = scheduler.now() + LAG_SAMPLE_INTERVAL_MS;
    return timer(LAG_SAMPLE_INTERVAL_MS, LAG_SAMPLE_INTERVAL_MS, scheduler).subscribe((count) => {
      const now = scheduler.now();
      this.#lag = Math.max(0, now - due);
      this.metricsRegistry.duration('lag', this.#lag);
      due = now + LAG_SAMPLE_INTERVAL_MS;
      if (count % SAMPLES_PER_CHECK !== 0) return;
      this.certificates.look(now);
      this.#look(groups, now);
    });
  }

  #look(groups: readonly ResolvedGroup[], now: number): void {
    const before = this.#obstructed.size;
    for (let left = Math.min(MAX_GROUPS_PER_CHECK, groups.length); left > 0; left--) {
      this.#next = (this.#next + 1) % groups.length;
      const each = groups[this.#next] as ResolvedGroup;
      const status = this.statusOf(each);
      this.eventReporter.look(each.group.name, status.obstacle, now);
      this.metricsRegistry.look(each.group.name, status);
      if (status.obstacle === undefined) this.#obstructed.delete(each.group.name);
      else this.#obstructed.add(each.group.name);
    }
    if (before + this.#obstructed.size > 0) this.tellObstructed([...this.#obstructed].slice(0, MAX_GROUPS_PER_CHECK));
    this.eventReporter.looked();
  }
}
