import { formatList, groupsText } from '../text/format.js';
import type { ClusterView, GroupView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import { formatSplit, isSplit, saveFailuresOf, splitOf } from '../view/splits.js';
import { disputes, isDisputed } from './disputes.js';
import type { Check, Finding } from './finding.js';
import { groupByContent } from './group-by-content.js';

/**
 * Reports replica divergence: nodes that executed the same slots as the majority but have a different state, or returned different results.
 */
export const divergedReplicas: Check = (view) => [
  ...unsavedStates(view),
  ...disputes(view),
  ...splitGroups(view),
  ...differingDigests(view),
];

/** Reports the replicas that keep their state, because they cannot save it before it is replaced. */
const unsavedStates: Check = ({ groups }) =>
  groups.flatMap((group) =>
    [...saveFailuresOf(group)].map(
      ([node, reason]): Finding => ({
        code: 'STATE_NOT_SAVED',
        weight: 'may soon',
        text: `Node ${node} must replace its state of group ${group.name}, and keeps it because it cannot save it first: ${reason}.`,
        advice: `Make room in its data directory, and it continues by itself. Only if that is not possible, run "synod repair --group ${group.name} --from NODE --discard-unsaved" with a node that has the correct state. Unless that is ${node}, the repair discards its unsaved state for good.`,
        short: 'cannot save its state',
        nodes: [node],
        groups: [group.name],
      }),
    ),
  );

/** Reports the groups whose replicas have compared their states, and found no majority. */
const splitGroups: Check = ({ groups }) =>
  groups.filter(isSplit).flatMap((group): Finding | [] => {
    const [{ name, reports }, split, unsaved] = [group, splitOf(group), saveFailuresOf(group)];
    const nodes = [...reports].flatMap(([node, { verdict }]) => (verdict.warning ? [node] : []));
    if (split === undefined && nodes.every((node) => unsaved.has(node))) return [];
    return {
      code: 'REPLICAS_DIFFER',
      weight: 'may soon',
      text: `The replicas of group ${name} hold different states, and no majority agrees, so callers get different results from different nodes. ${split === undefined ? "The nodes' logs name a difference." : formatSplit(split)} Usually data is damaged, or a state machine that every replica runs is not deterministic or has changed without a new version.`,
      advice: `Start any node that is down, and run one correct program on all nodes. If the states still differ, decide which is correct, and run "synod repair --group ${name} --from NODE".`,
      short: 'diverged',
      nodes: split?.states.flat().sort() ?? nodes,
      groups: [name],
    };
  });

/** Reports differences in the digests of the nodes' statuses. Some protocols do not compare their replicas, and so do not repair them. */
const differingDigests: Check = ({ nodes, groups }) => {
  const unreported = groups.filter((group) => !isSplit(group) && !isDisputed(group));
  const found = groupByContent(unreported.map((group) => [group.name, partitionByDigest(group, nodes)]));
  return found.map(([[largest = [], ...others], names]): Finding => {
    const minority = others.flat();
    // The replicas that were not compared may all agree with the smaller side.
    const replicas = Math.max(...groups.filter(({ name }) => names.includes(name)).map((group) => replicaCount(group, nodes)));
    const hasMajority = largest.length > minority.length && 2 * largest.length > replicas;
    const backups = nodes
      .filter(({ name }) => minority.includes(name) || (!hasMajority && largest.includes(name)))
      .map(({ name, place }) => `"synod backup ${name}.backup --at ${place?.text}"`);
    return {
      code: 'REPLICAS_DIFFER',
      weight: 'may soon',
      text: `The state of ${formatList(minority)} differs from that of ${formatList(largest)} in ${groupsText(names)}, although all have executed the same part of the log, so callers get different results from different nodes. Possible causes: the nodes run programs with different rules; the state machine uses a clock or randomness; a query modifies the state; or a disk lost acknowledged writes, as after a power failure with an unprotected cache.`,
      advice: `Take a backup now, before any node is stopped or restarted, because acknowledged writes may exist only in one node's memory: run ${backups.join(' and ')}. ${hasMajority ? `Then stop ${formatList(minority)}, start ${minority.length === 1 ? 'it' : 'them'} with an empty directory, and run "synod members replace ${minority.join(' ')}" to copy the majority's state.` : noMajorityAdvice(largest.length + minority.length < nodes.length)} Check the disks of all nodes.`,
      short: 'diverged',
      nodes: hasMajority ? minority : [...minority, ...largest],
      groups: names,
    };
  });
};

/** Counts the members of a group, except those known to have no replica, such as a witness. */
const replicaCount = ({ reports }: GroupView, nodes: ClusterView['nodes']): number => {
  const members = [...reports.values()].find((report) => report.members !== undefined)?.members ?? nodes.map(({ name }) => name);
  return members
    .map((node) => reports.get(node))
    .filter((report) => report === undefined || (report.applied ?? report.digests) !== undefined).length;
};

/**
 * Returns the advice for replicas whose states differ, when no state has a clear majority. Only restoring a backup is safe then: a replaced
 * node may copy the state of any peer, and wiping two of three nodes loses the majority.
 */
const noMajorityAdvice = (areSomeMissing: boolean): string =>
  `${areSomeMissing ? 'Once the other nodes have caught up, this command shows which state the majority has: wait for that, and do not empty any directory before. If there is no majority, decide' : 'Do not empty any directory. Decide'} which state to keep, and restore a new cluster from its backup: see "synod restore".`;

/** Partitions the nodes by state digest, largest set first. Returns undefined if all digests taken at the same position agree. */
const partitionByDigest = ({ reports }: GroupView, nodes: ClusterView['nodes']): readonly (readonly string[])[] | undefined => {
  const samples = [...reports].flatMap(([node, { digests = [] }]) => {
    // State digests (hashes of a replica's state) are comparable only between nodes of one Synod version. Drop the `+build` suffix, since
    // all builds of a version compute the same digests.
    const version = nodes.find(({ name }) => name === node)?.status?.version?.replace(/\+.*/, '');
    return digests.map(({ at, digest }) => ({ node, digest, when: `${version} ${at}` }));
  });
  const positions = new Set(samples.map(({ when }) => when));
  const parts = [...positions].map((when) => {
    const atPosition = samples.filter((each) => each.when === when).map(({ node, digest }) => [node, digest] as const);
    return [...groupByValue(new Map(atPosition)).values()].sort((a, b) => b.length - a.length);
  });
  return parts.filter((each) => each.length > 1).sort((a, b) => b.flat().length - a.flat().length)[0];
};
