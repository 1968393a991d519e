import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { runChecker } from '../../support/checkers.js';

export const ALERTS = fileURLToPath(new URL('../../../packages/operator/monitoring/alerts.yaml', import.meta.url));

/** A time series in promtool's notation. */
export interface Series {
  readonly series: string;
  readonly values: string;
}

export interface AlertCase {
  readonly series: readonly Series[];
  /** The time between two samples, and between two evaluations of the rules, such as `30s`. */
  readonly interval: string;
  /** Restricts the comparison to alerts of one severity. */
  readonly severity?: 'critical';
}

/** Runs the shipped rules on the series with promtool, and expects exactly the given alerts to fire at each time, such as `1h`. */
export const expectAlerts = (expected: Readonly<Record<string, readonly string[]>>, { series, interval, severity }: AlertCase): void => {
  const firing = Object.entries(expected).map(([at, alerts]) => ({
    expr: `group by (alertname) (ALERTS{alertstate="firing", severity=~"${severity ?? '.*'}"})`,
    eval_time: at,
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  }));
  const tests = [{ interval, input_series: series, promql_expr_test: firing }];
  const directory = mkdtempSync(join(tmpdir(), 'synod-alerts-'));
  try {
    const file = join(directory, 'test.yaml');
    writeFileSync(file, JSON.stringify({ rule_files: [ALERTS], evaluation_interval: interval, tests }));
    expect(runChecker('promtool', 'test', 'rules', file)).toEqual([0, expect.stringContaining('SUCCESS')]);
  } finally {
    rmSync(directory, { recursive: true });
  }
};
