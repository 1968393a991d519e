import type { Mutant } from './mutant.js';

const store = 'packages/durable-actors/src/store/actor-store.ts';

export const durableActorMutants: readonly Mutant[] = [
  {
    name: 'actor-commit-without-compare',
    file: store,
    find: 'if (!actors.isCurrent(actor, base))',
    replace: 'if (false)',
    breaks: 'a turn commits only on the state that it saw',
    protocol: 'durable-actors-wrong-owners',
  },
  {
    name: 'actor-token-is-a-revision',
    file: 'packages/durable-actors/src/store/actor-table.ts',
    find: 'return record.writer === token.writer && record.revision === token.revision;',
    replace: 'return record.revision === token.revision;',
    breaks: 'a pipelined turn does not commit if its predecessor lost to another owner',
    protocol: 'durable-actors-wrong-owners',
  },
  {
    name: 'actor-outcome-not-recorded',
    file: store,
    find: 'calls.set(call, outcome);',
    replace: ';',
    breaks: 'a retried call takes effect once',
    protocol: 'durable-actors',
  },
  {
    name: 'actor-retried-read-not-logged',
    file: 'packages/durable-actors/src/runtime/activation.ts',
    find: ' || work.request.incarnation === undefined)',
    replace: ')',
    breaks: 'a retry without effects commits its outcome, so that an earlier attempt cannot commit after it',
    protocol: 'durable-actors',
  },
];
