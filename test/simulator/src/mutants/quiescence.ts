import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them: when a group may go to rest, that all acceptors have answered by then, and what wakes a
 * leader. Whoever hears no leader asks the acceptors, and the next election ends whatever went wrong; how soon that is,
 * test/core/consensus/multi-paxos/leader/quiescence.more.test.ts judges.
 */

export const restMutants: readonly Mutant[] = [
  {
    name: 'nobody-told-of-silent-nodes',
    file: 'packages/core/src/node/failure-detector/failure-detector.ts',
    find: 'for (const listener of this.listeners)',
    replace: 'for (const listener of [])',
    faults: ['lull', 'wiped disk'],
    breaks: 'a group at rest hears that the node of its leader is silent, or has begun anew',
  },
];
