import { expect, test } from 'vitest';
import type { Mutant } from '../simulator/src/mutants/index.js';
import { huntFor } from './hunts.js';

const ACCEPTOR = 'packages/core/src/consensus/multi-paxos/acceptor';
const HISTORIES = 20;

/** Simulated commands are far smaller than the size from which acceptors defer a checkpoint, so these histories lower it. */
const ALWAYS_DEFER: Mutant = {
  name: 'always-defer',
  file: `${ACCEPTOR}/voting-state.ts`,
  find: 'this.log.bytes >= MIN_DEFERRED_VOTE_BYTES',
  replace: 'this.log.bytes > 0',
  breaks: 'nothing',
};

test('deferred acceptor checkpoints keep every invariant under all faults', async () => {
  expect(await huntFor(ALWAYS_DEFER, HISTORIES)).toEqual({ runs: HISTORIES });
});

test('the same histories catch a deferred checkpoint that omits its votes', async () => {
  const also = { file: `${ACCEPTOR}/deferred-checkpoint.ts`, find: 'of state.log.votes)', replace: 'of [])' };
  expect(await huntFor({ ...ALWAYS_DEFER, also }, HISTORIES)).toMatchObject({ by: expect.stringMatching(/^[A-Z]/) });
});
