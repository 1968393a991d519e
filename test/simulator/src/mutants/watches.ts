import type { Mutant } from './mutant.js';

const MULTI_PAXOS = 'packages/core/src/consensus/multi-paxos';
const protocol = 'multi-paxos-watches';

export const watchMutants: readonly Mutant[] = [
  {
    name: 'watch-goes-back',
    file: `${MULTI_PAXOS}/client/watches/watched-read.ts`,
    find: 'if (watch.position > from)',
    replace: 'if (false)',
    breaks: 'a watch skips the results of a replica that is behind it',
    protocol,
  },
  {
    name: 'watch-misses-a-change-between-polls',
    file: `${MULTI_PAXOS}/learner/watches/replica-session.ts`,
    find: 'this.#changed.add(subscription);',
    replace: 'if (this.isPolling) this.#changed.add(subscription);',
    breaks: 'a replica keeps a changed result until the client polls again',
    protocol,
  },
  {
    name: 'watch-begins-with-a-sequential-read',
    file: `${MULTI_PAXOS}/client/watches/watch-calls.ts`,
    find: '{ atLeast: this.calls.position }',
    replace: "{ consistency: 'sequential' }",
    breaks: 'the first result of a watch is linearizable',
    protocol,
  },
];
