import { createNoopMeter, type Meter, metrics } from '@opentelemetry/api';
import { type Node, service } from '@synod/core';
import { EMPTY } from 'rxjs';
import { METRICS, type Metric, type MetricsSnapshot } from './catalogue.js';

/** Polling interval in ms for a meter provider that the program registers after its node has started. */
const PROVIDER_POLL_INTERVAL_MS = 1_000;

/**
 * A node part that exports the node's metrics to OpenTelemetry. `meter` defaults to a meter of the global provider, which the program may
 * register before or after the node starts.
 *
 * Durations and sizes are exported only as `…_count` and `…_sum`, because the OpenTelemetry API does not accept pre-aggregated histograms.
 */
export const openTelemetry = (meter?: Meter): ReturnType<typeof service> =>
  service((node) => {
    let releases: readonly (() => void)[] = [];
    let timer: NodeJS.Timeout | undefined;
    const attach = (): void => {
      const found = meter ?? metrics.getMeter('synod');
      if (found === createNoopMeter()) timer = setTimeout(attach, PROVIDER_POLL_INTERVAL_MS).unref();
      else releases = METRICS.map((metric) => observe(found, node, metric));
    };
    return {
      start: () => {
        attach();
        return EMPTY;
      },
      stop: () => {
        clearTimeout(timer);
        for (const release of releases) release();
        return EMPTY;
      },
    };
  });

/** Returns the function that ends the observation. */
const observe = (meter: Meter, node: Node, metric: Metric): (() => void) => {
  const instruments = instrumentsOf(meter, metric);
  const observables = Object.values(instruments);
  const callback: Parameters<Meter['addBatchObservableCallback']>[0] = (result) => {
    const metricsSnapshot: MetricsSnapshot = { status: node.status(), measures: node.measures() };
    const record = (instrument: Instrument | undefined, value: number, labels: Readonly<Record<string, string>>): void => {
      if (instrument !== undefined) result.observe(instrument, value, labels);
    };
    if (metric.type !== 'histogram') for (const { value, labels } of metric.read(metricsSnapshot)) record(instruments.value, value, labels);
    else
      for (const { labels, durations } of metric.read(metricsSnapshot)) {
        record(instruments.count, durations.count, labels);
        record(instruments.sum, durations.sum / (metric.unit === 'seconds' ? 1000 : 1), labels);
      }
  };
  meter.addBatchObservableCallback(callback, observables);
  return () => meter.removeBatchObservableCallback(callback, observables);
};

type Instrument = ReturnType<Meter['createObservableGauge']>;

/** A histogram's count and sum are up-down counters, because Prometheus exporters append `_total` to the name of every counter. */
const instrumentsOf = (meter: Meter, { type, name, help: description }: Metric): { readonly [part: string]: Instrument } => {
  if (type === 'gauge') return { value: meter.createObservableGauge(name, { description }) };
  if (type === 'counter') return { value: meter.createObservableCounter(name, { description }) };
  return {
    count: meter.createObservableUpDownCounter(`${name}_count`, { description }),
    sum: meter.createObservableUpDownCounter(`${name}_sum`, { description }),
  };
};
