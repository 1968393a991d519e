import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { withPromtool } from '../../support/promtool.js';

const ALERTS = fileURLToPath(new URL('../../../packages/operator/monitoring/alerts.yaml', import.meta.url));

const check = (...args: readonly string[]): readonly [code: number | null, output: string] =>
  withPromtool((promtool) => {
    const { status, stdout, stderr } = spawnSync(promtool, args, { encoding: 'utf8' });
    return [status, `${stdout}${stderr}`];
  });

/** Returns two hours of a metric for three nodes, in promtool's notation. Node a may have other values. */
const series = (metric: string, others: string, ofA = others, labels = ',group="kv"'): readonly object[] =>
  ['a', 'b', 'c'].map((node) => ({
    series: `${metric}{job="synod",instance="${node}"${labels}}`,
    values: node === 'a' ? ofA : others,
  }));

const slow = (metric: string): readonly object[] => [
  ...series(`${metric}_bucket`, '0+10x240', '0+0x240', ',le="0.1"'),
  ...series(`${metric}_bucket`, '0+10x240', '0+10x240', ',le="1"'),
  ...series(`${metric}_bucket`, '0+10x240', '0+10x240', ',le="+Inf"'),
];

const CASES: readonly (readonly [alert: string, series: readonly object[]])[] = [
  ['SynodNoQuorum', series('synod_group_blocked', '1x240')],
  ['SynodNodeCutOff', series('synod_group_blocked', '0x240', '1x240')],
  ['SynodNodeDown', [...series('up', '1x240', '1x20 0x219', ''), ...series('synod_node_running', '1x240', '1x20 _x219', '')]],
  ['SynodNodeNotRunning', series('synod_node_running', '1x240', '0x240', '')],
  ['SynodNodeWithoutVote', series('synod_group_has_vote', '1x240', '0x240')],
  ['SynodLearnerBehind', series('synod_learner_lag_entries', '0x240', '20000x240', ',group="kv",node="b"')],
  ['SynodLogGrows', series('synod_group_unforgettable_log_bytes', '0x240', '2000000000x240')],
  ['SynodSlowDisk', slow('synod_sync_duration_seconds')],
  ['SynodDiskNearlyFull', series('synod_disk_free_bytes', '50000000000x240', '500000000x240', '')],
  ['SynodCertificateRunsOut', series('synod_certificate_warning', '0x240', '1x240', ',certificate="node"')],
  ['SynodClockOff', series('synod_clock_timestamp_seconds', '0+30x240', '86400+30x240', '')],
  ['SynodRestlessElections', series('synod_leader_changes_total', '0+1x240')],
  ['SynodMembersChangingForLong', series('synod_group_changing_members', '1x240')],
  [
    'SynodCommandsNotDone',
    [
      ...series('synod_commands_total', '0+90x240', '0+90x240', ',group="kv",outcome="done"'),
      ...series('synod_commands_total', '0+9x240', '0+9x240', ',group="kv",outcome="refused"'),
    ],
  ],
  ['SynodNodeHeldUp', slow('synod_event_loop_lag_seconds')],
];

const HEALTHY = [
  ...series('synod_clock_timestamp_seconds', '0+30x240', '1+30x240', ''),
  ...series('up', '1x240', '1x240', ''),
  ...series('synod_node_running', '1x240', '1x240', ''),
  ...series('synod_group_blocked', '0x240'),
  ...series('synod_group_has_vote', '1x240'),
  ...series('synod_group_changing_members', '0x240'),
  ...series('synod_leader_changes_total', '1x240'),
  ...series('synod_commands_total', '0+90x240', '0+90x240', ',group="kv",outcome="done"'),
];

test('Prometheus reads the alert rules', () => {
  expect(check('check', 'rules', ALERTS)).toEqual([0, expect.stringContaining(`SUCCESS: ${CASES.length} rules found`)]);
});

test('each alert fires on its condition, and none fires on a healthy cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-alerts-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'test.yaml');
  const firing = (alerts: readonly string[]) => ({
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: '1h',
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  });
  const cases = [...CASES.map(([alert, given]) => [[alert], given] as const), [[], HEALTHY] as const];
  const tests = cases.map(([alerts, input_series]) => ({ interval: '30s', input_series, promql_expr_test: [firing(alerts)] }));
  writeFileSync(file, stringify({ rule_files: [ALERTS], evaluation_interval: '30s', tests }));
  expect(check('test', 'rules', file)).toEqual([0, expect.stringContaining('SUCCESS')]);
});
