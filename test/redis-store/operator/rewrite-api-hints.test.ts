import { expect, test } from 'vitest';
import { noVoteReason } from '../../../packages/core/src/consensus/membership/no-vote-reason.js';
import { withCliCommands } from '../../../packages/redis-store/src/operator/rewrite-api-hints.js';
import { commandText } from '../../../packages/redis-store/src/operator/shell-command-hints.js';

test('API hints are rewritten as CLI commands', () => {
  const newest = { version: 1, era: 1, members: [{ node: 'c', data: 'lost', roles: ['acceptor'], at: '' }] };
  const why = (node: string, hasOperators = true): string =>
    withCliCommands(
      noVoteReason({ newest, settled: { era: 1, floor: 1 } }, { self: { node, group: 'kv', role: 'acceptor' }, generation: 'new' }, false)
        .text,
      hasOperators,
    );
  expect(why('c')).toContain(': "synod members replace c" admits it with its current data');
  expect(why('d')).toBe('it is not a member yet: "synod members add d" adds it');
  // Without an admin port, the hint names the command that uses the Redis port.
  expect(why('d', false)).toBe(`it is not a member yet: "${commandText('members')} add d" adds it`);
});
