import type { Durations, JobStatus, Measures, NodeStatus } from '@synod/core';
import type { ClosedGroupStatus } from '@synod/core/internal';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { bottlenecksOf } from '../bottlenecks.js';
import { isPlacedElsewhere } from '../group-placement.js';

export interface MetricsSnapshot {
  readonly status: NodeStatus;
  readonly measures: Measures;
}

export type Labels = Readonly<Record<string, string>>;

export interface Value {
  readonly labels: Labels;
  readonly value: number;
}

export interface Distribution {
  readonly labels: Labels;
  readonly durations: Durations;
}

interface MetricDescriptor {
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
}

/** A counter or a gauge. A `counter` only increases while the node runs. */
export interface ScalarMetric extends MetricDescriptor {
  readonly type: 'counter' | 'gauge';
  read(metricsSnapshot: MetricsSnapshot): readonly Value[];
}

/** A histogram. With the `unit` `seconds`, durations are stored in ms and exported in seconds; sizes are exported unchanged. */
export interface HistogramMetric extends MetricDescriptor {
  readonly type: 'histogram';
  readonly unit: 'seconds' | 'items';
  read(metricsSnapshot: MetricsSnapshot): readonly Distribution[];
}

/** A metric: a single value or a histogram. */
export type Metric = ScalarMetric | HistogramMetric;

const groupsOf = ({ status }: MetricsSnapshot) => Object.entries<ClosedGroupStatus>(status.groups);

/** The label is not called `job`, because Prometheus adds one of that name. */
const JOB = ['group', 'kind', 'name'];

const number = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);

/**
 * Returns a function that reads one labeled metric from the node's counters named `prefix.NAME`. Each `NAME` becomes a value of the label
 * `label`.
 */
const countsByPrefix =
  (prefix: string, label: string) =>
  ({ measures }: MetricsSnapshot): readonly Value[] =>
    measures.counts
      .filter(({ name, plugin }) => name.startsWith(`${prefix}.`) && plugin === undefined)
      .map(({ name, group, value }) => ({
        labels: { ...(group !== undefined && { group }), [label]: name.slice(prefix.length + 1) },
        value,
      }));

const countOf =
  (wanted: string) =>
  ({ measures }: MetricsSnapshot): readonly Value[] =>
    measures.counts
      .filter(({ name, plugin }) => name === wanted && plugin === undefined)
      .map(({ group, value }) => ({ labels: group === undefined ? {} : { group }, value }));

const distributionsOf =
  (kind: 'durations' | 'sizes', wanted: string) =>
  ({ measures }: MetricsSnapshot): readonly Distribution[] =>
    measures[kind]
      .filter(({ name, plugin }) => name === wanted && plugin === undefined)
      .map(({ group, ...durations }) => ({ labels: group === undefined ? {} : { group }, durations }));

const durationsOf = (name: string) => distributionsOf('durations', name);

/** Reads the counters of plug-ins. It omits a total that is not a valid counter, for which the whole scrape would fail. */
const pluginCounts: ScalarMetric['read'] = ({ measures }) =>
  measures.counts.flatMap(({ group = '', plugin, name, value }) =>
    plugin !== undefined && Number.isFinite(value) && value >= 0 ? { labels: { group, plugin, name }, value } : [],
  );

/** Reads the gauges of plug-ins that are finite numbers or booleans. */
const pluginValues: ScalarMetric['read'] = (snapshot) =>
  groupsOf(snapshot).flatMap(([group, { pluginGauges = {} }]) =>
    Object.entries(pluginGauges).flatMap(([plugin, byRole]) =>
      Object.entries(byRole).flatMap(([role, gauges]) =>
        Object.entries(gauges)
          .filter(([, value]) => typeof value === 'boolean' || Number.isFinite(value))
          .map(([name, value]) => ({ labels: { group, plugin, role, name }, value: Number(value) })),
      ),
    ),
  );

const pluginDistributions =
  (kind: 'durations' | 'sizes'): HistogramMetric['read'] =>
  ({ measures }) =>
    measures[kind].flatMap(({ group = '', plugin, name, ...durations }) =>
      plugin === undefined ? [] : { labels: { group, plugin, name }, durations },
    );

const GROUP = ['group'];
const PLUGIN = ['group', 'plugin', 'name'];

const scalar =
  (type: ScalarMetric['type']) =>
  (name: string, help: string, labels: readonly string[], read: ScalarMetric['read']): ScalarMetric => ({ type, name, help, labels, read });
const gauge = scalar('gauge');
const counter = scalar('counter');

const histogram =
  (unit: HistogramMetric['unit']) =>
  (name: string, help: string, labels: readonly string[], read: HistogramMetric['read']): HistogramMetric => ({
    type: 'histogram',
    unit,
    name,
    help,
    labels,
    read,
  });
const seconds = histogram('seconds');
const items = histogram('items');

/** A gauge without labels. It is absent while `read` returns undefined. */
const nodeGauge = (name: string, help: string, read: (status: NodeStatus) => number | undefined): ScalarMetric =>
  gauge(name, help, [], ({ status }) => {
    const value = read(status);
    return value === undefined ? [] : [{ labels: {}, value }];
  });

/** A gauge with one value for each group, except those for which `read` returns undefined. */
const groupGauge = (name: string, help: string, read: (group: ClosedGroupStatus, node: NodeStatus) => number | undefined): ScalarMetric =>
  gauge(name, help, GROUP, (snapshot) =>
    groupsOf(snapshot).flatMap(([group, status]) => {
      const value = read(status, snapshot.status);
      return value === undefined ? [] : { labels: { group }, value };
    }),
  );

/** A gauge with several values for each group, which differ in `label`. */
const labeledGroupGauge = (name: string, help: string, label: string, read: (group: ClosedGroupStatus) => [string, number][]) =>
  gauge(name, help, ['group', label], (snapshot) =>
    groupsOf(snapshot).flatMap(([group, status]) => read(status).map(([key, value]) => ({ labels: { group, [label]: key }, value }))),
  );

const actorGauge = (name: string, help: string, field: keyof DurableActorsStatus, divisor = 1): ScalarMetric =>
  groupGauge(name, help, ({ durableActors }) => {
    const value = number((durableActors as DurableActorsStatus | undefined)?.[field]);
    return value === undefined ? undefined : value / divisor;
  });

const watchGauge = (name: string, help: string, field: 'parked' | 'clients' | 'bytes' | 'load'): ScalarMetric =>
  groupGauge(name, help, (status) => status['synod:watches']?.[field]);

const jobGauge = (name: string, help: string, read: (job: JobStatus) => number): ScalarMetric =>
  gauge(name, help, JOB, (snapshot) =>
    groupsOf(snapshot).flatMap(([group, { 'synod:jobs': jobs = [] }]) =>
      jobs.map((job) => ({ labels: { group, kind: job.kind, name: job.name }, value: read(job) })),
    ),
  );

/** All metrics that a Synod node exports, through any exporter. The names are stable, because dashboards and alerts depend on them. */
export const METRICS: readonly Metric[] = [
  nodeGauge('synod_node_running', '1 while the node runs, 0 while it starts or after it has stopped', (status) =>
    status.state === 'running' ? 1 : 0,
  ),
  gauge('synod_build_info', '1, with the version of Synod that this node runs', ['version'], ({ status: { version } }) =>
    version === undefined ? [] : [{ labels: { version }, value: 1 }],
  ),
  nodeGauge('synod_clock_timestamp_seconds', 'Wall-clock time of this node, for comparison with other nodes', () => Date.now() / 1000),
  gauge('synod_peer_connected', '1 if the transport has a connection to that node', ['peer'], ({ status }) =>
    Object.entries(status.peers).map(([peer, state]) => ({ labels: { peer }, value: state === 'connected' ? 1 : 0 })),
  ),
  nodeGauge('synod_queue_messages', 'Messages waiting in the queue of this node', (status) => status.queue),
  nodeGauge('synod_unsynced_records', 'Records passed to the storage that are not durable yet', (status) => status.unsynced),
  nodeGauge(
    'synod_disk_stalled_seconds',
    'Time for which a write to the log has been pending; 0 below 5 s',
    (status) => (status.diskStalledMs ?? 0) / 1000,
  ),
  nodeGauge('synod_disk_free_bytes', 'Approximate free disk space of this node, if its storage reports it', (status) => status.freeBytes),
  nodeGauge(
    'synod_memory_used_bytes',
    'Live memory of this node, as of its last full garbage collection',
    (status) => status.memory?.usedBytes,
  ),
  nodeGauge(
    'synod_memory_limit_bytes',
    'The live memory at which this node refuses commands that add data',
    (status) => status.memory?.limitBytes,
  ),
  gauge(
    'synod_certificate_expiry_timestamp_seconds',
    'Expiry time of a certificate that this node uses, by option',
    ['certificate'],
    ({ status: { certificates = [] } }) => certificates.map(({ name, until }) => ({ labels: { certificate: name }, value: until / 1000 })),
  ),
  gauge(
    'synod_certificate_warning',
    '1 if a certificate has expired, is due for renewal, or has an unusable replacement',
    ['certificate'],
    ({ status: { certificates = [] } }) =>
      certificates.map(({ name, warning }) => ({ labels: { certificate: name }, value: warning === undefined ? 0 : 1 })),
  ),
  labeledGroupGauge(
    'synod_group_check',
    '1 if a condition for serving the group holds on this node, 0 if it fails; absent if this node cannot check it',
    'check',
    ({ verdict }) => Object.entries(verdict?.checks ?? {}).map(([check, passed]) => [check, passed ? 1 : 0]),
  ),
  labeledGroupGauge('synod_group_outage', '1 while this node cannot serve writes to the group, with the cause', 'cause', ({ verdict }) =>
    verdict?.cause === undefined ? [] : [[verdict.cause, 1]],
  ),
  groupGauge(
    'synod_group_clients_refused',
    '1 while the writes of clients are refused, because the replicas that have free memory are no majority; otherwise absent',
    ({ clientsRefusedBy }) => (clientsRefusedBy === undefined ? undefined : 1),
  ),
  groupGauge('synod_group_blocked', '1 if nothing can be decided in the group, as far as this node knows', ({ obstacle, verdict }) =>
    obstacle === undefined && verdict?.cause !== 'NO_QUORUM' ? 0 : 1,
  ),
  groupGauge('synod_group_has_leader', '1 if this node knows the leader of the group', ({ leader, ballot }) =>
    ballot === undefined ? undefined : leader === undefined ? 0 : 1,
  ),
  groupGauge('synod_group_leads', '1 if this node leads the group', ({ leader, ballot }, { node }) =>
    ballot === undefined ? undefined : leader === node ? 1 : 0,
  ),
  groupGauge(
    'synod_group_has_vote',
    '0 if this node has no vote in the group; absent if it is a member of other groups only',
    (group, { groups }) => (group.noVote === undefined ? 1 : isPlacedElsewhere(group, groups) ? undefined : 0),
  ),
  groupGauge('synod_group_chosen_index', 'Slot below which every log entry is chosen, as far as this node knows', ({ chosen }) => chosen),
  groupGauge('synod_group_applied_index', 'Slot below which every log entry is executed on this node', ({ applied }) => applied),
  labeledGroupGauge(
    'synod_learner_lag_entries',
    'Chosen entries that a node has not executed, as reported to the leader',
    'node',
    ({ executed, chosen = 0 }) => Object.entries(executed ?? {}).map(([node, applied]) => [node, Math.max(0, chosen - applied)]),
  ),
  groupGauge('synod_group_members', 'Members of the group', ({ members }) => members?.length),
  groupGauge('synod_group_changing_members', '1 while a membership change is in progress', ({ members, change }) =>
    members === undefined ? undefined : change === undefined ? 0 : 1,
  ),
  groupGauge('synod_group_waiting_requests', 'Requests waiting to be proposed by the leader on this node', ({ waiting }) =>
    number(waiting),
  ),
  labeledGroupGauge('synod_group_overloaded', '1 while the group is overloaded on this node; otherwise absent', 'bottleneck', (group) =>
    bottlenecksOf(group).map((bottleneck) => [bottleneck, 1]),
  ),
  watchGauge('synod_group_watches', 'Watched reads that are parked on this replica; absent without watching clients', 'parked'),
  watchGauge('synod_group_watching_clients', 'Clients and members whose watches this replica serves', 'clients'),
  watchGauge('synod_group_watch_bytes', 'Estimated memory of the watches on this replica', 'bytes'),
  watchGauge('synod_group_watch_load_ratio', 'Fraction of a thread that repeating watched reads has used recently', 'load'),
  groupGauge('synod_group_open_proposals', 'Proposals of the leader on this node that are not chosen yet', ({ open }) => number(open)),
  groupGauge(
    'synod_group_unforgettable_log_bytes',
    'Size of the log that cannot be truncated until an unreachable or slow node has executed it',
    ({ unforgettableBytes }) => number(unforgettableBytes),
  ),
  counter(
    'synod_commands_total',
    'Commands submitted on this node, by outcome. The Redis-compatible store submits a batch of client commands as one',
    ['group', 'outcome'],
    countsByPrefix('commands', 'outcome'),
  ),
  counter(
    'synod_reads_total',
    'Reads requested on this node, by outcome. In the Redis-compatible store, one read serves a batch of client commands',
    ['group', 'outcome'],
    countsByPrefix('reads', 'outcome'),
  ),
  counter(
    'synod_shed_total',
    'Work that this node dropped because it could not finish in time',
    ['group', 'kind'],
    countsByPrefix('shed', 'kind'),
  ),
  counter('synod_ballots_total', 'Ballots with which this node stood for election', GROUP, countOf('ballots')),
  counter('synod_leader_changes_total', 'Leader changes that this node has observed', GROUP, countOf('leader.changes')),
  counter('synod_messages_handled_total', 'Messages that the roles of this node have handled', [], ({ status }) => [
    { labels: {}, value: status.handled },
  ]),
  counter(
    'synod_messages_lost_total',
    'Messages that this node could not deliver, by reason',
    ['reason'],
    countsByPrefix('messages', 'reason'),
  ),
  counter('synod_frames_dropped_total', 'Frames that the transport dropped', [], countOf('frames.dropped')),
  counter(
    'synod_frames_refused_total',
    'Incoming frames that this node rejected, by reason',
    ['reason'],
    countsByPrefix('frames.refused', 'reason'),
  ),
  actorGauge('synod_actors_stored', 'Durable actors that have state', 'actors'),
  actorGauge('synod_actors_stored_bytes', 'Estimated memory of the state, messages and timers of durable actors', 'bytes'),
  actorGauge('synod_actors_file_bytes', 'Size of the file of durable actors on this node', 'fileBytes'),
  actorGauge('synod_actors_file_free_bytes', 'Size of the free pages in the file of durable actors', 'fileFreeBytes'),
  actorGauge('synod_actors_file_damaged', 'Whether the file of durable actors has a damaged record', 'damagedFiles'),
  actorGauge('synod_actors_inbox_messages', 'Messages in the inboxes of durable actors', 'messages'),
  actorGauge('synod_actors_timers', 'Pending timers of durable actors', 'timers'),
  actorGauge('synod_actors_dead_letters', 'Messages and timers of durable actors that have failed too often', 'deadLetters'),
  actorGauge('synod_actors_failing_messages', 'Messages of durable actors that have failed and will be retried', 'failingMessages'),
  actorGauge('synod_actors_messages_waiting_for_room', 'Messages that wait because the actor store is full', 'waitingForRoom'),
  actorGauge('synod_actors_idempotency_keys', 'Idempotency keys that are kept', 'idempotencyKeys'),
  actorGauge('synod_actors_idempotency_bytes', 'Estimated memory of the idempotency keys', 'idempotencyBytes'),
  actorGauge('synod_actors_idempotency_limit_bytes', 'Size at which new idempotency keys are refused', 'maxIdempotencyBytes'),
  actorGauge('synod_actors_stored_limit_bytes', 'Size at which calls that add data are refused', 'maxStoredBytes'),
  actorGauge('synod_actors_largest_inbox_messages', 'Messages in the fullest inbox', 'largestInbox'),
  actorGauge('synod_actors_inbox_limit_messages', 'Size of an inbox at which calls cannot send to it', 'maxInboxMessages'),
  actorGauge('synod_actors_stuck_turns', 'Turns on this node that have used over half of their timeout', 'stuckTurns'),
  actorGauge('synod_actors_longest_turn_seconds', 'Age of the oldest running turn on this node', 'longestTurnMs', 1000),
  jobGauge(
    'synod_job_consecutive_failures',
    'Runs of a job or singleton that have thrown since its last success',
    (job) => job.consecutiveFailures,
  ),
  jobGauge(
    'synod_job_last_success_timestamp_seconds',
    'Log time of the last success of a job or singleton; 0 if none is recorded',
    ({ lastSuccessAt = 0 }) => lastSuccessAt / 1000,
  ),
  counter('synod_actors_turns_total', 'Turns of durable actors on this node', ['group', 'event'], countsByPrefix('actors', 'event')),
  seconds('synod_command_duration_seconds', 'Latency of the commands that synod_commands_total counts', GROUP, durationsOf('command')),
  seconds('synod_read_duration_seconds', 'Latency of the reads that synod_reads_total counts', GROUP, durationsOf('read')),
  seconds('synod_sync_duration_seconds', 'Time until records were durable', [], durationsOf('sync')),
  seconds('synod_snapshot_duration_seconds', 'Time until a snapshot was durable', GROUP, durationsOf('snapshot')),
  seconds('synod_turn_duration_seconds', 'Time spent handling messages before yielding to the event loop', [], durationsOf('turn')),
  seconds('synod_event_loop_lag_seconds', 'Event-loop lag: the delay of timers', [], durationsOf('lag')),
  items('synod_batch_commands', 'Commands that share an entry of the log', GROUP, distributionsOf('sizes', 'batch')),
  gauge('synod_plugin_value', 'The gauges of plug-ins', ['group', 'plugin', 'role', 'name'], pluginValues),
  counter('synod_plugin_events_total', 'The counters of plug-ins', PLUGIN, pluginCounts),
  seconds('synod_plugin_duration_seconds', 'The durations that plug-ins have recorded', PLUGIN, pluginDistributions('durations')),
  items('synod_plugin_size', 'The sizes that plug-ins have recorded', PLUGIN, pluginDistributions('sizes')),
];
