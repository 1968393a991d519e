import type { ClosedNodeStatus } from '../../api/node-status.js';
import type { ClosedGroupStatus } from '../../status/closed-status.js';

/** The subset of a host that is needed to diagnose a lack of progress. */
export interface ObservedHost {
  readonly id: string;
  readonly paused: boolean;
  readonly node: { status(): ClosedNodeStatus } | undefined;
}

/**
 * Explains why a cluster did not recover after the faults ended (EventualProgress): which nodes lead or campaign, lag, or may not vote, and
 * which work is queued where. Returns one summary line, and one line per machine.
 */
export const describeProgress = (machines: Iterable<ObservedHost>): readonly string[] => {
  const views = [...machines].map(({ id, node, paused }) => {
    const status = node?.status();
    const [group] = Object.values<ClosedGroupStatus>(status?.groups ?? {});
    return { id, status, group, state: status === undefined ? 'down' : paused ? 'paused' : status.state };
  });
  const chosen = Math.max(0, ...views.map(({ group }) => group?.chosen ?? 0));
  const leaders = views.filter(({ group }) => group?.phase === 'active');
  const names = leaders.map(({ id, group }) => `${id} (ballot ${group?.ballot})`).join(' and ');
  const leading =
    leaders.length === 0 ? 'there is no leader' : leaders.length === 1 ? `${names} leads` : `${names} both believe that they lead`;
  const hasLeaders = views.some(({ group }) => group?.phase !== undefined) || views.every(({ group }) => group === undefined);
  return [
    `${hasLeaders ? `${leading}; ` : ''}${chosen} slots are known to be chosen`,
    ...views.map(({ id, state, status, group }) => {
      if (status === undefined || group === undefined) return `${id}: ${state}`;
      return `${id}: ${[state, ...describeActivity(group), ...describeLag(group, chosen), ...describeBacklog(status, group)].join(', ')}`;
    }),
  ];
};

const describeActivity = ({ phase, leader, ballot, formed, admitted, noVote }: ClosedGroupStatus): readonly string[] => [
  ...(noVote !== undefined
    ? [`has no vote: ${noVote}`]
    : formed === false
      ? ['may not vote: not all acceptors have recorded its generation']
      : []),
  ...(formed === true && admitted === false ? ['may not vote: no majority has recorded its start'] : []),
  ...(phase === 'active' ? [`leads ballot ${ballot}`] : []),
  ...(phase === 'scouting' || phase === 'probing' ? [`is campaigning (${phase})`] : []),
  ...(phase === 'passive' ? [leader === undefined ? 'knows of no leader' : `follows ${leader} (ballot ${ballot})`] : []),
];

const describeLag = ({ applied }: ClosedGroupStatus, chosen: number): readonly string[] => {
  if (applied === undefined) return [];
  return [applied < chosen ? `has executed ${applied} slots, ${chosen - applied} behind` : `has executed ${applied} slots`];
};

const describeBacklog = ({ queue, unsynced }: ClosedNodeStatus, { open, waiting }: ClosedGroupStatus): readonly string[] =>
  Object.entries({ 'slots open': open, 'requests waiting': waiting, 'messages queued': queue, 'records not durable': unsynced })
    .filter(([, count]) => typeof count === 'number' && count > 0)
    .map(([what, count]) => `${count} ${what}`);

/** A machine whose state can be compared. */
export interface Comparable extends Pick<ObservedHost, 'id'> {
  readonly running: boolean;
  readonly applied: number | undefined;
  stateDigest(): number;
}

/** Returns a message for each group of machines that have diverged: they executed the same number of slots, but hold different states. */
export const describeDifferences = (machines: Iterable<Comparable>): readonly string[] => {
  const states = new Map<number, Map<number, string[]>>();
  for (const machine of machines) {
    if (!machine.running || machine.applied === undefined) continue;
    const nodesByDigest = states.getOrInsertComputed(machine.applied, () => new Map());
    nodesByDigest.getOrInsert(machine.stateDigest(), []).push(machine.id);
  }
  return [...states]
    .filter(([, nodesByDigest]) => nodesByDigest.size > 1)
    .map(([applied, nodesByDigest]) => {
      const holders = [...nodesByDigest.values()].map((ids) => ids.join(', ')).join(' | ');
      return `all of ${holders} have executed ${applied} slots, but their states differ. Check that the state machine depends only on its commands and the log time`;
    });
};
