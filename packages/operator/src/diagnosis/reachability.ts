import type { ClosedGroupStatus } from '@synod/core/internal';
import { legacyText } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { isPlacedElsewhere } from '../group-placement.js';
import { MISSING_JOIN_ADVICE } from '../readiness.js';
import { formatList, groupsText, msText, sentence, withCommands } from '../text/format.js';
import { type ClusterView, hasJustResumed, isBlocked, isHanging, isUp, isWarmingUp, lagText, type NodeView } from '../view/cluster-view.js';
import { unresponsiveText } from '../view/unresponsive-text.js';
import { irreplaceableVotersOf, refusalsWithoutId } from './emptied-nodes.js';
import type { Check, Finding } from './finding.js';
import { groupByContent } from './group-by-content.js';
import { awaitsBootstrap, downListedLeadersOf } from './lost-quorum.js';
import { transportsDiffer } from './transport-mismatch.js';
import { switchBackRemedy } from './unknown-quorum-rules.js';
import { CERTIFICATE_ADVICE, hasExpiredCertificate, SECRET_ADVICE } from './warnings.js';

/** Reports members that no node can reach. Members with the same symptoms share one finding. */
export const unreachableMembers: Check = (view) => {
  const symptoms = view.nodes
    .filter((node) => !isUp(node) && !node.hangs && node.missedBy.length > 0)
    .map(({ name, missedBy }) => {
      // Replace each "no response" message, which names an address, with null, so that unreachable nodes with otherwise equal symptoms are
      // reported together.
      const causes = [...new Set(missedBy.flatMap(({ why, diagnosis }) => (diagnosis?.code === 'NO_RESPONSE' ? [null] : (why ?? []))))];
      const by = missedBy.map(({ node }) => node);
      return [name, { by, causes, hadOldData: isRefusedFor(view, name, 'old data'), divergedAt: divergenceOf(view, name) }] as const;
    });
  return groupByContent(symptoms).map(([{ by, causes, hadOldData, divergedAt }, names]) => {
    const failures = view.nodes.filter(({ name }) => names.includes(name)).flatMap(({ missedBy }) => missedBy);
    const silent = new Set(failures.flatMap(({ diagnosis }) => (diagnosis?.code === 'NO_RESPONSE' ? diagnosis.at : [])));
    const reasons = causes.map((why) => why ?? `no response from ${formatList([...silent])}`);
    const found = unreachableFinding(view, names, `${formatList(by)}${reasons.length > 0 ? `: ${formatList(reasons)}` : ''}`, hadOldData);
    if (awaitsBootstrap(view))
      return { ...found, advice: `Start ${names.length === 1 ? 'it' : 'them'}; if that fails, check the node's log.` };
    if (divergedAt !== null) return divergedFinding(found, divergedAt);
    const [advice] = hadOldData ? [] : failures.flatMap(({ diagnosis }) => adviceFor(diagnosis) ?? []);
    return { ...found, ...(advice !== undefined && { advice }) };
  });
};

/**
 * Describes the slots and group in which the results of node `name` differed from those of a responding node, or returns null. This
 * explains why it is down: a node that keeps diverging from the majority stops itself.
 */
const divergenceOf = ({ groups }: ClusterView, name: string): string | null => {
  for (const group of groups)
    for (const { alone } of group.reports.values()) {
      const slots = alone?.[name];
      if (slots !== undefined) return `${slots} of group ${group.name}`;
    }
  return null;
};

const divergedFinding = (found: Finding, where: string): Finding => ({
  ...found,
  code: 'ANSWERED_ALONE',
  text: `${found.text} It diverged from the other nodes at ${where}, and stopped itself.`,
  advice: `Its log shows where its state differs and what changed it. Usually its program has different rules from the other nodes, a query modifies the state, or "apply" uses a clock or randomness. Fix that, and start it again: it then copies the state of the others.`,
  short: 'diverged and stopped',
});

/** True if an unreachable node's address accepts connections, so that starting the node would not help. */
export const acceptsConnections = (missedBy: NodeView['missedBy']): boolean =>
  missedBy.some(({ diagnosis }) => adviceFor(diagnosis) !== undefined);

/** Returns advice for the case that an address accepts connections, but the peer there is not accepted as the expected node. */
const adviceFor = (diagnosis: ConnectionDiagnosis | undefined): string | undefined => diagnosis && ADVICE_BY_CODE[diagnosis.code];

const ADVICE_BY_CODE: Readonly<Partial<Record<ConnectionDiagnosis['code'], string>>> = {
  OTHER_CLUSTER: 'A node of another cluster runs at that address. Correct the address; or stop that node, and start the right one there.',
  OTHER_PROTOCOL:
    'Another program runs at that address, or a node with another transport. Correct the address, or start that node with the same transport as the others.',
  TLS_UNTRUSTED: CERTIFICATE_ADVICE,
  TLS_MISMATCH: CERTIFICATE_ADVICE,
  SECRET_MISMATCH: SECRET_ADVICE,
};

/** True if the cluster can replace members. Groups without a log keep their initial members. */
const canReplace = ({ groups }: Pick<ClusterView, 'groups'>): boolean =>
  groups.some(({ reports }) => [...reports.values()].some(({ members }) => members !== undefined));

/**
 * The advice shown when a node must be replaced but no majority is running. A replacement is a membership change, which needs a majority.
 */
const START_NODES_ADVICE = 'start the other nodes first: a replacement needs a majority. If their disks are also lost, see "synod recover"';

/** Advice for when all other nodes are already running, and are still not a majority. */
const LOST_MAJORITY_ADVICE = 'the cluster has lost its majority: see "synod recover"';

const NON_VOTER_ADVICE = 'If its data is permanently lost, it serves requests but never votes again: these groups have fixed members.';

/** Returns the advice for `nodes` that have lost their data, if too few nodes are running to replace them. */
const adviceWithoutMajority = (view: ClusterView, nodes: readonly string[]): string | undefined => {
  const unreachable = view.nodes.filter((node) => !isUp(node)).length;
  if (2 * unreachable >= view.nodes.length) return unreachable === nodes.length ? LOST_MAJORITY_ADVICE : START_NODES_ADVICE;
  return view.groups.some((group) => isBlocked(group) && downListedLeadersOf(group, view) === undefined) ? START_NODES_ADVICE : undefined;
};

const unreachableFinding = (view: ClusterView, nodes: readonly string[], by: string, hadOldData: boolean): Finding => {
  const groups = view.groups.filter(({ members }) => nodes.some((node) => members.includes(node))).map(({ name }) => name);
  const withoutMajority = adviceWithoutMajority(view, nodes);
  const isOne = nodes.length === 1;
  const text = `${isOne ? 'Node' : 'Nodes'} ${formatList(nodes)} ${isOne ? 'does' : 'do'} not answer ${by}.`;
  const replace = `"synod members replace ${nodes.join(' ')}"`;
  const lost = withoutMajority ?? `start it with an empty directory, and run ${replace}`;
  if (hadOldData)
    return {
      code: 'OLD_DATA',
      weight: 'may soon',
      text: `${text} At its last start it had an old copy of its data, which lacks its later promises, so it stopped itself.`,
      advice: `Restore its newest data and start it. If that data is lost or also rejected, ${lost}.`,
      short: 'stopped with old data',
      nodes,
      groups,
    };
  return {
    code: 'AWAY',
    weight: 'may soon',
    text,
    advice: `Start ${view.silent.some(isHanging) ? (isOne ? 'it, unless it is running' : 'those that are not running') : isOne ? 'it' : 'them'}; if that fails, check the node's log. ${withoutMajority ? 'If a majority of the disks is permanently lost, see "synod recover".' : canReplace(view) ? `If the machine is lost, start ${isOne ? 'a node of the same name' : 'nodes of the same names'} elsewhere with an empty directory, and run ${replace}. To use another name, add the new node with "synod members add NODE", and then remove ${formatList(nodes)}.` : NON_VOTER_ADVICE}`,
    short: 'unreachable',
    nodes,
    groups,
  };
};

/**
 * True if any responding acceptor refuses node `name` because of the data that `name` has stored. `why` is the refusal reason to look for,
 * such as `old data`.
 */
const isRefusedFor = ({ groups }: ClusterView, name: string, why: string): boolean =>
  groups.some(({ reports }) => [...reports.values()].some(({ refuses }) => refuses?.[name] === why));

/** Returns the peers that cannot reach a running node, although both sides have had time to connect. */
export const peersUnableToReach = (node: NodeView, nodes: readonly NodeView[]): NodeView['missedBy'] => {
  if (!isUp(node) || node.hangs || isWarmingUp(node) || (node.status !== undefined && node.status.state !== 'running')) return [];
  if (node.status?.lacksJoin) return [];
  const starting = nodes.filter(isWarmingUp).map(({ name }) => name);
  return node.missedBy.filter(({ node: other }) => !starting.includes(other));
};

/** Reports network partitions: pairs of running nodes of which one cannot reach the other. */
export const partitions: Check = (view) => {
  const { nodes } = view;
  const isRefused = refusalsWithoutId(view);
  return nodes
    .map((node) => ({
      ...node,
      missedBy: peersUnableToReach(node, nodes).filter(
        (other) => !transportsDiffer(nodes, node.name, other.node) && !isRefused(node.name, other.node),
      ),
    }))
    .filter((node) => node.missedBy.length > 0)
    .map(({ name, status, missedBy, heardBy }) => {
      const causes = [...new Set(missedBy.flatMap(({ why }) => why ?? []))];
      const by = missedBy.map(({ node }) => node);
      const expired = nodes.filter((node) => [name, ...by].includes(node.name) && hasExpiredCertificate(node)).map((node) => node.name);
      return {
        code: 'CUT_OFF',
        weight: 'may soon',
        text: `${formatList(by)} cannot reach ${name}, which ${[...(status ? ['is running'] : []), ...(heardBy.length > 0 ? [`is connected to ${formatList(heardBy)}`] : [])].join(' and ')}${causes.length > 0 ? `: ${formatList(causes)}` : ''}.`,
        advice:
          expired.length > 0
            ? `Renew the certificate of ${formatList(expired)} first: new connections fail with an expired one.`
            : missedBy.some(({ diagnosis }) => diagnosis?.code === 'TLS_UNTRUSTED')
              ? CERTIFICATE_ADVICE
              : missedBy.some(({ diagnosis }) => diagnosis?.code === 'SECRET_MISMATCH')
                ? SECRET_ADVICE
                : `If this lasts more than a few seconds, check that ${name} is running, the network and firewalls between them, and the address that ${formatList(by)} ${by.length === 1 ? 'has' : 'have'} for ${name}.`,
        short: `unreachable from ${formatList(by)}`,
        nodes: [name],
      };
    });
};

/** Reports added members and joining nodes that have started without `join`. */
export const membersWithoutJoin: Check = ({ nodes }) =>
  nodes
    .filter(({ status }) => status?.lacksJoin)
    .map(({ name }) => ({
      code: 'MISSING_JOIN',
      weight: 'may soon',
      text: `Node ${name} is a member or has begun to join, but runs as a client: its storage lacks a member's data, and "cluster" does not list it.`,
      advice: MISSING_JOIN_ADVICE,
      short: 'runs as a client',
      nodes: [name],
    }));

const UNKNOWN_QUORUMS_ADVICE =
  'Restart it on its data, with a program that defines this quorum rule. Until then, stop no other voting node.';

/** A replacement may need the snapshot of another member that has lost its data. Separate changes then wait for each other. */
const replacementAdvice = (node: string, groups: ClusterView['groups']): string => {
  const lostByGroup = groups.map(({ reports }) =>
    [...reports].flatMap(([name, { noVoteDiagnosis }]) => (noVoteDiagnosis?.code === 'DATA_REPLACED' ? name : [])),
  );
  const lost = [...new Set(lostByGroup.filter((names) => names.includes(node)).flat())].sort();
  const advice = `run "synod members replace ${node}"`;
  if (lost.length < 2) return advice;
  return `${advice}. If that waits for another node whose data is permanently lost, replace them in one change: "synod members replace ${lost.join(' ')}"`;
};

/** Reports running nodes that may not vote in some group: they have lost their data, lack its quorum rule, or are non-voters. */
export const withoutVote: Check = ({ nodes, groups }) =>
  groupByContent(
    groups.flatMap((group) =>
      [...group.reports].flatMap(([node, report]) => {
        // `lostElectionQuorums` reports this node, whose replacement could not complete.
        if (irreplaceableVotersOf(group).includes(node)) return [];
        // The note would say that its data can be deleted, but a restore may need it.
        if (report.noVoteDiagnosis?.code === 'REMOVED' && isBlocked(group)) return [];
        const { noVote, noVoteDiagnosis } = report;
        const status = nodes.find((each) => each.name === node)?.status;
        if (noVote === undefined || status?.lacksJoin || isPlacedElsewhere(report, status?.groups ?? {})) return [];
        return [[group.name, { node, why: noVote, cause: noVoteDiagnosis?.code }] as const];
      }),
    ),
  ).map(([{ node, why, cause }, names]): Finding => {
    const isStuck = groups.some((group) => names.includes(group.name) && isBlocked(group));
    // The node's explanation of why it cannot vote may advise a membership change. Remove that advice if a group cannot decide anything,
    // because such a change needs a majority.
    const reason = isStuck ? legacyText.withoutMemberAdvice(why) : why;
    const replace = isStuck ? START_NODES_ADVICE : replacementAdvice(node, groups);
    const text = `Node ${node} has no vote in ${groupsText(names)}. ${sentence(withCommands(reason))}`;
    const found = { text, short: 'no vote', nodes: [node], groups: names };
    if (cause === 'UNKNOWN_QUORUMS')
      return { ...found, code: cause, weight: 'may soon', advice: UNKNOWN_QUORUMS_ADVICE, ...switchBackRemedy(groups, names) };
    // Any other node that has not lost its data is configured as a non-voter, which is only worth a note.
    const hasLostData = cause === 'DATA_REPLACED';
    return {
      ...found,
      code: 'NO_VOTE',
      weight: hasLostData ? 'may soon' : 'note',
      advice: hasLostData
        ? `If its previous data still exists, start it with that. ${canReplace({ groups }) ? `If that data is permanently lost, ${replace}.` : NON_VOTER_ADVICE}`
        : 'If this is intended, no action is needed.',
    };
  });

/** Reports nodes whose admin port responds, but which are not serving yet or have stopped serving. */
export const notRunning: Check = ({ nodes, groups }) =>
  nodes.flatMap((node): Finding[] => {
    const { name, status, missedBy } = node;
    if (status === undefined || status.foundingWait !== undefined) return [];
    const { state } = status;
    const found = { code: 'NOT_RUNNING', weight: 'may soon', nodes: [name] } as const;
    if (state !== 'running' && state !== 'starting')
      return [{ ...found, text: `Node ${name} has ${state}.`, advice: 'Check its log, and restart it.', short: state }];
    const wait = { ...found, advice: 'Wait for it; its log shows what it is waiting for.', short: 'starting' };
    if (state === 'starting') return [{ ...wait, text: `Node ${name} is starting: it is loading its data or looking for its cluster.` }];
    const isDisconnected =
      missedBy.length > 0 || groups.some(({ leader, reports }) => leader !== undefined && reports.get(name)?.obstacle !== undefined);
    if (hasJustResumed(node) && isDisconnected)
      return [
        {
          ...{ code: 'STOOD_STILL', weight: 'note', nodes: [name], short: 'just resumed' },
          text: `Node ${name} was stalled for at least ${msText(status.lately.stoodStill ?? 0)}, has just resumed, and is reconnecting.`,
          advice: 'Unless the process or its machine was suspended, it was overloaded.',
        },
      ];
    return isWarmingUp(node) && isDisconnected
      ? [{ ...wait, text: `Node ${name} has just started, and is connecting to the other nodes.` }]
      : [];
  });

/** Max number of log entries by which a node may fall behind in executing the log before `synod why` reports it as lagging. */
const MAX_LAG_ENTRIES = 10_000;

/** Reports nodes that lag behind the others in executing the log. Other checks report those that are down or hung. */
export const laggingNodes: Check = (view) => {
  const maxLag = new Map<string, { readonly group: string; readonly entries: number; readonly lag: string }>();
  const catchUpFindings = catchingUpNodes(view);
  const down = view.nodes.filter((node) => !isUp(node) || node.hangs).map(({ name }) => name);
  const explained = [...down, ...catchUpFindings.flatMap(({ nodes }) => nodes)];
  for (const group of view.groups)
    for (const [node, entries] of group.behind)
      if (entries > (maxLag.get(node)?.entries ?? MAX_LAG_ENTRIES) && !explained.includes(node))
        maxLag.set(node, { group: group.name, entries, lag: lagText(group, node) });
  return [
    ...catchUpFindings,
    ...[...maxLag].map(([node, { group, lag }]) => ({
      code: 'BEHIND',
      weight: 'slow' as const,
      text: `Node ${node} is ${lag} entries behind in group ${group}: its "local" reads return old data, and if other nodes fail it must catch up first.`,
      advice: `Check again in a minute. If the lag is not shrinking, ${node} may lack the CPU, disk or network capacity for the write load.`,
      short: `${lag} entries behind`,
      nodes: [node],
      groups: [group],
    })),
  ];
};

/**
 * Reports nodes whose own status shows that they are catching up. The entry count is not enough, since a few entries can be many megabytes.
 */
const catchingUpNodes = ({ nodes, groups }: ClusterView): readonly Finding[] =>
  nodes.flatMap(({ name: node, status }): Finding | [] => {
    const isCatchingUp = (report?: ClosedGroupStatus): boolean => report?.catchingUp !== undefined && report.quarantined === undefined;
    const laggingGroups = groups.filter(({ reports }) => status?.state === 'running' && isCatchingUp(reports.get(node)));
    const [first] = laggingGroups;
    if (first === undefined) return [];
    return {
      code: 'BEHIND',
      weight: 'slow',
      text: `Node ${node} is catching up in ${groupsText(laggingGroups.map(({ name }) => name))}: ${first.reports.get(node)?.catchingUp}. Until it has caught up it is not ready, and should not lead.`,
      advice: `Check again in a minute. If the lag is not shrinking, ${node} may lack the CPU, disk or network capacity for the write load.`,
      short: 'catching up',
      nodes: [node],
      groups: laggingGroups.map(({ name }) => name),
    };
  });

/** Reports admin addresses that do not respond. The way in which they fail distinguishes a hung process from one that has exited. */
export const unresponsiveAddresses: Check = ({ silent, nodes }) => {
  // Do not report refused connections if there are enough nodes known to be down to explain them. Another check reports those nodes.
  const areReportedUnreachable = nodes.filter((node) => !isUp(node)).length >= silent.length;
  const others = silent.filter((each) => !isHanging(each) && !(areReportedUnreachable && each.problem.portState === 'CLOSED'));
  return unresponsiveText(others).map((text) => ({
    code: 'NOBODY_ANSWERS',
    weight: 'note',
    text: sentence(text),
    advice: nodes.every(isUp)
      ? 'All nodes are connected to each other. Omit that address if its node was removed, or correct it: it must be the port of operator().'
      : '',
    short: '',
    nodes: [],
  }));
};
