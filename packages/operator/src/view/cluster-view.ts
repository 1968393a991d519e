import type { ClosedGroupStatus } from '@synod/core/internal';
import { groupVerdict, nodeVerdict } from '@synod/core/internal/text';
import type { ConnectionDiagnosis, Verdict } from '@synod/core/text';
import { reportedVerdict } from '../reported-verdict.js';
import type { ClosedOperatorStatus } from '../status/status.js';
import { countText } from '../text/format.js';
import type { AdminAddress } from './admin-address.js';
import type { CliError } from './cli-error.js';
import type { StatusResult } from './status-result.js';

/** The state of one node, as inferred from the status responses. */
export interface NodeView {
  readonly name: string;
  /** The node's own status. Absent if the node was not queried or did not respond. */
  readonly status?: ClosedOperatorStatus;
  readonly place?: AdminAddress;
  readonly clock?: { readonly least: number; readonly most: number };
  /** True if the node's operator port accepts connections but does not respond, because its process is suspended or overloaded. */
  readonly hangs?: true;
  /** The nodes that are in contact with this node. */
  readonly heardBy: readonly string[];
  /** The nodes that have no connection to this node, each with the reason if it is known. */
  readonly missedBy: readonly { readonly node: string; readonly why?: string; readonly diagnosis?: ConnectionDiagnosis | undefined }[];
}

/** The state of one group, as inferred from the status responses. */
export interface GroupView {
  readonly name: string;
  /** Whether the group serves writes and reads, judging by the responding nodes. */
  readonly verdict: Verdict;
  /** Set if the verdict names no outage, although no responding node is known to reach a quorum. */
  readonly quorumUnconfirmed?: true;
  readonly leader?: string;
  readonly members: readonly string[];
  /** All log entries below this slot are chosen. */
  readonly chosen?: number;
  /** Number of chosen entries that each node has not executed yet. */
  readonly behind: ReadonlyMap<string, number>;
  /** The group's status as reported by each responding node. */
  readonly reports: ReadonlyMap<string, ClosedGroupStatus & { readonly verdict: Verdict }>;
}

/** A view of the whole cluster, merged from the status responses of its nodes. */
export interface ClusterView {
  readonly nodes: readonly NodeView[];
  readonly groups: readonly GroupView[];
  /** Addresses at which no node responded. */
  readonly silent: readonly { readonly place: AdminAddress; readonly problem: CliError }[];
}

/**
 * Merges the responses. `justFailed` names the nodes that stopped responding after some of the statuses were taken. A caller that knows the
 * node of each address passes the `hung` ones.
 */
export const viewOf = (answers: readonly StatusResult[], justFailed: readonly string[] = [], hung?: readonly string[]): ClusterView => {
  const responses = answers.flatMap((answer) => ('status' in answer ? [answer] : []));
  const statuses = responses.map(({ status }) => status);
  const names = new Set(
    statuses.flatMap(({ node, members, peers }) => [node, ...(members?.list.map((each) => each.node) ?? Object.keys(peers))]),
  );
  const groups = new Set(statuses.flatMap((status) => Object.keys(status.groups)));
  const silent = answers.flatMap((answer) => ('problem' in answer ? [answer] : []));
  const isPresumedUp = (name: string): boolean => silent.length === 0 || statuses.some(({ node }) => node === name);
  const withoutStatus = [...names].filter((name) => !statuses.some(({ node }) => node === name));
  // An admin address that does not respond reveals no node name. So mark the nodes that sent no status as hung only if their number equals
  // that of the unresponsive addresses, and all those addresses hang (accept connections but never respond).
  const hungNodes = hung ?? (silent.length > 0 && silent.length === withoutStatus.length && silent.every(isHanging) ? withoutStatus : []);
  const nodes = [...names].sort().map((name): NodeView => {
    const own = responses.find(({ status }) => status.node === name);
    return { name, ...own, ...(hungNodes.includes(name) && { hangs: true }), ...reachabilityOf(name, statuses, isPresumedUp) };
  });
  const listed = statuses.flatMap((status) => status.members?.list ?? []);
  const voters = nodes.filter(({ name }) => listed.find(({ node }) => node === name)?.roles?.includes('acceptor') !== false);
  const areInContact: ContactTest = (node, other) =>
    node === other ||
    // A leader that is being removed is no longer listed, but leads until that change is complete.
    (!names.has(other) && statuses.some((status) => status.node === node && status.peers[other] === 'connected')) ||
    (nodes.some(({ name, heardBy, hangs }) => name === other && heardBy.includes(node) && !hangs && !justFailed.includes(other)) &&
      // The other node's status may be the newer one.
      !statuses.some((status) => status.node === other && status.peers[node] === 'disconnected'));
  return {
    nodes,
    groups: [...groups].sort().map((name) => {
      const group = groupOf(name, statuses);
      return group.verdict.cause !== undefined || isQuorumConfirmed(group, voters, statuses, areInContact)
        ? group
        : { ...group, quorumUnconfirmed: true };
    }),
    silent,
  };
};

/** Returns true if the node is a member of the group. Empty `members` stand for all nodes. */
export const hasMember = ({ members }: Pick<GroupView, 'members'>, node: string): boolean => members.length === 0 || members.includes(node);

/** Formats a node's lag in entries. A node without a status may have executed more than it last reported. */
export const lagText = ({ behind, reports }: GroupView, node: string): string =>
  `${reports.has(node) ? '' : 'up to '}${countText(behind.get(node) ?? 0)}`;

/** Time in ms within which a leader that has lost its quorum steps down, with a wide margin at the default election timeout. */
const STEP_DOWN_MS = 5_000;

/** Returns true if the reporting node has had no connection to `other` for at least `STEP_DOWN_MS`. */
const hasLongLost = ({ peers, events = [], time }: ClosedOperatorStatus, other: string): boolean => {
  const recent = events.filter((each) => time - each.time < STEP_DOWN_MS);
  // Only an older event proves that no recent one was evicted.
  if (recent.length === events.length) return false;
  return peers[other] === 'disconnected' && !recent.some(({ event, node }) => event === 'transport' && node === other);
};

type ContactTest = (node: string, other: string) => boolean;

/**
 * A node notices the loss of its quorum or its leader only after a timeout, and witnesses and read replicas never do. So a node that
 * reports a quorum must also be in contact with the leader, if there is one, and with a majority of voters that do not contradict it. A
 * flexible quorum may be smaller: a leader proves that by still leading long after it lost the other voters.
 */
const isQuorumConfirmed = (
  group: GroupView,
  allVoters: readonly NodeView[],
  statuses: readonly ClosedOperatorStatus[],
  areInContact: ContactTest,
): boolean => {
  const voters = allVoters.filter(({ name }) => hasMember(group, name));
  const reportsNoQuorum = (name: string): boolean => group.reports.get(name)?.verdict.checks.quorum === false;
  // The followers of a leader that has stepped down may not have noticed yet.
  if (group.leader !== undefined && reportsNoQuorum(group.leader)) return false;
  const hasLostData = (name: string): boolean => group.reports.get(name)?.noVoteDiagnosis?.code === 'DATA_REPLACED';
  return [...group.reports].some(([node, { verdict }]) => {
    if (!verdict.checks.quorum || !areInContact(node, group.leader ?? node)) return false;
    const lost = voters.filter(({ name }) => !areInContact(node, name) || hasLostData(name) || reportsNoQuorum(name));
    const leader = statuses.find((status) => status.node === node && node === group.leader);
    return 2 * lost.length < voters.length || (leader !== undefined && lost.every(({ name }) => hasLongLost(leader, name)));
  });
};

export const isHanging = ({ problem }: ClusterView['silent'][number]): boolean => problem.portState === 'HUNG';

/**
 * Determines which running nodes can reach the node `name`, and which cannot. `isPresumedUp` decides for a node whose transport reports no
 * connection state for `name`, unless that node has received nothing from `name` for half a minute.
 */
const reachabilityOf = (
  name: string,
  statuses: readonly ClosedOperatorStatus[],
  isPresumedUp: (name: string) => boolean,
): Pick<NodeView, 'heardBy' | 'missedBy'> => {
  const others = statuses.filter(({ node, state }) => node !== name && state === 'running');
  const canReach = ({ peers, members }: ClosedOperatorStatus): boolean => {
    if (peers[name] === 'connected') return true;
    if (peers[name] === 'disconnected' || members?.list.find(({ node }) => node === name)?.answers === false) return false;
    return isPresumedUp(name);
  };
  return {
    heardBy: others.filter(canReach).map(({ node }) => node),
    missedBy: others
      .filter((other) => !canReach(other))
      .map(({ node, whyDisconnected, disconnectDiagnoses }) => {
        const why = whyDisconnected?.[name];
        return { node, ...(why !== undefined && { why, diagnosis: disconnectDiagnoses?.[name] }) };
      }),
  };
};

/** Returns true if the node's own status says that it is still starting, or has stopped. */
const isNotRunning = (name: string | undefined, statuses: readonly ClosedOperatorStatus[]): boolean =>
  statuses.some(({ node, state }) => node === name && state !== 'running');

/** Returns why a group with a log has no leader, if all `members` that can lead are down. */
const noCandidateReason = (members: readonly string[], statuses: readonly ClosedOperatorStatus[]): string | undefined => {
  const listed = statuses.flatMap((status) => status.members?.list ?? []);
  const candidates = listed.filter(({ node, roles }) => roles?.includes('leader') && hasMember({ members }, node));
  const names = [...new Set(candidates.map(({ node }) => node))];
  const mayBeUp = (name: string): boolean =>
    !isNotRunning(name, statuses) &&
    (statuses.some(({ node }) => node === name) || reachabilityOf(name, statuses, () => true).heardBy.length > 0);
  return names.length === 0 || names.some(mayBeUp) ? undefined : `no node that can lead is available (${names.join(', ')})`;
};

const groupOf = (name: string, statuses: readonly ClosedOperatorStatus[]): GroupView => {
  // A witness reports no members.
  const [newest] = statuses
    .flatMap(({ groups }) => (groups[name]?.members === undefined ? [] : groups[name]))
    .sort((a, b) => (b.membersVersion ?? 0) - (a.membersVersion ?? 0));
  const members = newest?.members ?? [];
  const verdictOf = (report: ClosedGroupStatus, state: ClosedOperatorStatus['state']): Verdict => {
    const verdict = reportedVerdict(report, state);
    // A witness or a read replica does not notice the loss of a quorum, so it keeps reporting that the group serves.
    const isUnchecked = verdict.reads && verdict.checks.quorum === undefined && report.chosen !== undefined;
    const noQuorum = isUnchecked ? noCandidateReason(members, statuses) : undefined;
    return noQuorum === undefined ? verdict : nodeVerdict({ state, noQuorum, watchesQuorum: true, hasReplica: false });
  };
  const reports: GroupView['reports'] = new Map(
    statuses.flatMap(({ node, state, groups: { [name]: report } }) => {
      if (report === undefined) return [];
      // A node that does not watch the quorum keeps naming a leader that has restarted since.
      const { leader, ...withoutLeader } = report;
      return [[node, { ...(isNotRunning(leader, statuses) ? withoutLeader : report), verdict: verdictOf(report, state) }] as const];
    }),
  );
  // Prefer the report of a node that considers itself the leader. A deposed leader that is unaware of its successor has chosen fewer slots.
  const withLeader = [...reports]
    .filter(([, { leader }]) => leader !== undefined)
    .sort(([, a], [, b]) => (b.chosen ?? 0) - (a.chosen ?? 0));
  const [, best] = withLeader.find(([node, { leader }]) => node === leader) ?? withLeader[0] ?? [];
  const [chosen] = [...reports.values()].flatMap((report) => report.chosen ?? []).sort((a, b) => b - a);
  // The leader's record of a node that is starting describes its previous process.
  const executed = new Map(Object.entries(best?.executed ?? {}).filter(([node]) => !isNotRunning(node, statuses)));
  for (const [node, { applied }] of reports) if (applied !== undefined) executed.set(node, applied);
  const verdict = groupVerdict([...reports.values()].map((report) => report.verdict));
  return {
    name,
    verdict,
    // A read replica keeps naming a leader that has stepped down.
    ...(best?.leader !== undefined && verdict.cause !== 'NO_QUORUM' && { leader: best.leader }),
    members,
    ...(chosen !== undefined && { chosen }),
    behind: new Map([...executed].map(([node, applied]) => [node, Math.max(0, (chosen ?? 0) - applied)])),
    reports,
  };
};

/** Returns the replicas whose full memory makes the group refuse the writes of clients, according to any node. */
export const clientsRefusedBy = ({ reports }: GroupView): readonly string[] =>
  [...new Set([...reports.values()].flatMap((report) => report.clientsRefusedBy ?? []))].sort();

/** Returns true if the group cannot decide anything, because it has no quorum. */
export const isBlocked = ({ verdict }: GroupView): boolean => verdict.cause === 'NO_QUORUM';

/** Returns true if the group has an outage that affects all nodes. Nodes that were not queried may still have a replica, and memory. */
export const isGroupWide = ({ verdict: { cause } }: GroupView, view: ClusterView): boolean =>
  cause !== undefined &&
  (['NO_QUORUM', 'DISKS_FULL', 'LOG_FULL', 'WITNESS_FULL', 'PROPOSAL_STALLED'].includes(cause) || unqueriedNodes(view).length === 0);

/** Returns true if the node appears to be up: it responded, or another node is in contact with it. */
export const isUp = ({ status, heardBy }: NodeView): boolean => status !== undefined || heardBy.length > 0;

/** Returns the running nodes that were not queried, because fewer addresses were given than there are nodes. */
export const unqueriedNodes = ({ nodes, silent }: ClusterView): readonly string[] => {
  const withoutStatus = nodes.filter(({ status }) => status === undefined);
  return withoutStatus.length <= silent.length ? [] : withoutStatus.filter((node) => isUp(node)).map(({ name }) => name);
};

/**
 * Returns true if the node is starting, or has just started or resumed. Missing connections to it then do not indicate a fault of the node
 * or the network.
 */
export const isWarmingUp = (node: NodeView): boolean =>
  node.status?.state === 'starting' || node.status?.lately?.justStarted === true || hasJustResumed(node);

/** Returns true if the node's process has just resumed from a stall, during which peers may have considered it dead. */
export const hasJustResumed = ({ status }: NodeView): boolean => status?.lately?.stoodStill !== undefined;
