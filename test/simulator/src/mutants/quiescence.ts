import type { Mutant } from './mutant.js';

const ELECTION = 'packages/core/src/consensus/multi-paxos/leader/election';

export const restMutants: readonly Mutant[] = [
  {
    name: 'nobody-told-of-silent-nodes',
    file: 'packages/core/src/cluster/failure-detector/failure-detector.ts',
    find: 'for (const listener of this.listeners)',
    replace: 'for (const listener of [])',
    breaks: 'a quiescent group is notified when the node of its leader is silent or has restarted',
  },
  {
    name: 'quiesced-without-a-live-replica',
    file: `${ELECTION}/quiescence.ts`,
    find: 'return this.isUnconfirmed(node) && isNodeAlive(this.context, node);',
    replace: 'return false;',
    breaks: 'a leader quiesces only once every live replica has confirmed its commit index',
  },
  {
    name: 'returned-replica-ignored',
    file: `${ELECTION}/heartbeat-sender.ts`,
    find: 'this.isQuiesced && this.#quiescence.isUnconfirmed(node)',
    replace: 'false',
    breaks: 'a quiesced leader wakes when a replica returns that may lack its commit index',
  },
];
