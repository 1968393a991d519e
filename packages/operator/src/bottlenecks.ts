import type { ClosedGroupStatus } from '@synod/core/internal';

/** Time in ms that the oldest request of a queue must have waited for the queue to count as overloaded. */
const OVERLOADED_QUEUE_MS = 1_000;

/** The bottleneck of a group. `commands` is either of the first two, until the leader drops batches and reports which. */
export type Bottleneck = 'execution' | 'replication' | 'commands' | 'reads';

/** True if the node's replica has fallen behind only because commands execute slowly, and the callers of all nodes may wait for it. */
export const hasGroupBacklog = (status: ClosedGroupStatus): boolean => status.hasGroupBacklog === true;

/** Returns the bottlenecks that a node's status of a group shows. Requests also queue during an outage, which is no overload. */
export const bottlenecksOf = (status: ClosedGroupStatus): readonly Bottleneck[] => {
  const { verdict, overloaded, queueMs, readQueueMs } = status;
  const bottlenecks: Bottleneck[] = [];
  if (verdict?.writes) {
    if (overloaded === 'execution' || overloaded === 'replication') bottlenecks.push(overloaded);
    else if (hasGroupBacklog(status)) bottlenecks.push('execution');
    else if (Number(queueMs) >= OVERLOADED_QUEUE_MS) bottlenecks.push('commands');
  }
  if (verdict?.reads && Number(readQueueMs) >= OVERLOADED_QUEUE_MS) bottlenecks.push('reads');
  return bottlenecks;
};
