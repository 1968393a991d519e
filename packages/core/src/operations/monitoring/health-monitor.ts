import { defer, repeat, type SchedulerLike, type Subscription, timer } from 'rxjs';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import type { DiskMonitor } from './disk-monitor.js';
import type { EventReporter } from './event-reporter.js';
import type { PolledStatus } from './group-status.js';
import type { MetricsRegistry } from './metrics-registry.js';
import { StallDetector } from './stall-detector.js';

/** Interval in ms between measurements of event-loop lag. An idle node measures it only once per check. */
const LAG_SAMPLE_INTERVAL_MS = 250;
/** Number of lag measurements per check of the groups and certificates. */
const SAMPLES_PER_CHECK = 4;
/**
 * Max number of groups whose availability one periodic health check examines. With a thousand groups, each is examined every ten seconds.
 */
const MAX_GROUPS_PER_CHECK = 100;

/**
 * The health monitor of a running node. Measures event-loop lag, and polls for each group's verdict, stalled replicas, membership
 * changes, expiring certificates, a stalled disk and nearly full memory.
 */
export class HealthMonitor {
  #lag = 0;
  #nextGroupIndex = 0;
  /** Names of the unavailable groups, in which nothing can be decided. */
  readonly #unavailable = new Set<string>();
  /** Names of the groups in which this node has the role `leader`, but cannot monitor the leader, because it has lost its data. */
  readonly #unmonitored = new Set<string>();
  readonly stalls = { unexecuted: new StallDetector(), unchosen: new StallDetector() };

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly eventReporter: EventReporter,
    private readonly metricsRegistry: MetricsRegistry,
    private readonly diskMonitor: DiskMonitor,
    private readonly monitors: readonly { check(now: number): void }[],
    private readonly statusOf: (group: ResolvedGroup) => PolledStatus,
    /** Called periodically while any group is unavailable or unmonitored, and once more when that has ended. */
    private readonly onUnavailable: (groups: readonly string[], unmonitored: readonly string[]) => void,
  ) {}

  /** The last measured event-loop lag, in ms. */
  get lag(): number {
    return this.#lag;
  }

  /** While `isIdle` returns true, the monitor wakes the CPU only for its checks. */
  start(groups: readonly ResolvedGroup[], isIdle: () => boolean): Subscription {
    const { scheduler } = this;
    let due = 0;
    let samplesUntilCheck = 1;
    const nextSample$ = defer(() => {
      const samples = isIdle() ? samplesUntilCheck : 1;
      samplesUntilCheck -= samples;
      due = scheduler.now() + samples * LAG_SAMPLE_INTERVAL_MS;
      return timer(samples * LAG_SAMPLE_INTERVAL_MS, scheduler);
    });
    return nextSample$.pipe(repeat()).subscribe(() => {
      const now = scheduler.now();
      this.#lag = Math.max(0, now - due);
      this.metricsRegistry.duration('lag', this.#lag);
      if (samplesUntilCheck > 0) return;
      samplesUntilCheck = SAMPLES_PER_CHECK;
      for (const monitor of this.monitors) monitor.check(now);
      this.#checkGroups(groups, now);
      this.diskMonitor.check(now, this.#unavailable.size === 0);
    });
  }

  #checkGroups(groups: readonly ResolvedGroup[], now: number): void {
    const before = this.#unavailable.size + this.#unmonitored.size;
    for (let left = Math.min(MAX_GROUPS_PER_CHECK, groups.length); left > 0; left--) {
      this.#nextGroupIndex = (this.#nextGroupIndex + 1) % groups.length;
      const each = groups[this.#nextGroupIndex] as ResolvedGroup;
      const status = this.statusOf(each);
      this.stalls.unexecuted.check(each.group.name, status.unexecutedSlot);
      this.stalls.unchosen.check(each.group.name, status.unchosenSlot);
      this.eventReporter.trackVerdict(each.group.name, status.verdict, now);
      this.metricsRegistry.updateMembershipGauges(each.group.name, status);
      if (status.obstacle === undefined) this.#unavailable.delete(each.group.name);
      else this.#unavailable.add(each.group.name);
      if (status.isUnmonitored) this.#unmonitored.add(each.group.name);
      else this.#unmonitored.delete(each.group.name);
    }
    const firstOf = (names: ReadonlySet<string>): readonly string[] => [...names].slice(0, MAX_GROUPS_PER_CHECK);
    if (before + this.#unavailable.size + this.#unmonitored.size > 0)
      this.onUnavailable(firstOf(this.#unavailable), firstOf(this.#unmonitored));
    this.eventReporter.flushLog();
  }
}
