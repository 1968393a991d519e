import { metrics as api, type BatchObservableCallback, type Meter, type Observable } from '@opentelemetry/api';
import { METRICS, openTelemetry } from '@synod/operator';
import { expect, onTestFinished, test } from 'vitest';
import { threeNodes } from '../nodes.js';

test('OpenTelemetry gets the metrics from a provider that is registered after the start, and every counter name ends in _total', async () => {
  const { counters, node } = await threeNodes({}, { besides: (self) => (self === 'a' ? [openTelemetry()] : []) });
  await node('a').of(counters).submit(1);
  const observed = new Map<string, number>();
  const counts: string[] = [];
  const callbacks: BatchObservableCallback[] = [];
  const make = (name: string): Observable => Object.assign(Object.create(null), { name });
  const meter = {
    createObservableGauge: make,
    createObservableUpDownCounter: make,
    createObservableCounter: (name: string) => {
      counts.push(name);
      return make(name);
    },
    addBatchObservableCallback: (callback: BatchObservableCallback) => void callbacks.push(callback),
    removeBatchObservableCallback: () => {},
  } as unknown as Meter;
  api.setGlobalMeterProvider({ getMeter: () => meter });
  onTestFinished(() => api.disable());
  await expect.poll(() => callbacks.length, { timeout: 60_000 }).toBe(METRICS.length);
  const observe = (instrument: Observable, value: number): void => {
    observed.set((instrument as unknown as { readonly name: string }).name, value);
  };
  for (const callback of callbacks) callback({ observe });
  expect(observed.get('synod_command_duration_seconds_count')).toBe(2);
  // Exporters would append the suffix to other counter names.
  expect(counts.filter((name) => !name.endsWith('_total'))).toEqual([]);
});
