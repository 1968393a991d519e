import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from '@prometheus-io/client';
import type { Durations } from '@synod/core';
import { DURATION_BOUNDS } from '@synod/core/internal';
import { type Distribution, type HistogramMetric, type Labels, METRICS, type MetricsSnapshot, type ScalarMetric } from './catalogue.js';
import { type EventLoopDelay, EventLoopDelaySampler } from './event-loop-delay-sampler.js';

/** The library cannot turn off its two event loop monitors, so they get an interval in which they cost nothing. */
const DORMANT_MONITOR_INTERVAL_MS = 24 * 3_600_000;
const DELAY_HELP: Readonly<Record<keyof EventLoopDelay, string>> = {
  min: 'Minimum',
  max: 'Maximum',
  mean: 'Mean',
  stddev: 'Standard deviation',
  p50: 'Median',
  p90: '90th percentile',
  p99: '99th percentile',
};

/** Creates a registry with all metrics of a node and its process, for export in the Prometheus format. */
export const prometheus = (takeSnapshot: () => MetricsSnapshot): Registry => {
  const registry = new Registry();
  collectDefaultMetrics({
    register: registry,
    eventLoopMonitoringPrecision: DORMANT_MONITOR_INTERVAL_MS,
    eventLoopUtilizationTimeout: DORMANT_MONITOR_INTERVAL_MS,
  });
  for (const type of ['summary', 'histogram']) registry.removeSingleMetric(`nodejs_eventloop_utilization_${type}`);
  replaceEventLoopGauges(registry);
  // All metrics of one scrape share a single snapshot of the node.
  let cached: MetricsSnapshot | undefined;
  const snapshot = (): MetricsSnapshot => {
    if (cached === undefined) {
      cached = takeSnapshot();
      queueMicrotask(() => {
        cached = undefined;
      });
    }
    return cached;
  };
  for (const metric of METRICS)
    registry.registerMetric(metric.type === 'histogram' ? new PrecountedHistogram(metric, snapshot) : scalarOf(metric, snapshot));
  return registry;
};

/** Replaces the gauges of the library's event loop delay monitor with ones that cost nothing while the node is not scraped. */
const replaceEventLoopGauges = (registry: Registry): void => {
  const sampler = new EventLoopDelaySampler();
  for (const statistic of Object.keys(DELAY_HELP) as (keyof EventLoopDelay)[]) {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    // The gauge is absent on a runtime without an event loop monitor.
    if (registry.getSingleMetric(name) === undefined) continue;
    registry.removeSingleMetric(name);
    new Gauge({
      name,
      help: `${DELAY_HELP[statistic]} of the event loop delay since the previous scrape`,
      registers: [registry],
      async collect() {
        this.set((await sampler.read())[statistic] / 1e9);
      },
    });
  }
};

const scalarOf = ({ type, name, help, labels, read }: ScalarMetric, snapshot: () => MetricsSnapshot): Gauge | Counter => {
  const collect = (): void => {
    metric.reset();
    for (const { labels, value } of read(snapshot()))
      if (metric instanceof Gauge) metric.set(labels, value);
      else metric.inc(labels, value);
  };
  const options = { name, help, labelNames: labels, registers: [], collect };
  const metric = type === 'gauge' ? new Gauge(options) : new Counter(options);
  return metric;
};

/**
 * A histogram that exposes the buckets that the node has already counted. The library's own histograms do their own counting, at a
 * noticeable cost per command.
 */
class PrecountedHistogram extends Histogram<string> {
  constructor(
    private readonly metric: HistogramMetric,
    private readonly snapshot: () => MetricsSnapshot,
  ) {
    super({ name: metric.name, help: metric.help, labelNames: metric.labels, registers: [] });
  }

  override async get(): ReturnType<Histogram<string>['get']> {
    const { name, help, unit } = this.metric;
    const values = this.metric
      .read(this.snapshot())
      .flatMap((distribution) => bucketsOf(name, distribution, unit === 'seconds' ? 1000 : 1));
    return { name, help, type: 'histogram', values, aggregator: 'sum', collect: () => undefined };
  }

  /** Returns the histogram's samples, exactly as `get` does. The library's registry calls this method instead of `get` if it exists. */
  getForPromString(): ReturnType<Histogram<string>['get']> {
    return this.get();
  }
}

/** Converts a distribution to Prometheus samples. Buckets are cumulative. */
const bucketsOf = (name: string, { labels, durations }: Distribution, divisor: number) => {
  const { count, sum, ranges }: Durations = durations;
  let cumulative = 0;
  const buckets = DURATION_BOUNDS.map((bound, i) => {
    cumulative += ranges[i] ?? 0;
    return sample(`${name}_bucket`, { ...labels, le: String(bound / divisor) }, cumulative);
  });
  return [
    ...buckets,
    sample(`${name}_bucket`, { ...labels, le: '+Inf' }, count),
    sample(`${name}_sum`, labels, sum / divisor),
    sample(`${name}_count`, labels, count),
  ];
};

const sample = (metricName: string, labels: Labels, value: number) => ({ metricName, labels, value });
