/** The operator's response to each finding of `synod why`. It reads the finding's code, step, nodes and groups, and never its text. */

import type { Finding } from '../../packages/operator/src/diagnosis/finding.js';
import { hasSlip } from './deployed-cluster.js';
import type { GroupSpec, Resource } from './history.js';
import { requestChange } from './member-changes.js';
import { IDENTITY_FAILURES, type OperatorWeek } from './operator-week.js';
import type { ProtocolLine } from './program.js';
import { deploy } from './rollouts.js';
import { editProgram, firstRollBack, hasCurrentLines, installLines, restartAtOnce, rollOut } from './switches.js';

/** Returns true if it has changed something. No remedy discards the latest data of a member. */
type Remedy = (week: OperatorWeek, finding: Finding, all: readonly Finding[]) => boolean;

const forEach = <Item>(items: readonly Item[], act: (item: Item) => boolean): boolean => items.map(act).includes(true);

/**
 * Starts a node on the last unmounted volume that this repair has not tried. The operator does not know which one the groups have on record,
 * and so returns to the current one if the advice continues.
 */
const returnData = (week: OperatorWeek, node: string): boolean => {
  const { cluster, triedVolumes } = week;
  const machine = cluster.servers.find(({ id }) => id === node);
  const volume = machine?.unmounted.findLast((each) => !each.isOutdated && !triedVolumes.has(each));
  if (volume === undefined) return false;
  triedVolumes.add(volume);
  week.remount(node, volume);
  return week.start(node);
};

/** Returns true if a node's own status shows that it lacks the data of the cluster, or of one of `groups`. */
const reportsMissingData = ({ cluster }: OperatorWeek, node: string, groups: readonly string[] = []): boolean => {
  if (!cluster.machine(node).isUp) return false;
  const status = cluster.node(node).status();
  const reports = groups.flatMap((group) => status.groups[group] ?? []);
  return (
    status.identity === undefined || reports.some(({ lostData, noVoteDiagnosis }) => lostData || noVoteDiagnosis?.code === 'DATA_REPLACED')
  );
};

/** Starts a node. If its last start has failed, it first follows the advice of that error. */
export const startNode = (week: OperatorWeek, node: string): boolean => {
  const machine = week.cluster.machines.get(node);
  if (machine === undefined || machine.isUp) return false;
  const code = machine.failure?.code;
  if (code === 'MISSING_JOIN') machine.forgetsJoin = false;
  if (IDENTITY_FAILURES.includes(code ?? '')) installLines(week, machine, week.cluster.groups);
  if (machine.isClient || (code !== 'OLD_DATA' && code !== 'OTHER_CLUSTER')) return week.start(node);
  if (returnData(week, node)) return true;
  if (code === 'OTHER_CLUSTER') return false;
  week.swapVolume(node);
  return week.start(node);
};

const startNodes: Remedy = (week, { nodes }) => forEach(nodes, (node) => startNode(week, node));

/** A new group includes a removed initial node if that node was in no group, or has no vote. */
const recallNodes: Remedy = (week, { nodes }) =>
  forEach(nodes, (node) => {
    const machine = week.cluster.machines.get(node);
    if (!machine?.isRetired) return false;
    machine.isRetired = false;
    return week.start(node);
  });

const restartNodes: Remedy = (week, { nodes }) => forEach(nodes, (node) => week.crash(node) && week.start(node));

const startAll: Remedy = (week) => forEach(week.cluster.servers, ({ id }) => startNode(week, id));

/** A change waits for the nodes that the operator has asked to add, and its description says to start them. */
const startNewcomers: Remedy = (week) =>
  forEach(week.cluster.servers, ({ id }) => week.model.entriesOf(id).length === 0 && startNode(week, id));

const returnAllData: Remedy = (week, { nodes, groups }) =>
  forEach(
    week.cluster.servers,
    ({ id, isUp }) => ((isUp && nodes.includes(id)) || reportsMissingData(week, id, groups)) && returnData(week, id),
  );

const repairNetwork: Remedy = (week) => {
  const isCut = week.cluster.cutOff.length > 0;
  if (isCut) week.partition([]);
  return isCut;
};

const makeRoom =
  (resource: Resource): Remedy =>
  (week, { nodes }) =>
    forEach(nodes, (node) => {
      const machine = week.cluster.machines.get(node);
      if (machine?.shortOf !== resource) return false;
      week.note(`give ${node} more ${resource}`);
      machine.shortOf = undefined;
      return true;
    });

const returnVoterData: Remedy = (week, { nodes: [node = ''], weight }) => weight !== 'note' && returnData(week, node);

/** The advice offers a replacement only while the groups can decide. */
const replaceNodes: Remedy = (week, { nodes, weight }, all) =>
  weight !== 'note' && !all.some((each) => each.weight === 'nothing commits') && requestChange(week, { replace: nodes });

/** Replaces a node together with the other members of its groups that have lost their data. */
const replaceTogether: Remedy = (week, finding, all) => {
  const lost = all.filter(
    ({ code, weight, groups }) => code === 'NO_VOTE' && weight !== 'note' && groups?.some((group) => finding.groups?.includes(group)),
  );
  const nodes = [...new Set(lost.flatMap((each) => each.nodes))];
  return nodes.length > 1 && replaceNodes(week, { ...finding, nodes }, all);
};

const deployCurrentProgram: Remedy = (week, { nodes }) =>
  forEach(nodes, (node) => {
    const machine = week.cluster.machines.get(node);
    if (!machine?.hasPreviousProgram) return false;
    machine.hasPreviousProgram = false;
    week.crash(node);
    return week.start(node);
  });

const specsOf = ({ cluster }: OperatorWeek, { groups = [] }: Finding): readonly GroupSpec[] =>
  cluster.groups.filter(({ name }) => groups.includes(name) && cluster.lines.has(name));

/** Restarts the servers that lack the current program, one by one. */
const finishRoll: Remedy = (week, finding) => {
  const specs = specsOf(week, finding);
  const behind = week.cluster.servers.filter((machine) => !hasCurrentLines(week, machine, specs));
  rollOut(week, specs, behind);
  return behind.length > 0;
};

const askForDefaultQuorums: Remedy = (week, finding, all) => {
  editProgram(week, specsOf(week, finding), () => ({}));
  return finishRoll(week, finding, all);
};

const hasStartedAs = (line: ProtocolLine | undefined): boolean => line !== undefined && line.slip !== 'no startedAs';

/** Returns the line to the servers that were rolled back, with the quorums for the first of two rolls. */
const returnLine: Remedy = (week, finding) =>
  forEach(specsOf(week, finding), (spec) => {
    const rolledBack = week.cluster.servers.filter(({ lines }) => !hasStartedAs(lines.get(spec.name)));
    if (rolledBack.length === 0) return false;
    editProgram(week, [spec], firstRollBack);
    restartAtOnce(week, [spec], rolledBack);
    return true;
  });

/** A client, or a node that has never voted in a group, starts even with a wrong identity. */
const correctIdentities: Remedy = (week) => {
  const { machines, groups } = week.cluster;
  const wrong = [...machines.values()].filter((machine) => machine.isUp && !machine.isRetired && hasSlip(machine));
  restartAtOnce(week, groups, wrong);
  return wrong.length > 0;
};

const addJoin: Remedy = (week, { nodes }) =>
  forEach(nodes, (node) => {
    week.cluster.machine(node).forgetsJoin = false;
    week.crash(node);
    return week.start(node);
  });

const setInitialMembers: Remedy = (week, { groups = [] }) => {
  const { cluster, model } = week;
  // The printed line omits added nodes with restricted roles.
  const members = cluster.servers
    .map(({ id }) => id)
    .filter((id) => {
      const entries = model.entriesOf(id).filter(({ spec }) => !groups.includes(spec.name));
      return entries.some(({ member }) => cluster.initial.nodes.includes(id) || member.roles.includes('*'));
    })
    .sort();
  return forEach(cluster.groups, (spec) => {
    if (!groups.includes(spec.name) || spec.members?.join() === members.join()) return false;
    deploy(week, { ...spec, members });
    return true;
  });
};

/** By step, or else by code, the remedies in the order in which the advice lists them. */
const REMEDIES: Readonly<Record<string, readonly Remedy[]>> = {
  START_NODES: [(week, finding, all) => (finding.nodes.length > 0 ? startNodes : startAll)(week, finding, all), repairNetwork, recallNodes],
  RETURN_DATA: [returnAllData],
  SET_INITIAL_MEMBERS: [setInitialMembers],
  NO_CLUSTER_YET: [startAll, returnAllData, repairNetwork],
  AWAY: [startNodes, recallNodes],
  OLD_DATA: [startNodes],
  NO_REPLICA: [startAll, repairNetwork],
  LISTED_LEADERS_DOWN: [startNodes, repairNetwork],
  CHANGE_AWAITS_LISTED_LEADER: [startNodes],
  MEMBERS_CHANGING: [startNewcomers],
  LOG_FULL: [startAll],
  WITNESS_FULL: [startAll, repairNetwork],
  CUT_OFF: [repairNetwork],
  SERVES_NOBODY: [repairNetwork],
  SECOND_START_NEEDED: [returnAllData, restartNodes],
  MISSING_JOIN: [addJoin],
  NO_VOTE: [returnVoterData, replaceNodes, replaceTogether],
  UNKNOWN_QUORUMS: [deployCurrentProgram],
  RESTORE_STARTED_AS: [returnLine, startAll],
  FRAMES_REFUSED: [correctIdentities],
  SWITCH_WAITS: [finishRoll],
  SWITCH_BLOCKED: [startAll, repairNetwork, askForDefaultQuorums],
  DISKS_FULL: [makeRoom('disk')],
  LITTLE_ROOM: [makeRoom('disk')],
  RESTART_OR_RAISE_BUDGET: [makeRoom('memory')],
  FREE_MEMORY: [makeRoom('memory')],
  CLIENTS_REFUSED: [makeRoom('memory')],
};

/** The steps and codes whose advice ends with a restore, if the data is permanently lost. */
const ADVISE_RESTORE = ['START_NODES', 'RETURN_DATA', 'NO_CLUSTER_YET'];

/** Performs the first remedy that changes something, most severe finding first. Returns false if there is none. */
export const performRemedy = (week: OperatorWeek, findings: readonly Finding[]): boolean =>
  [0, 1, 2].some((rank) => findings.some((finding) => REMEDIES[finding.step ?? finding.code]?.[rank]?.(week, finding, findings)));

export const advisesRestore = (findings: readonly Finding[]): boolean =>
  findings.some(({ step, code }) => ADVISE_RESTORE.includes(step ?? code));
