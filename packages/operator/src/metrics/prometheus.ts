import { DURATION_BOUNDS, type Durations } from '@synod/core';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import { type Distribution, type HistogramMetric, type Labels, METRICS, type MetricsSnapshot, type ScalarMetric } from './catalogue.js';

/** Creates a prom-client registry with all metrics of a node and its process, for export in the Prometheus format. */
export const prometheus = (takeSnapshot: () => MetricsSnapshot): Registry => {
  const registers = [new Registry()] as const;
  const [registry] = registers;
  collectDefaultMetrics({ register: registry });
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
    if (metric.type === 'histogram') registry.registerMetric(new PrecountedHistogram(metric, snapshot));
    else registerScalar(metric, snapshot, registers);
  return registry;
};

const registerScalar = (
  { type, name, help, labels, read }: ScalarMetric,
  snapshot: () => MetricsSnapshot,
  registers: readonly [Registry],
): void => {
  const options = { name, help, labelNames: labels, registers: [...registers] };
  if (type === 'gauge')
    new Gauge({
      ...options,
      collect() {
        this.reset();
        for (const { labels: labelValues, value } of read(snapshot())) this.set(labelValues, value);
      },
    });
  else
    new Counter({
      ...options,
      collect() {
        this.reset();
        for (const { labels: labelValues, value } of read(snapshot())) this.inc(labelValues, value);
      },
    });
};

/**
 * A histogram that exposes the buckets that the node has already counted. prom-client's own histograms do their own counting, at a
 * noticeable cost per command.
 */
class PrecountedHistogram extends Histogram {
  constructor(
    private readonly metric: HistogramMetric,
    private readonly snapshot: () => MetricsSnapshot,
  ) {
    super({ name: metric.name, help: metric.help, labelNames: metric.labels, registers: [] });
  }

  override async get(): ReturnType<Histogram['get']> {
    const { name, help, unit } = this.metric;
    const values = this.metric
      .read(this.snapshot())
      .flatMap((distribution) => bucketsOf(name, distribution, unit === 'seconds' ? 1000 : 1));
    // prom-client declares the metric type as a number, but its code uses a string.
    return { name, help, type: 'histogram' as never, values, aggregator: 'sum', collect: () => undefined };
  }

  /** Returns the histogram's samples, exactly as `get` does. prom-client's registry calls this method instead of `get` if it exists. */
  getForPromString(): ReturnType<Histogram['get']> {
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
