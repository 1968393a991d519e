import { expect, test } from 'vitest';
import { EVENT_POLICIES } from '../../packages/core/src/status/events.js';
import { textOf } from './blocks.js';
import { listed, namesInSources, namesInTable } from './names.js';

const PAGE = 'docs/reference/metrics.md';

test('the page names every metric that a node counts, and no other', () => {
  const [refusals = ''] = namesInSources(/type FrameRefusal = (.*);/g);
  const reasons = [...refusals.matchAll(/'(\w+)'/g)].map(([, reason]) => `frames.refused.${reason}`);
  const counted = namesInSources(/(?:[cC]ounters|meter)\.count\('([^']+)'/g);
  expect(namesInTable(PAGE, 'Counter')).toEqual(listed(...counted, ...reasons));
});

test('the page names every gauge that a node reports, and no other', () => {
  expect(namesInTable(PAGE, 'Gauge')).toEqual(listed(...namesInSources(/\bgauge\('([^']+)'/g, 'core/src/operations/')));
});

test('the page names every event that a node or a role emits, and no other', () => {
  expect(namesInTable(PAGE, 'Event')).toEqual(listed(...Object.keys(EVENT_POLICIES).filter((kind) => !kind.includes(':'))));
});

test('the page lists every Prometheus metric, and no other', () => {
  const cells = textOf(PAGE).match(/^\| `synod_[^|]+/gm) ?? [];
  const documented = cells.flatMap((cell) => cell.match(/synod_\w+/g) ?? []).sort();
  expect(documented).toEqual(listed(...namesInSources(/'(synod_\w+)'/g, 'operator/src/metrics/catalogue.ts')));
});
