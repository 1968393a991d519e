import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant: the conditions for quiescence, waiting for all acceptors before it, and the events that wake a leader. A
 * node without a leader asks the acceptors, and the next election repairs any mistake. The quiescence tests in
 * test/core/consensus/multi-paxos/leader check how soon.
 */

export const restMutants: readonly Mutant[] = [
  {
    name: 'nobody-told-of-silent-nodes',
    file: 'packages/core/src/cluster/failure-detector/failure-detector.ts',
    find: 'for (const listener of this.listeners)',
    replace: 'for (const listener of [])',
    breaks: 'a quiescent group is notified when the node of its leader is silent or has restarted',
  },
];
