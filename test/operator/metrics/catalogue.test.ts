import { METRICS } from '@synod/operator';
import { expect, test } from 'vitest';

test('metric names are unique and follow the Prometheus conventions', () => {
  for (const { name, type, unit } of METRICS.map((metric) => ({ unit: undefined, ...metric }))) {
    expect(name).toMatch(/^synod_[a-z_]+$/);
    expect(name.endsWith('_total')).toBe(type === 'counter');
    expect(name.endsWith('_seconds')).toBe(unit === 'seconds' || (type === 'gauge' && /_(timestamp|turn|stalled)_seconds$/.test(name)));
  }
  expect(new Set(METRICS.map(({ name }) => name)).size).toBe(METRICS.length);
});
