import { readFileSync } from 'node:fs';
import { METRICS, type Metric } from '@synod/operator';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

const fileOf = (name: string): string => readFileSync(new URL(`../../../packages/operator/monitoring/${name}`, import.meta.url), 'utf8');

interface Question {
  /** The panel or the alert. */
  readonly title: string;
  readonly expr: string;
  /** Templates that refer to labels of the result. */
  readonly texts: readonly string[];
}

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

interface Panel {
  readonly title: string;
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[];
}

const rules = (parse(fileOf('alerts.yaml')) as { groups: readonly { rules: readonly Rule[] }[] }).groups.flatMap((group) => group.rules);
const { panels } = JSON.parse(fileOf('dashboard.json')) as { panels: readonly Panel[] };

const questions: readonly Question[] = [
  ...rules.map(({ alert, expr, annotations }) => ({ title: alert, expr, texts: Object.values(annotations) })),
  ...panels.flatMap(({ title, targets = [] }) => targets.map(({ expr, legendFormat }) => ({ title, expr, texts: [legendFormat] }))),
];

/** The labels that Prometheus adds to each scraped series; the first only with Kubernetes. */
const OF_TARGETS = ['namespace', 'job', 'instance'];
/** Metrics of Prometheus itself, and of the process of a node. */
const OTHERS = /^(up|ALERTS|process_cpu_seconds_total|process_resident_memory_bytes)$/;

const seriesOf = (metric: Metric): readonly string[] =>
  metric.type === 'histogram' ? ['_bucket', '_sum', '_count'].map((end) => `${metric.name}${end}`) : [metric.name];

const labels = new Map<string, readonly string[]>(
  METRICS.flatMap((metric) =>
    seriesOf(metric).map((series) => [series, [...metric.labels, ...(series.endsWith('_bucket') ? ['le'] : [])]] as const),
  ),
);

const matches = (pattern: RegExp, text: string): readonly string[] => [...text.matchAll(pattern)].map(([, found]) => found as string);
const words = (text: string): readonly string[] => text.split(',').map((word) => word.trim());

test.each(questions)('$title uses only metrics and labels that nodes export: $expr', ({ expr, texts }) => {
  const plain = expr.replace(/"[^"]*"/g, '""');
  const names = matches(/\b((?:synod|process)_\w+|up|ALERTS)\b/g, plain);
  expect(names.filter((name) => !labels.has(name) && !OTHERS.test(name))).toEqual([]);
  expect(names).not.toEqual([]);
  for (const [, name, matchers] of plain.matchAll(/\b(synod_\w+)\{([^}]*)\}/g)) {
    const asked = matches(/(\w+)\s*[=!]/g, matchers as string);
    expect([...OF_TARGETS, ...(labels.get(name as string) ?? [])]).toEqual(expect.arrayContaining([...asked]));
  }
  const known = [...OF_TARGETS, ...names.flatMap((name) => labels.get(name) ?? [])];
  const kept = matches(/\bby \(([^)]*)\)/g, plain).flatMap(words);
  expect(known).toEqual(expect.arrayContaining([...kept, ...matches(/\bon\s+\(([^)]*)\)/g, plain).flatMap(words)]));
  // An aggregation has only the labels that it groups by.
  const usedLabels = texts.flatMap((text) => [...matches(/\$labels\.(\w+)/g, text), ...matches(/\{\{(\w+)\}\}/g, text)]);
  const isSummedUp = /^\s*(min|max|sum|count|histogram_quantile)\b/.test(plain);
  expect(isSummedUp ? kept : known).toEqual(expect.arrayContaining([...usedLabels]));
});

test('every alert has a severity, a summary and a remedy', () => {
  for (const { alert, labels: alertLabels, annotations } of rules) {
    expect(alert).toMatch(/^Synod[A-Z]\w+$/);
    expect(alertLabels.severity).toMatch(/^(critical|warning)$/);
    expect(Object.keys(annotations)).toEqual(['summary', 'description']);
  }
  expect(new Set(rules.map(({ alert }) => alert)).size).toBe(rules.length);
});
