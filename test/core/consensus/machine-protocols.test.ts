import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';

test.each([
  ['@synod/epaxos', () => epaxos(undefined as never, { command: () => 'key', query: () => 'key' })],
  ['@synod/speculative-paxos', () => speculativePaxos(undefined as never)],
])('%s explains where to pass the state machine if it is missing', (scope, make) => {
  expect(make).toThrow(
    expect.objectContaining({ code: 'BAD_STATE_MACHINE', message: expect.stringMatching(`^${scope}: .* as its first argument`) }),
  );
});
