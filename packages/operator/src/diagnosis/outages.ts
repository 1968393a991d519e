/** Turns the verdicts of groups and nodes into findings, by adding the remedy for each cause. */

import type { OutageCause } from '@synod/core/text';
import { isOnlyBehind } from '../reported-verdict.js';
import { CAUSE_LABELS, formatList, groupsText, sentence, withCommands } from '../text/format.js';
import { type ClusterView, clientsRefusedBy, type GroupView, isGroupWide, isHanging, isUp, isWarmingUp } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import { findDuplicates } from './duplicate-nodes.js';
import { emptiedNodesIn, refusalsWithoutId } from './emptied-nodes.js';
import type { Check, Finding } from './finding.js';
import { frameSizeAdvice, peerFrameSizes } from './frame-sizes.js';
import { groupByContent } from './group-by-content.js';
import { hasOtherInitialNodes, NEW_NODE_ADVICE } from './initial-nodes.js';
import { awaitsBootstrap, downListedLeadersOf, type LostQuorum, lostQuorumOf } from './lost-quorum.js';
import { DO_NOT_DELETE_ADVICE, disksText } from './low-disk-space.js';
import { quarantineFindings } from './quarantined.js';
import { acceptsConnections, peersUnableToReach } from './reachability.js';
import { nodesWithStalledDisks } from './stalled-disks.js';
import { haveSeveralTransports } from './transport-mismatch.js';
import { lacksQuorumRule, rolledBackRemedy } from './unknown-quorum-rules.js';

/** Some nodes that do not serve some groups, for one reason. */
interface Outage {
  readonly cause: OutageCause;
  readonly reason: string;
  readonly reads: boolean;
  readonly nodes: readonly string[];
  readonly groups: readonly GroupView[];
  /** True if no node serves these groups. */
  readonly isTotal: boolean;
}

/** Reports the groups that no node can serve. */
export const groupOutages: Check = (view) => findingsFor(view, true);

/** Reports the nodes that cannot serve a group for a cause of their own. */
export const nodeOutages: Check = (view) => findingsFor(view, false);

const findingsFor = (view: ClusterView, isTotal: boolean): readonly Finding[] => {
  const outages = outagesOf(view).filter((outage) => outage.isTotal === isTotal);
  return [...groupByValue(outages.map((outage) => [outage, outage.cause] as const))].flatMap(([cause, all]) =>
    // A node of a later release may report a cause that this one does not know.
    (EXPLAIN[cause] ?? advise('Check the log of that node.'))(all, view),
  );
};

/** Collects the verdicts that have a cause. Nodes with the same reason in the same groups share one outage. */
const outagesOf = (view: ClusterView): readonly Outage[] => {
  const reported = view.groups.flatMap((group) =>
    [...group.reports].flatMap(([node, { verdict }]) => {
      const { cause, reason = '', reads } = verdict;
      if (cause === undefined) return [];
      // Replicas may have stopped for different causes, which all fail the same check.
      const isTotal = isGroupWide(group, view) && failedCheck(verdict) === failedCheck(group.verdict);
      const outage = { cause, reason, reads, isTotal };
      return [[{ node, group }, outage] as const];
    }),
  );
  return groupByContent(reported).flatMap(([outage, all]) => {
    const groupsByNode = groupByValue(all.map(({ group, node }) => [group, node] as const));
    const nodesByGroups = groupByValue([...groupsByNode].map(([node, groups]) => [node, groups.map(({ name }) => name).join()] as const));
    return [...nodesByGroups.values()].map((nodes) => ({ ...outage, nodes, groups: groupsByNode.get(nodes[0] as string) ?? [] }));
  });
};

const failedCheck = ({ checks }: GroupView['verdict']): string | undefined => Object.entries(checks).find(([, passed]) => !passed)?.[0];

const groupsIn = (outages: readonly Outage[]): readonly GroupView[] => [...new Set(outages.flatMap(({ groups }) => groups))];

type Explainer = (outages: readonly Outage[], view: ClusterView) => readonly Finding[];

const findingOf = ({ cause, reason, reads, nodes, groups, isTotal }: Outage, advice: string): Finding => {
  const names = groups.map(({ name }) => name);
  const subject = `${nodes.length === 1 ? 'Node' : 'Nodes'} ${formatList(nodes)}`;
  const others = isTotal
    ? ', and no other node can'
    : groups.every(({ verdict }) => verdict.writes)
      ? ', although other nodes last reported that they can'
      : '';
  return {
    code: cause,
    weight: isTotal ? 'nothing commits' : 'may soon',
    text: `${subject} cannot ${!reads ? 'serve requests' : cause === 'MEMORY_FULL' ? 'add data' : 'serve writes'} in ${groupsText(names)}${others}. ${sentence(withCommands(reason))}`,
    advice,
    short: CAUSE_LABELS[cause] ?? cause,
    nodes,
    groups: names,
  };
};

const advise =
  (advice: string): Explainer =>
  (outages) =>
    outages.map((outage) => findingOf(outage, advice));

const leaderlessGroups: Explainer = (outages, view) => {
  const byListed = groupByValue(groupsIn(outages).map((group) => [group, downListedLeadersOf(group, view)?.join()] as const));
  return [...byListed].flatMap(([listed, groups]) =>
    listed === undefined ? lostQuorums(groups, view) : [listedLeadersDown(groups, view)],
  );
};

const listedLeadersDown = (groups: readonly GroupView[], view: ClusterView): Finding => {
  const nodes = downListedLeadersOf(groups[0] as GroupView, view) ?? [];
  const names = groups.map(({ name }) => name);
  return {
    code: 'LISTED_LEADERS_DOWN',
    weight: 'nothing commits',
    text: `Nothing can be decided in ${groupsText(names)}, although a quorum is up: election(…) lets only ${formatList(nodes)} lead.`,
    advice: `${restartAdvice(view, nodes)}. If a disk is permanently lost, start its node with an empty directory: once no listed node has its data, another member leads. The group has lost no data, and needs no restore.`,
    short: '',
    nodes,
    groups: names,
  };
};

const lostQuorums = (blocked: readonly GroupView[], view: ClusterView): readonly Finding[] => {
  const unreachable = view.nodes.filter((node) => !isUp(node)).map(({ name }) => name);
  const stalled = nodesWithStalledDisks(view);
  const stalledText = stalled.length === 0 ? '' : ` Writes to disk have stalled on ${formatList(stalled)}.`;
  // A host that neither accepts nor refuses a connection may run a node, and a majority of such nodes would still serve.
  const mayBeMinority = 2 * unreachable.length > view.nodes.length && view.silent.some(({ problem }) => problem.portState === undefined);
  const unless = mayBeMinority ? `, unless ${formatList(unreachable)} still run behind a network partition` : '';
  return groupByContent(blocked.map((group) => [group.name, lostQuorumOf(group)])).map(([{ text, code }, groups]) => {
    const affected = blocked.filter(({ name }) => groups.includes(name));
    return {
      code: 'NO_LEADER',
      weight: 'nothing commits',
      text: `Nothing can be decided in ${groupsText(groups)}${unless}. ${sentence(withCommands(text))}${stalledText}`,
      ...((code !== 'VOTERS_LOST_DATA' && rolledBackRemedy(affected)) ||
        quorumAdvice(view, code, unreachable, emptiedNodesIn(affected, view))),
      short: '',
      nodes: unreachable,
      groups,
    };
  });
};

/** It follows the advice to bring the old data back, because an unmounted volume looks like a lost disk. */
export const RECOVERY_STEPS =
  'stop all nodes, and give them a new SYNOD_CLUSTER and an empty SYNOD_DATA. Run the first node once with SYNOD_RESTORE set to the surviving data directories and the newest backup, and then start all nodes and clients. SYNOD_PEERS must list the initialMembers of every group. A storage driver needs restoreNode with its copy() instead. For details and other programs, see "synod recover".';

const quorumAdvice = (
  view: ClusterView,
  code: LostQuorum['code'],
  unreachable: readonly string[],
  emptied: readonly string[],
): Pick<Finding, 'advice' | 'step'> => {
  const RESUMES = 'the group resumes once a majority of the voting nodes is connected';
  if (code === 'VOTERS_LOST_DATA')
    return {
      step: 'RETURN_DATA',
      advice: `Restore the previous data of these nodes: check that their volumes are mounted. If it is permanently lost, the cluster has lost its majority: ${RECOVERY_STEPS}`,
    };
  if (haveSeveralTransports(view.nodes)) return { step: 'MATCH_TRANSPORTS', advice: 'See below: the nodes use different transports.' };
  if (unreachable.length > 0)
    return {
      step: 'START_NODES',
      advice: awaitsBootstrap(view)
        ? `${restartAdvice(view, unreachable)}. No data is lost: the responding nodes have none yet. If another node has served before, keep its data, and give all nodes the SYNOD_PEERS that it first started with.`
        : `${restartAdvice(view, unreachable)}: ${RESUMES}. If their disks are permanently lost, ${RECOVERY_STEPS}`,
    };
  const starting = view.nodes.filter(isWarmingUp).map(({ name }) => name);
  if (starting.length > 0)
    return { step: 'WAIT', advice: `Wait: ${formatList(starting)} ${starting.length === 1 ? 'has' : 'have'} just started or resumed.` };
  const isRefused = refusalsWithoutId(view);
  const areConnected = view.nodes.every(({ name, missedBy }) => missedBy.every(({ node }) => isRefused(name, node)));
  // Only a voter that restarts reports `VOTERS_LOST_DATA`. It also counts a majority, whereas the quorum rule or the roles may need more.
  if (emptied.length > 0 && areConnected)
    return {
      step: 'RETURN_DATA',
      advice: `Restart ${formatList(emptied)} on the previous data: check that the volumes are mounted. If that data is permanently lost, and this outage lasts for a minute with no other cause below, the remaining nodes cannot elect a leader: ${RECOVERY_STEPS}`,
    };
  const unsynced = view.nodes.filter(({ status }) => (status?.unsynced ?? 0) > 0).map(({ name }) => name);
  if (unsynced.length > 0 && areConnected)
    return {
      step: 'CHECK_DISKS',
      advice: `All nodes are connected, but writes to disk are pending on ${formatList(unsynced)}. If that lasts, check those disks.`,
    };
  return { advice: `Fix the cause that this report names; ${RESUMES}.` };
};

const restartAdvice = ({ nodes, silent }: ClusterView, unreachable: readonly string[]): string => {
  const hung = nodes.filter(({ name, hangs }) => hangs && unreachable.includes(name)).map(({ name }) => name);
  const accepting = nodes
    .filter(({ name, missedBy }) => unreachable.includes(name) && acceptsConnections(missedBy))
    .map(({ name }) => name);
  if (accepting.length > 0) return `See below why ${formatList(accepting)} cannot be reached, although the address accepts connections`;
  if (hung.length > 0) return `Resume ${formatList(hung)}, which ${hung.length === 1 ? 'is' : 'are'} hung`;
  return `Start ${unreachable.length > 1 && silent.some(isHanging) ? `those of ${formatList(unreachable)} that are not running` : formatList(unreachable)}, or repair the network between the nodes`;
};

/** Skips the nodes that other checks report: those that are starting, were started twice, lack the quorum rule, or are unreachable by all peers. */
const cutOffNodes: Explainer = (outages, { nodes }) => {
  const isExplained = (name: string): boolean =>
    findDuplicates(nodes).some((copy) => copy.name === name) ||
    nodes.some(
      (node) => node.name === name && (isWarmingUp(node) || (node.heardBy.length === 0 && peersUnableToReach(node, nodes).length > 0)),
    );
  return outages.flatMap((outage) => {
    const lacksRule = (node: string): boolean => outage.groups.every(({ reports }) => lacksQuorumRule(reports.get(node)));
    const cutOff = outage.nodes.filter((node) => !isExplained(node) && !lacksRule(node));
    if (cutOff.length === 0) return [];
    const names = formatList(cutOff);
    const sizes = peerFrameSizes(outage);
    const advice = cutOff.every((node) => sizes.has(node)) ? frameSizeAdvice(sizes) : cutOffAdvice(cutOff, nodes);
    const finding = {
      ...findingOf({ ...outage, nodes: cutOff, reason: `as seen from ${names}, ${outage.reason}` }, advice),
      code: 'SERVES_NOBODY',
      short: 'unavailable',
    };
    if (!cutOff.every((node) => outage.groups.every((group) => hasOtherInitialNodes(node, group)))) return finding;
    return {
      ...finding,
      text: `The settings of ${names} list other initial nodes than ${groupsText(outage.groups.map(({ name }) => name))} started with. A longer SYNOD_PEERS or initialMembers adds no member.`,
      advice: `${NEW_NODE_ADVICE} Correct and restart ${names}, and then run "synod members add NODE" for each new node.`,
    };
  });
};

const cutOffAdvice = (cutOff: readonly string[], nodes: ClusterView['nodes']): string => {
  const names = formatList(cutOff);
  // The refused frames may come from another cluster, so the network remains a possible cause.
  if (nodes.some(({ name, status }) => cutOff.includes(name) && status?.refusal !== undefined))
    return `Give ${names} the same initial nodes (SYNOD_PEERS), cluster name, groups, protocol options, initialMembers and maxFrameBytes as the other nodes; until then, send requests to them. If the settings already match, check the network.`;
  return nodes.every(({ missedBy }) => missedBy.length === 0)
    ? `No node reports a lost connection. If this lasts, compare the initial nodes (SYNOD_PEERS) of ${names} with those of the other nodes, and check the network for lost or delayed messages. Until then, send requests to the other nodes.`
    : `Repair the network between ${names} and the other nodes; until then, send requests to them.`;
};

const fullDisks: Explainer = (outages, view) =>
  outages.map((outage) => {
    const [[leader], [group]] = [outage.nodes, outage.groups];
    const nodes = group?.reports.get(leader as string)?.fullDisks as readonly string[];
    const advice = `Free some space or enlarge the disks; new commands are then accepted again, without a restart. ${DO_NOT_DELETE_ADVICE}`;
    const groups = groupsText(outage.groups.map(({ name }) => name));
    return {
      ...findingOf(outage, advice),
      text: `New commands are refused in ${groups}, but reads still work: the ${disksText(nodes, view.nodes)} ${nodes.length === 1 ? 'is' : 'are'} nearly full.`,
      nodes,
    };
  });

/** The finding's nodes are the silent replicas, because the remedy applies to them. */
const fullWitnesses: Explainer = (outages) =>
  outages.map((outage) => {
    const shortage = outage.groups[0]?.reports.get(outage.nodes[0] as string)?.witnessShortage;
    const nodes = shortage?.replicas ?? [];
    const advice = `Start ${formatList(nodes)}. If a machine is permanently lost, replace or remove its node. Keep the witness running: the quorum needs it, and a restart frees no memory.`;
    const groups = groupsText(outage.groups.map(({ name }) => name));
    return {
      ...findingOf(outage, advice),
      text: `Only reads and deletions work in ${groups}. ${sentence(outage.reason)}`,
      short: '',
      nodes,
    };
  });

/** Adds the replica's own explanation of its health state. */
const unhealthyReplicas =
  (advice: string): Explainer =>
  (outages) =>
    outages.map((outage) => {
      const reason = outage.groups[0]?.reports.get(outage.nodes[0] as string)?.health?.reason;
      return findingOf(reason === undefined ? outage : { ...outage, reason: `${outage.reason}: ${reason}` }, advice);
    });

/**
 * Returns true if no responding voter supplies the entries that every responding replica lacks. A voter that has kept them may be unable to,
 * because after a restart it may not know which of its votes were chosen. So one truncated log suffices, unless the network is at fault.
 */
const lacksState = ({ reports, members }: GroupView, { nodes }: ClusterView): boolean => {
  const ofMembers = members.flatMap((node) => reports.get(node) ?? []);
  const logStarts = ofMembers.flatMap(({ admitted, truncatedBelow }) =>
    admitted && typeof truncatedBelow === 'number' ? truncatedBelow : [],
  );
  const areConnected = nodes.every(({ name, missedBy }) => !reports.has(name) || missedBy.length === 0);
  const logStart = areConnected ? Math.max(...logStarts) : Math.min(...logStarts);
  return logStarts.length > 0 && ofMembers.every(({ applied }) => applied === undefined || applied < logStart);
};

const stalledReplicas: Explainer = (outages, view) =>
  outages.flatMap((outage): readonly Finding[] => {
    const { isTotal, nodes, groups } = outage;
    const areBehind = nodes.every((node) => isOnlyBehind(groups[0]?.reports.get(node) ?? { roles: [] }));
    // The `laggingNodes` check reports a node that catches up while others serve.
    if (areBehind && !isTotal) return [];
    if (!areBehind || !groups.some((group) => lacksState(group, view)))
      return [findingOf(outage, 'Check the log of that node for what it waits for, and start all nodes that are down.')];
    const advice = `The log no longer has the missing entries, and no responding replica has the state. Start the replicas that are down, or restart ${formatList(nodes)} on the previous data: check that the volumes are mounted. If that data is permanently lost, ${RECOVERY_STEPS}`;
    return [{ ...findingOf(outage, advice), step: 'RETURN_DATA' }];
  });

const BUDGET_SETTINGS = 'SYNOD_MAXMEMORY, memoryBudget(), or maxmemory in the store';
const FREE_MEMORY_ADVICE = `Reads and deletions still work. Delete data (a replicated value must declare that command in "removes"), or raise the budget: ${BUDGET_SETTINGS}.`;

/** Reports the groups that refuse the writes of clients, although some members still serve their own callers. */
export const refusedClients: Check = (view) => {
  const refusing = view.groups.filter((group) => clientsRefusedBy(group).length > 0 && !isGroupWide(group, view));
  return groupByContent(refusing.map((group) => [group.name, clientsRefusedBy(group)])).map(([nodes, groups]) => ({
    code: 'CLIENTS_REFUSED',
    weight: 'nothing commits',
    text: `Only callers at a replica with free memory can add data to ${groupsText(groups)}: the memory of ${formatList(nodes)} is full, and the responding replicas with free memory are no majority.`,
    advice: `${FREE_MEMORY_ADVICE} Start the replicas that are down, and restart a node whose program leaks memory.`,
    short: CAUSE_LABELS.MEMORY_FULL,
    nodes,
    groups,
  }));
};

/** Skips a node that copies a state: it holds two for that time, and the `laggingNodes` check reports it. */
const fullMemory: Explainer = (outages, view) =>
  outages.flatMap((outage) => {
    const nodes = outage.nodes.filter((node) => outage.isTotal || !view.groups.some(({ reports }) => reports.get(node)?.isCopyingState));
    if (nodes.length === 0) return [];
    const isOutnumbered = outage.groups.some((group) => group.verdict.writes && clientsRefusedBy(group).length === 0);
    const advice = isOutnumbered
      ? `Restart ${formatList(nodes)}${nodes.length === 1 ? ', or raise its budget' : ' one at a time, or raise their budgets'}: ${BUDGET_SETTINGS}. A full replica keeps executing the writes that the others accept, so the system may kill it.`
      : FREE_MEMORY_ADVICE;
    return [{ ...findingOf({ ...outage, nodes }, advice), step: isOutnumbered ? 'RESTART_OR_RAISE_BUDGET' : 'FREE_MEMORY' }];
  });

const EXPLAIN: Readonly<Record<OutageCause, Explainer>> = {
  // The `notRunning` check reports these nodes, including those that have no groups yet.
  NOT_RUNNING: () => [],
  THREAD_BLOCKED: advise(
    'Wait if the state machine is saving or loading a large state. If a command hangs, the node fails at its timeout: restart it until it has quarantined the command.',
  ),
  NO_QUORUM: (outages, view) => (outages[0]?.isTotal ? leaderlessGroups : cutOffNodes)(outages, view),
  NO_REPLICA: advise('Start one of those nodes, or repair the network to it.'),
  COMMAND_QUARANTINED: (outages) => quarantineFindings(groupsIn(outages), outages[0]?.isTotal ? 'nothing commits' : 'may soon'),
  REPLICA_CHECKING: unhealthyReplicas(
    'The replica waits for the results of the other replicas. Start the nodes that are down. If a command threw and a node is lost for good, start an empty one under its name, or deploy a fix of that command.',
  ),
  REPLICA_REPAIRING: unhealthyReplicas('Wait while the replica copies the state of another node, unless it cannot save its own.'),
  REPLICA_FAILED: unhealthyReplicas('The node stops. Its log shows the error and the remedy.'),
  REPLICA_STALLED: stalledReplicas,
  DISKS_FULL: fullDisks,
  LOG_FULL: advise(
    'Start the replicas that are down, or remove them from the members if they are permanently lost. If all are up, check why their snapshots fail.',
  ),
  WITNESS_FULL: fullWitnesses,
  PROPOSAL_STALLED: advise(
    'Heartbeats reach the voting nodes, but this proposal does not, or they cannot store it. Check their disks, and whether the network drops large messages, as after a change of its MTU.',
  ),
  MEMORY_FULL: fullMemory,
};
