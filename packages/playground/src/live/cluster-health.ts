import {
  CAUSE_LABELS,
  type ClusterView,
  clientsRefusedBy,
  formatList,
  type GroupView,
  groupByValue,
  groupsText,
  hasProblems,
  spanText,
} from '@synod/operator/internal/browser';
import type { LiveView } from './live-view-builder.js';

/** The health summary of a cluster, for the page's first line and its title. */
export interface ClusterHealth {
  /** True only if every member has sent a status, and none has a problem. */
  readonly isHealthy: boolean;
  /** Whether the cluster serves reads and writes, as one sentence with a leading mark. */
  readonly headline: string;
  /** The mark and a few words, for the tab's title. */
  readonly title: string;
}

/** Age in ms from which a node's status no longer shows that the cluster is healthy, as after a pause of the page's own node. */
const OUTDATED_STATUS_MS = 5_000;
/** The feed polls a large cluster less often, so that age is at least this many ms per node. */
const OUTDATED_STATUS_MS_PER_NODE = 500;

const SERVES = 'serves reads and writes';

const UNCONFIRMED = 'may not serve reads or writes (quorum unconfirmed)';

const someWritesText = (cause: keyof typeof CAUSE_LABELS): string => `serves reads, but not all writes (${CAUSE_LABELS[cause]})`;

const serviceOf = (group: GroupView): string => {
  const { reads, cause } = group.verdict;
  // Deletions still work.
  if (cause === 'MEMORY_FULL' || cause === 'WITNESS_FULL') return someWritesText(cause);
  if (cause !== undefined) return `serves ${reads ? 'reads, but no writes' : 'neither reads nor writes'} (${CAUSE_LABELS[cause] ?? cause})`;
  if (group.quorumUnconfirmed) return UNCONFIRMED;
  return clientsRefusedBy(group).length > 0 ? someWritesText('MEMORY_FULL') : SERVES;
};

const describeService = (view: ClusterView): string => {
  const services = [...groupByValue(view.groups.map((group) => [group.name, serviceOf(group)] as const))];
  if (services.length <= 1) return services[0]?.[0] ?? 'serves neither reads nor writes (not running)';
  const outages = services.filter(([service]) => service !== SERVES);
  const parts = outages.map(([service, names]) => `${service} in ${groupsText(names)}`);
  return [...parts, ...(outages.length < services.length ? [`${SERVES} in the rest`] : [])].join(', and ');
};

/** False while a status predates the last election. A node that does not watch the quorum may name an old leader for long. */
const hasOneLeader = ({ leader, reports }: GroupView): boolean =>
  leader === undefined ||
  [...reports.values()].every((report) => report.verdict.checks.quorum === undefined || (report.leader ?? leader) === leader);

/** Returns a sentence on why a cluster is not called healthy even without a finding, as when a node has just started. */
const doubtAbout = ({ nodes, groups }: ClusterView): string => {
  if (nodes.some(({ status, missedBy }) => status?.state !== 'running' || missedBy.length > 0)) return ' Not all nodes are connected.';
  if (!groups.every(hasOneLeader)) return ' The statuses name different leaders.';
  // A reason has one line per group. The node's details show all of them.
  const unready = groupByValue(nodes.map(({ name, status }) => [name, status?.notReady?.split('\n')[0]] as const));
  const reasons = [...unready].flatMap(([reason, names]) => (reason === undefined ? [] : `${formatList(names)} (${reason})`));
  return reasons.length === 0 ? '' : ` Not ready: ${reasons.join('; ')}.`;
};

export const healthOf = ({ view, findings, now, oldestStatusAt }: LiveView): ClusterHealth => {
  const { nodes, groups } = view;
  const seen = nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
  const unseen = nodes.filter(({ status }) => status === undefined).map(({ name }) => name);
  const hasOutage = groups.length === 0 || groups.some(({ verdict }) => !verdict.writes);
  const serves = !hasOutage && groups.every((group) => serviceOf(group) === SERVES);
  if (serves && now - oldestStatusAt >= Math.max(OUTDATED_STATUS_MS, OUTDATED_STATUS_MS_PER_NODE * nodes.length))
    return {
      isHealthy: false,
      headline: `? It is unknown whether the cluster ${SERVES}: one status is ${spanText(now - oldestStatusAt)} old.`,
      title: '? no new status ·',
    };
  const doubt = doubtAbout(view);
  if (serves && doubt === '' && !hasProblems(findings))
    return { isHealthy: true, headline: `✓ The cluster is healthy: it ${SERVES}.`, title: '✓' };
  const source = unseen.length === 0 ? '' : `, according to ${seen.length === 1 ? 'node' : 'nodes'} ${formatList(seen)}`;
  const missing = unseen.length === 0 ? undefined : `no status from ${formatList(unseen)}`;
  const rest = missing === undefined ? doubt : ` There is ${missing}.`;
  return {
    isHealthy: false,
    headline: `${serves ? '!' : '✗'} The cluster ${describeService(view)}${source}.${rest}`,
    title: `✗ ${hasOutage ? 'outage' : (missing ?? 'needs attention')} ·`,
  };
};
