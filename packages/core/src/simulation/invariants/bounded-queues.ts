import type { Invariant } from '../../consensus/simulation-observer-types.js';

/**
 * Default limit on a node's message queue: the number of messages that a node accepts from outside, doubled to allow for its own actors'
 * messages.
 */
const MAX_QUEUED_MESSAGES = 2 * 262_144;

/** BoundedQueues: whenever a node's status is sampled, its message queue holds at most `maxMessages` messages. */
export const boundedQueues = (maxMessages = MAX_QUEUED_MESSAGES): Invariant => ({
  name: 'BoundedQueues',
  watch: (report) => ({
    sampled: (node, { queue }) => {
      if (queue > maxMessages) report(`${queue} messages are queued at ${node}; the limit is ${maxMessages}`);
    },
  }),
});
