import type { Durations, JobStatus, Measures, NodeStatus } from '@synod/core';
import type { ClosedGroupStatus } from '@synod/core/internal';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { bottlenecksOf } from '../bottlenecks.js';
import { isPlacedElsewhere } from '../group-placement.js';

/** A snapshot of a node's status and measurements, from which metrics are read. */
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

const perGroup =
  (value: (group: ClosedGroupStatus, node: NodeStatus) => number | undefined) =>
  ({ status }: MetricsSnapshot): readonly Value[] =>
    Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, each]) => {
      const found = value(each, status);
      return found === undefined ? [] : [{ labels: { group }, value: found }];
    });

/** The label is not called `job`, because Prometheus adds one of that name. */
const JOB = ['group', 'kind', 'name'];

const perJob =
  (value: (job: JobStatus) => number) =>
  ({ status }: MetricsSnapshot): readonly Value[] =>
    Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, { 'synod:jobs': jobs = [] }]) =>
      jobs.map((job) => ({ labels: { group, kind: job.kind, name: job.name }, value: value(job) })),
    );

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

/** Returns a function that reads one figure of each group of durable actors. */
const ofActors = (field: keyof DurableActorsStatus, divisor = 1): ScalarMetric['read'] =>
  perGroup(({ durableActors }) => {
    const value = number((durableActors as DurableActorsStatus | undefined)?.[field]);
    return value === undefined ? undefined : value / divisor;
  });

/** Reads the counters of plug-ins. It omits a total that is not a valid counter, for which the whole scrape would fail. */
const pluginCounts: ScalarMetric['read'] = ({ measures }) =>
  measures.counts.flatMap(({ group = '', plugin, name, value }) =>
    plugin !== undefined && Number.isFinite(value) && value >= 0 ? { labels: { group, plugin, name }, value } : [],
  );

/** Reads the gauges of plug-ins that are finite numbers or booleans. */
const pluginValues: ScalarMetric['read'] = ({ status }) =>
  Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, { pluginGauges = {} }]) =>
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

const gauge = (name: string, help: string, labels: readonly string[], read: ScalarMetric['read']): ScalarMetric => ({
  type: 'gauge',
  name,
  help,
  labels,
  read,
});
const counter = (name: string, help: string, labels: readonly string[], read: ScalarMetric['read']): ScalarMetric => ({
  type: 'counter',
  name,
  help,
  labels,
  read,
});
const seconds = (name: string, help: string, labels: readonly string[], measure: string): HistogramMetric => ({
  type: 'histogram',
  unit: 'seconds',
  name,
  help,
  labels,
  read: distributionsOf('durations', measure),
});

/** All metrics that a Synod node exports, through any exporter. The names are stable, because dashboards and alerts depend on them. */
export const METRICS: readonly Metric[] = [
  gauge('synod_node_running', '1 while the node runs, 0 while it starts or after it has stopped', [], ({ status }) => [
    { labels: {}, value: status.state === 'running' ? 1 : 0 },
  ]),
  gauge('synod_build_info', '1, with the version of Synod that this node runs', ['version'], ({ status: { version } }) =>
    version === undefined ? [] : [{ labels: { version }, value: 1 }],
  ),
  gauge('synod_clock_timestamp_seconds', 'Wall-clock time of this node, for comparison with other nodes', [], () => [
    { labels: {}, value: Date.now() / 1000 },
  ]),
  gauge('synod_peer_connected', '1 if the transport has a connection to that node', ['peer'], ({ status }) =>
    Object.entries(status.peers).map(([peer, state]) => ({ labels: { peer }, value: state === 'connected' ? 1 : 0 })),
  ),
  gauge('synod_queue_messages', 'Messages waiting in the queue of this node', [], ({ status }) => [{ labels: {}, value: status.queue }]),
  gauge('synod_unsynced_records', 'Records passed to the storage that are not durable yet', [], ({ status }) => [
    { labels: {}, value: status.unsynced },
  ]),
  gauge('synod_disk_stalled_seconds', 'Time for which a write to the log has been pending; 0 below 5 s', [], ({ status }) => [
    { labels: {}, value: (status.diskStalledMs ?? 0) / 1000 },
  ]),
  gauge('synod_disk_free_bytes', 'Approximate free disk space of this node, if its storage reports it', [], ({ status: { freeBytes } }) =>
    freeBytes === undefined ? [] : [{ labels: {}, value: freeBytes }],
  ),
  gauge('synod_memory_used_bytes', 'Live memory of this node, as of its last full garbage collection', [], ({ status: { memory } }) =>
    memory?.usedBytes === undefined ? [] : [{ labels: {}, value: memory.usedBytes }],
  ),
  gauge('synod_memory_limit_bytes', 'The live memory at which this node refuses commands that add data', [], ({ status: { memory } }) =>
    memory?.limitBytes === undefined ? [] : [{ labels: {}, value: memory.limitBytes }],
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
  gauge(
    'synod_group_check',
    '1 if a condition for serving the group holds on this node, 0 if it fails; absent if this node cannot check it',
    ['group', 'check'],
    ({ status }) =>
      Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, { verdict }]) =>
        Object.entries(verdict?.checks ?? {}).map(([check, passed]) => ({ labels: { group, check }, value: passed ? 1 : 0 })),
      ),
  ),
  gauge('synod_group_outage', '1 while this node cannot serve writes to the group, with the cause', ['group', 'cause'], ({ status }) =>
    Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, { verdict }]) =>
      verdict?.cause === undefined ? [] : [{ labels: { group, cause: verdict.cause }, value: 1 }],
    ),
  ),
  gauge(
    'synod_group_clients_refused',
    '1 while the writes of clients are refused, because the replicas that have free memory are no majority; otherwise absent',
    GROUP,
    perGroup(({ clientsRefusedBy }) => (clientsRefusedBy === undefined ? undefined : 1)),
  ),
  gauge(
    'synod_group_blocked',
    '1 if nothing can be decided in the group, as far as this node knows',
    GROUP,
    perGroup(({ obstacle, verdict }) => (obstacle === undefined && verdict?.cause !== 'NO_QUORUM' ? 0 : 1)),
  ),
  gauge(
    'synod_group_has_leader',
    '1 if this node knows the leader of the group',
    GROUP,
    perGroup(({ leader, ballot }) => (ballot === undefined ? undefined : leader === undefined ? 0 : 1)),
  ),
  gauge(
    'synod_group_leads',
    '1 if this node leads the group',
    GROUP,
    perGroup(({ leader, ballot }, { node }) => (ballot === undefined ? undefined : leader === node ? 1 : 0)),
  ),
  gauge(
    'synod_group_has_vote',
    '0 if this node has no vote in the group; absent if it is a member of other groups only',
    GROUP,
    perGroup((group, { groups }) => (group.noVote === undefined ? 1 : isPlacedElsewhere(group, groups) ? undefined : 0)),
  ),
  gauge(
    'synod_group_chosen_index',
    'Slot below which every log entry is chosen, as far as this node knows',
    GROUP,
    perGroup(({ chosen }) => chosen),
  ),
  gauge(
    'synod_group_applied_index',
    'Slot below which every log entry is executed on this node',
    GROUP,
    perGroup(({ applied }) => applied),
  ),
  gauge(
    'synod_learner_lag_entries',
    'Chosen entries that a node has not executed, as reported to the leader',
    ['group', 'node'],
    ({ status }) =>
      Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, { executed, chosen = 0 }]) =>
        Object.entries(executed ?? {}).map(([node, applied]) => ({
          labels: { group, node },
          value: Math.max(0, chosen - applied),
        })),
      ),
  ),
  gauge(
    'synod_group_members',
    'Members of the group',
    GROUP,
    perGroup(({ members }) => members?.length),
  ),
  gauge(
    'synod_group_changing_members',
    '1 while a membership change is in progress',
    GROUP,
    perGroup(({ members, change }) => (members === undefined ? undefined : change === undefined ? 0 : 1)),
  ),
  gauge(
    'synod_group_waiting_requests',
    'Requests waiting to be proposed by the leader on this node',
    GROUP,
    perGroup(({ waiting }) => number(waiting)),
  ),
  gauge('synod_group_overloaded', '1 while the group is overloaded on this node; otherwise absent', ['group', 'bottleneck'], ({ status }) =>
    Object.entries<ClosedGroupStatus>(status.groups).flatMap(([group, each]) =>
      bottlenecksOf(each).map((bottleneck) => ({ labels: { group, bottleneck }, value: 1 })),
    ),
  ),
  gauge(
    'synod_group_watches',
    'Watched reads that are parked on this replica; absent without watching clients',
    GROUP,
    perGroup((status) => status['synod:watches']?.parked),
  ),
  gauge(
    'synod_group_watching_clients',
    'Clients and members whose watches this replica serves',
    GROUP,
    perGroup((status) => status['synod:watches']?.clients),
  ),
  gauge(
    'synod_group_watch_bytes',
    'Estimated memory of the watches on this replica',
    GROUP,
    perGroup((status) => status['synod:watches']?.bytes),
  ),
  gauge(
    'synod_group_watch_load_ratio',
    'Fraction of a thread that repeating watched reads has used recently',
    GROUP,
    perGroup((status) => status['synod:watches']?.load),
  ),
  gauge(
    'synod_group_open_proposals',
    'Proposals of the leader on this node that are not chosen yet',
    GROUP,
    perGroup(({ open }) => number(open)),
  ),
  gauge(
    'synod_group_unforgettable_log_bytes',
    'Size of the log that cannot be truncated until an unreachable or slow node has executed it',
    GROUP,
    perGroup(({ unforgettableBytes }) => number(unforgettableBytes)),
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
  gauge('synod_actors_stored', 'Durable actors that have state', GROUP, ofActors('actors')),
  gauge('synod_actors_stored_bytes', 'Estimated memory of the state, messages and timers of durable actors', GROUP, ofActors('bytes')),
  gauge('synod_actors_file_bytes', 'Size of the file of durable actors on this node', GROUP, ofActors('fileBytes')),
  gauge('synod_actors_file_free_bytes', 'Size of the free pages in the file of durable actors', GROUP, ofActors('fileFreeBytes')),
  gauge('synod_actors_file_damaged', 'Whether the file of durable actors has a damaged record', GROUP, ofActors('damagedFiles')),
  gauge('synod_actors_inbox_messages', 'Messages in the inboxes of durable actors', GROUP, ofActors('messages')),
  gauge('synod_actors_timers', 'Pending timers of durable actors', GROUP, ofActors('timers')),
  gauge('synod_actors_dead_letters', 'Messages and timers of durable actors that have failed too often', GROUP, ofActors('deadLetters')),
  gauge(
    'synod_actors_failing_messages',
    'Messages of durable actors that have failed and will be retried',
    GROUP,
    ofActors('failingMessages'),
  ),
  gauge('synod_actors_messages_waiting_for_room', 'Messages that wait because the actor store is full', GROUP, ofActors('waitingForRoom')),
  gauge('synod_actors_idempotency_keys', 'Idempotency keys that are kept', GROUP, ofActors('idempotencyKeys')),
  gauge('synod_actors_idempotency_bytes', 'Estimated memory of the idempotency keys', GROUP, ofActors('idempotencyBytes')),
  gauge('synod_actors_idempotency_limit_bytes', 'Size at which new idempotency keys are refused', GROUP, ofActors('maxIdempotencyBytes')),
  gauge('synod_actors_stored_limit_bytes', 'Size at which calls that add data are refused', GROUP, ofActors('maxStoredBytes')),
  gauge('synod_actors_largest_inbox_messages', 'Messages in the fullest inbox', GROUP, ofActors('largestInbox')),
  gauge('synod_actors_inbox_limit_messages', 'Size of an inbox at which calls cannot send to it', GROUP, ofActors('maxInboxMessages')),
  gauge('synod_actors_stuck_turns', 'Turns on this node that have used over half of their timeout', GROUP, ofActors('stuckTurns')),
  gauge('synod_actors_longest_turn_seconds', 'Age of the oldest running turn on this node', GROUP, ofActors('longestTurnMs', 1000)),
  gauge(
    'synod_job_consecutive_failures',
    'Runs of a job or singleton that have thrown since its last success',
    JOB,
    perJob((job) => job.consecutiveFailures),
  ),
  gauge(
    'synod_job_last_success_timestamp_seconds',
    'Log time of the last success of a job or singleton; 0 if none is recorded',
    JOB,
    perJob(({ lastSuccessAt = 0 }) => lastSuccessAt / 1000),
  ),
  counter('synod_actors_turns_total', 'Turns of durable actors on this node', ['group', 'event'], countsByPrefix('actors', 'event')),
  seconds('synod_command_duration_seconds', 'Latency of the commands that synod_commands_total counts', GROUP, 'command'),
  seconds('synod_read_duration_seconds', 'Latency of the reads that synod_reads_total counts', GROUP, 'read'),
  seconds('synod_sync_duration_seconds', 'Time until records were durable', [], 'sync'),
  seconds('synod_snapshot_duration_seconds', 'Time until a snapshot was durable', GROUP, 'snapshot'),
  seconds('synod_turn_duration_seconds', 'Time spent handling messages before yielding to the event loop', [], 'turn'),
  seconds('synod_event_loop_lag_seconds', 'Event-loop lag: the delay of timers', [], 'lag'),
  {
    type: 'histogram',
    unit: 'items',
    name: 'synod_batch_commands',
    help: 'Commands that share an entry of the log',
    labels: GROUP,
    read: distributionsOf('sizes', 'batch'),
  },
  gauge('synod_plugin_value', 'The gauges of plug-ins', ['group', 'plugin', 'role', 'name'], pluginValues),
  counter('synod_plugin_events_total', 'The counters of plug-ins', PLUGIN, pluginCounts),
  {
    type: 'histogram',
    unit: 'seconds',
    name: 'synod_plugin_duration_seconds',
    help: 'The durations that plug-ins have recorded',
    labels: PLUGIN,
    read: pluginDistributions('durations'),
  },
  {
    type: 'histogram',
    unit: 'items',
    name: 'synod_plugin_size',
    help: 'The sizes that plug-ins have recorded',
    labels: PLUGIN,
    read: pluginDistributions('sizes'),
  },
];
