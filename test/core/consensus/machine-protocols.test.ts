import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';

test.each([
  ['@synod/epaxos', () => epaxos(undefined as never, { command: () => 'key', query: () => 'key' })],
  ['@synod/speculative-paxos', () => speculativePaxos(undefined as never)],
])('%s says where the state machine belongs, if it was given to the group', (scope, make) => {
  expect(make).toThrow(
    expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringMatching(`^${scope}: .* as its first argument`) }),
  );
});
