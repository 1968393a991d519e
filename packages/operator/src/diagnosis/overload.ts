import { type Bottleneck, bottlenecksOf, hasGroupBacklog } from '../bottlenecks.js';
import type { ClosedOperatorStatus } from '../status/status.js';
import { formatList } from '../text/format.js';
import type { ClusterView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check, Finding } from './finding.js';

interface Explanation extends Pick<Finding, 'code' | 'advice'> {
  readonly cause: string;
  /** The kind of work that a node sheds at this bottleneck. */
  readonly sheds: 'batches' | 'reads' | 'calls';
}

const EXPLANATIONS: Readonly<Record<Bottleneck | 'actors', Explanation>> = {
  execution: {
    code: 'OVERLOADED_EXECUTION',
    cause: 'commands arrive faster than its state machine executes them',
    advice:
      'Send fewer commands, or make them cheaper. More nodes do not help, because commands run one at a time, and every replica applies each.',
    sheds: 'batches',
  },
  replication: {
    code: 'OVERLOADED_REPLICATION',
    cause: 'commands wait too long to be replicated',
    advice:
      'If the load is high, send fewer or smaller commands, or add bandwidth. Otherwise check whether the machines are busy, and whether the SYNC column of "synod status" shows slow disks.',
    sheds: 'batches',
  },
  commands: {
    code: 'OVERLOADED_COMMANDS',
    cause: 'commands wait too long to be replicated and executed',
    advice: 'If the load stays high, send fewer commands, or make them smaller or cheaper. Otherwise check whether the machines are busy.',
    sheds: 'batches',
  },
  reads: {
    code: 'OVERLOADED_READS',
    cause: 'reads arrive faster than its state machine answers them',
    advice: 'Send fewer reads, make them cheaper, or spread them over more replicas.',
    sheds: 'reads',
  },
  actors: {
    code: 'OVERLOADED_ACTORS',
    cause: 'calls arrive faster than durable actors run them',
    advice: 'An actor runs one turn at a time. Send fewer calls, shorten the turns, or spread the calls over more actors.',
    sheds: 'calls',
  },
};

const hasShed = ({ lately }: ClosedOperatorStatus, group: string, kind: Explanation['sheds']): boolean =>
  lately?.shedding?.[kind]?.includes(group) === true;

/** A queue may be short just after work was shed from it, so recent shedding counts too. */
const explanationsOf = (status: ClosedOperatorStatus, group: string): readonly Explanation[] => {
  const report = status.groups[group];
  if (!report?.verdict?.reads) return [];
  const current = bottlenecksOf(report).map((bottleneck) => EXPLANATIONS[bottleneck]);
  const recent = [EXPLANATIONS.commands, EXPLANATIONS.reads, EXPLANATIONS.actors].filter(
    ({ sheds }) => hasShed(status, group, sheds) && !current.some((each) => each.sheds === sheds),
  );
  return [...current, ...recent];
};

/** Reports the groups that receive more work than they can do, with one finding for each bottleneck. */
export const overloadedGroups: Check = ({ nodes, groups }) =>
  groups.flatMap(({ name: group }) => {
    const found = nodes.flatMap(({ status }) => (status ? explanationsOf(status, group).map((each) => [status, each] as const) : []));
    return [...groupByValue(found)].map(([{ code, cause, advice, sheds }, statuses]): Finding => {
      const names = statuses.map(({ node }) => node);
      const isShedding = statuses.some((status) => hasShed(status, group, sheds));
      return {
        code,
        weight: isShedding ? 'work fails' : 'slow',
        text: `Group ${group} is overloaded on ${formatList(names)}: ${cause}. ${isShedding ? 'Some have just been dropped, because they could not finish in time' : 'They wait in a queue'}.`,
        advice: `${advice} The group recovers by itself when the load falls, and needs no restart.`,
        short: 'overloaded',
        nodes: names,
        groups: [group],
      };
    });
  });

/** The notes that delayed messages cause. A node keeps each until it is resolved, so one with another cause returns after the overload. */
const DELAY_NOTES = ['SERVED_THROUGH_ANOTHER', 'LOG_TIME_AHEAD', 'LOG_TIME_BEHIND'];

/** Keeps the findings of an overloaded cluster from attributing its delays to the network, the clocks or single nodes. */
export const withoutOverloadSymptoms = (findings: readonly Finding[], { nodes, groups }: ClusterView): readonly Finding[] => {
  // Calls that wait for an actor delay no messages.
  const delaying = Object.values(EXPLANATIONS).filter((each) => each !== EXPLANATIONS.actors);
  if (!findings.some(({ code }) => delaying.some((each) => each.code === code))) return findings;
  const areConnected = nodes.every(({ missedBy, status }) => missedBy.length === 0 && status?.refusal === undefined);
  const advice = 'All nodes are connected, so the overload probably delays their messages. Reduce the load, and check again.';
  const sharesBacklog = ({ code, nodes: [node = ''], groups: names = [] }: Finding): boolean =>
    code === 'BEHIND' &&
    groups.every(
      ({ name, reports }) =>
        !names.includes(name) || (reports.get(node)?.hasExecutionBacklog && [...reports.values()].some(hasGroupBacklog)),
    );
  return findings
    .filter((finding) => !DELAY_NOTES.includes(finding.code) && !sharesBacklog(finding))
    .map((finding) => (finding.code === 'SERVES_NOBODY' && areConnected ? { ...finding, advice } : finding));
};
