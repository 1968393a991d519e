import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runChecker } from '../../support/checkers.js';
import { directory } from '../../support/machine.js';
import { ALERTS, expectAlerts, type Series } from './alert-rules.js';

/** Returns two hours of a metric for three nodes, in promtool's notation. Node a may have other values. */
const series = (metric: string, others: string, ofA = others, labels = ',group="kv"'): readonly Series[] =>
  ['a', 'b', 'c'].map((node) => ({
    series: `${metric}{job="synod",instance="${node}"${labels}}`,
    values: node === 'a' ? ofA : others,
  }));

const check = (name: string, others: string, ofA = others): readonly Series[] =>
  series('synod_group_check', others, ofA, `,group="kv",check="${name}"`);

const slow = (metric: string): readonly Series[] => [
  ...series(`${metric}_bucket`, '0+10x240', '0+0x240', ',le="0.1"'),
  ...series(`${metric}_bucket`, '0+10x240', '0+10x240', ',le="1"'),
  ...series(`${metric}_bucket`, '0+10x240', '0+10x240', ',le="+Inf"'),
];

const CASES: readonly (readonly [alert: string, series: readonly Series[]])[] = [
  ['SynodNoQuorum', [...series('synod_group_blocked', '1x240'), ...check('quorum', '0x240')]],
  ['SynodNoQuorum', [...series('synod_group_blocked', '1x240', '0x240'), ...check('quorum', '0x240', '_x240')]],
  ['SynodReplicasStopped', check('replica', '0x240', '_x240')],
  ['SynodReplicasStopped', check('running', '0x240')],
  ['SynodGroupReadOnly', check('memory', '0x240')],
  ['SynodGroupReadOnly', series('synod_group_clients_refused', '_x240', '1x240')],
  ['SynodGroupReadOnly', [...series('synod_group_clients_refused', '1x240'), ...check('memory', '0x240')]],
  ['SynodGroupReadOnly', check('disk', '_x240', '0x240')],
  ['SynodClusterDown', series('synod_node_running', '1x20 stale', '1x20 stale', '')],
  ['SynodReplicasDiffer', check('agreement', '_x240', '0x240')],
  ['SynodOtherCluster', series('synod_frames_refused_total', '4x240', '0+6x240', ',reason="cluster"')],
  ['SynodNodeCutOff', [...series('synod_group_blocked', '0x240', '1x240'), ...check('quorum', '1x240', '0x240')]],
  ['SynodNodeNotServing', check('replica', '1x240', '0x240')],
  ['SynodNodeNotServing', check('memory', '1x240', '0x240')],
  ['SynodMemberMissing', series('synod_group_has_vote', '1x240', '1x20 stale')],
  ['SynodNodeDown', [...series('up', '1x240', '1x20 0x219', ''), ...series('synod_node_running', '1x240', '1x20 _x219', '')]],
  ['SynodNodeNotRunning', series('synod_node_running', '1x240', '0x240', '')],
  ['SynodNodeWithoutVote', series('synod_group_has_vote', '1x240', '0x240')],
  ['SynodLearnerBehind', series('synod_learner_lag_entries', '0x240', '20000x240', ',group="kv",node="b"')],
  ['SynodLogGrows', series('synod_group_unforgettable_log_bytes', '0x240', '2000000000x240')],
  ['SynodSlowDisk', slow('synod_sync_duration_seconds')],
  ['SynodDiskStalled', series('synod_disk_stalled_seconds', '0x240', '0x69 30+30x170', '')],
  ['SynodDiskNearlyFull', series('synod_disk_free_bytes', '50000000000x240', '500000000x240', '')],
  [
    'SynodMemoryNearlyFull',
    [...series('synod_memory_used_bytes', '790x240', '810x240', ''), ...series('synod_memory_limit_bytes', '1000x240', '1000x240', '')],
  ],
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
  ['SynodOverloaded', series('synod_shed_total', '7x240', '0+40x240', ',group="kv",kind="calls"')],
  ['SynodOverloaded', series('synod_group_overloaded', '_x240', '1 stale '.repeat(60).trim(), ',group="kv",bottleneck="reads"')],
  ['SynodNodeHeldUp', slow('synod_event_loop_lag_seconds')],
  ['SynodActorDeadLetters', series('synod_actors_dead_letters', '1x240')],
  ['SynodActorTurnsStuck', series('synod_actors_stuck_turns', '0x240', '1 0x9 '.repeat(20).trim())],
  ['SynodActorBacklogGrows', series('synod_actors_inbox_messages', '0+20x240')],
  ['SynodActorFileDamaged', series('synod_actors_file_damaged', '1x240')],
  ['SynodActorStoreFull', series('synod_actors_messages_waiting_for_room', '3x240')],
  ['SynodActorStoreNearlyFull', series('synod_actors_stored_bytes', '810x240')],
  ['SynodActorKeysNearlyFull', series('synod_actors_idempotency_limit_bytes', '1000x240', '900x240')],
  ['SynodActorInboxNearlyFull', series('synod_actors_largest_inbox_messages', '810x240')],
  ['SynodJobFailing', series('synod_job_consecutive_failures', '1x240', '2x240', ',group="locks",kind="job",name="cleanup"')],
];

const HEALTHY = [
  ...series('synod_clock_timestamp_seconds', '0+30x240', '1+30x240', ''),
  ...series('up', '1x240', '1x240', ''),
  ...series('synod_node_running', '1x240', '1x240', ''),
  ...series('synod_group_blocked', '0x240'),
  ...['running', 'quorum', 'replica', 'memory'].flatMap((name) => check(name, '1x240')),
  ...series('synod_group_members', '3x240'),
  ...['stored_bytes', 'idempotency_bytes', 'largest_inbox_messages'].flatMap((name) => series(`synod_actors_${name}`, '790x240')),
  ...['stored_limit_bytes', 'idempotency_limit_bytes', 'inbox_limit_messages'].flatMap((name) =>
    series(`synod_actors_${name}`, '1000x240'),
  ),
  // Writes that are late, but complete.
  ...series('synod_disk_stalled_seconds', '0x240', '29x240', ''),
  // One short surge.
  ...series('synod_shed_total', '7x66 900x170', '7x240', ',group="kv",kind="batches"'),
  // One slow turn, and one burst of messages that drains.
  ...series('synod_actors_stuck_turns', '0x240', '0x58 1 0x180'),
  ...series('synod_actors_inbox_messages', '5x50 9000-500x17 5x170'),
  ...series('synod_group_has_vote', '1x240'),
  ...series('synod_group_changing_members', '0x240'),
  ...series('synod_leader_changes_total', '1x240'),
  ...series('synod_commands_total', '0+90x240', '0+90x240', ',group="kv",outcome="done"'),
];

/** Expects these alerts after 35 minutes, in a healthy cluster whose series are replaced or extended by `changes`. */
const expectAfter = (changes: readonly Series[], alerts: readonly string[], base = HEALTHY): void => {
  const merged = new Map([...base, ...changes].map((each) => [each.series, each]));
  expectAlerts({ '35m': alerts }, { series: [...merged.values()], interval: '30s' });
};

test('Prometheus reads the alert rules, and each has a case', () => {
  const { size } = new Set(CASES.map(([alert]) => alert));
  expect(runChecker('promtool', 'check', 'rules', ALERTS)).toEqual([0, expect.stringContaining(`SUCCESS: ${size} rules found`)]);
});

test('no alert fires on a healthy cluster', () => expectAfter([], []));

test.each(CASES)('%s fires on its condition, and no other alert does (case %#)', (alert, changes) => expectAfter(changes, [alert]));

test('a Prometheus that has never seen a node raises a critical alert', () => expectAfter([], ['SynodClusterDown'], []));

test('a crash loop raises a critical alert, although no state lasts', () => {
  const flapping = (value: number): string => `${value} stale `.repeat(40).trim();
  const changes = [...series('synod_node_running', flapping(1), flapping(1), ''), ...series('synod_group_blocked', flapping(1))];
  expectAfter(changes, ['SynodClusterDown'], []);
});

test('the alerts about nodes that are down last for days, and end when the nodes are back', () => {
  const hours = (others: string, ofA: string) => ({
    series: [
      ...series('up', others, ofA, ''),
      ...series('synod_node_running', others.replace(' 0x', ' _x'), ofA.replace(' 0x', ' _x'), ''),
      { series: 'up{job="synod",instance="another program"}', values: '0x100' },
    ],
    interval: '1h',
  });
  const DOWN = '1x2 0x80 1x10';
  expectAlerts({ '75h': ['SynodNodeDown'] }, hours('1x100', DOWN));
  expectAlerts({ '75h': ['SynodNodeDown', 'SynodClusterDown'], '90h': [] }, hours(DOWN, DOWN));
});

test("Prometheus can parse the dashboard's queries", async () => {
  const { panels } = JSON.parse(readFileSync(join(ALERTS, '../dashboard.json'), 'utf8')) as { panels: { targets?: { expr: string }[] }[] };
  const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr.replace(/\$__\w+/g, '5m')));
  const file = join(await directory(), 'queries.yaml');
  writeFileSync(file, JSON.stringify({ groups: [{ name: 'panels', rules: queries.map((expr, i) => ({ record: `query${i}`, expr })) }] }));
  expect(runChecker('promtool', 'check', 'rules', file)).toEqual([0, expect.stringContaining(`SUCCESS: ${queries.length} rules found`)]);
});
