import type { Invariant } from '../../consensus/observer.js';

/** Default max number of queued messages: the most that a node accepts from outside, plus as many from its own actors. */
const MAX_QUEUED_MESSAGES = 2 * 262_144;

/** BoundedQueues: in every sample, at most `most` messages are queued for a node's turn. */
export const boundedQueues = (most = MAX_QUEUED_MESSAGES): Invariant => ({
  name: 'BoundedQueues',
  watch: (report) => ({
    sampled: (node, { queue }) => {
      if (queue > most) report(`${queue} messages are queued at ${node}; the limit is ${most}`);
    },
  }),
});
