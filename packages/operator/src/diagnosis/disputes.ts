import type { DisputeStatus } from '@synod/core';
import { formatList } from '../text/format.js';
import type { GroupView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check, Finding } from './finding.js';

const FIX_THE_COMMAND =
  'If a deploy is in progress, finish it. Otherwise make the command depend only on the state and its argument: look for a variable outside the value, or a setting that differs between the nodes.';

/** The finding for each state of a dispute, most severe first. */
const STATES: Readonly<
  Record<DisputeStatus['state'], Pick<Finding, 'code' | 'weight' | 'short'> & { effect(dispute: DisputeStatus): string }>
> = {
  blocked: {
    ...{ code: 'REPLICAS_DISAGREE', weight: 'nothing commits', short: 'disagrees' },
    effect: ({ missing }) => `No majority agrees without ${formatList(missing)}, so writes are refused.`,
  },
  refusing: {
    ...{ code: 'NONDETERMINISTIC_COMMAND', weight: 'work fails', short: 'refuses a command' },
    effect: () => 'No majority has agreed on it several times, so calls of that command are refused.',
  },
  open: {
    ...{ code: 'WRITES_DISPUTED', weight: 'slow', short: 'disagrees' },
    effect: () => 'A result is sent only once a majority agrees on it.',
  },
  resolved: {
    ...{ code: 'WRITES_DISPUTED', weight: 'note', short: 'disagreed' },
    effect: () => 'They agree again. Each such difference costs a copy of the state.',
  },
};

const ORDER = Object.keys(STATES);

/** Returns the reports of a group's nodes about a dispute, the most severe and then the latest first. */
const disputesOf = ({ reports }: GroupView): readonly DisputeStatus[] =>
  [...reports.values()]
    .flatMap((report) => report['synod:dispute'] ?? [])
    .sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state) || b.slot - a.slot);

/** Returns true if the replicas of a group confirm their writes, and have recently computed different ones. */
export const isDisputed = (group: GroupView): boolean => disputesOf(group).length > 0;

/**
 * Returns the pairs of nodes that are reported to differ from `slot` on, such as "a and c". A report proves only that its node differs from
 * its rivals. It may not have compared the other replicas, and its rivals may differ from each other.
 */
const differingPairs = ({ reports }: GroupView, slot: number): readonly string[] => {
  const pairs = [...reports].flatMap(([reporter, { 'synod:dispute': dispute }]) =>
    dispute?.slot === slot ? dispute.replicas.filter(({ agrees }) => !agrees).map(({ node }) => formatList([reporter, node].sort())) : [],
  );
  return [...new Set(pairs)].sort();
};

/** Returns a sentence that lists the values of a property by node, or nothing if all are equal. */
const differenceIn = (label: string, values: readonly (readonly [node: string, value: string])[]): readonly string[] => {
  const nodesByValue = [...groupByValue(new Map(values))];
  if (nodesByValue.length < 2) return [];
  return [`The ${label} differs: ${nodesByValue.map(([value, nodes]) => `${value} on ${formatList(nodes)}`).join('; ')}.`];
};

/** Reports the groups whose replicas computed different writes, which confirmation has kept from callers. */
export const disputes: Check = ({ groups }) =>
  groups.flatMap((group): Finding | [] => {
    const reports = disputesOf(group);
    const [dispute] = reports;
    if (dispute === undefined) return [];
    const { effect, ...kind } = STATES[dispute.state];
    const { slot, missing, replicas } = dispute;
    const command = dispute.command ?? reports.find((other) => other.slot === slot && other.command !== undefined)?.command;
    const valuesOf = (key: 'nodeVersion' | 'timeZone') => replicas.map((replica) => [replica.node, replica[key]] as const);
    const differences = [
      ...differenceIn('version of Node.js', valuesOf('nodeVersion')),
      ...differenceIn('time zone', valuesOf('timeZone')),
    ];
    const subject = command === undefined ? 'A command' : `The command ${JSON.stringify(command)}`;
    const pairs = differingPairs(group, slot).join(', and between ') || 'replicas';
    const difference = `${subject} wrote data that differs between ${pairs}, in slot ${slot} of group ${group.name}.`;
    const advice = [
      dispute.state === 'blocked' &&
        `Start ${formatList(missing)}. If that is not possible, first run one correct program on the other nodes, and then "synod repair --group ${group.name} --from NODE". If that is refused for every node, restore the cluster.`,
      differences.length > 0 && 'Run all nodes with the same version of Node.js and the same TZ.',
      FIX_THE_COMMAND,
    ];
    return {
      ...kind,
      text: [difference, effect(dispute), ...differences].join(' '),
      advice: advice.filter(Boolean).join(' '),
      nodes: replicas.map(({ node }) => node).sort(),
      groups: [group.name],
    };
  });
