import { afterAll, expect, test } from 'vitest';
import type { Mutant } from '../simulator/src/mutants/index.js';
import type { ProfileName } from '../simulator/src/mutation/profiles.js';
import type { Outcome } from '../simulator/src/mutation/trial.js';
import { TrialRunner } from '../simulator/src/mutation/trial-runner.js';
import { seeds } from '../support/tier.js';

const ACCEPTOR = 'packages/core/src/consensus/multi-paxos/acceptor';

/** Simulated commands are far smaller than the size from which acceptors defer a checkpoint, so these histories lower it. */
const ALWAYS_DEFER: Mutant = {
  name: 'always-defer',
  file: `${ACCEPTOR}/log-compactor.ts`,
  find: 'this.voting.log.bytes >= MIN_DEFERRED_VOTE_BYTES',
  replace: 'this.voting.log.bytes > 0',
  breaks: 'nothing',
};

const OMIT_VOTES: Mutant = {
  name: 'omit-votes',
  file: `${ACCEPTOR}/deferred-checkpoint.ts`,
  find: 'of state.log.votes)',
  replace: 'of [])',
  breaks: 'a deferred checkpoint holds the votes of its acceptor',
};

const scenarioOf = (seed: number, profile: ProfileName) => ({ protocol: 'multi-paxos', nodes: 3, seed, profile });
const scenarios = [
  ...seeds(5, 40).flatMap((seed) => [scenarioOf(seed, 'busy-restarts'), scenarioOf(seed, 'all-faults')]),
  ...seeds(0, 20).map((seed) => scenarioOf(seed, 'standard')),
];
const runner = new TrialRunner([ALWAYS_DEFER, OMIT_VOTES]);

afterAll(() => runner.close());

test('deferred acceptor checkpoints keep every invariant under all faults', async () => {
  for (const scenario of scenarios)
    expect(await runner.run({ active: [ALWAYS_DEFER.name], scenario }), JSON.stringify(scenario)).toMatchObject({ verdict: 'passed' });
});

test('the same histories catch a deferred checkpoint that omits its votes', async () => {
  let outcome: Outcome | undefined;
  for (const scenario of scenarios) {
    outcome = await runner.run({ active: [ALWAYS_DEFER.name, OMIT_VOTES.name], scenario });
    if (outcome.verdict !== 'passed') break;
  }
  expect(outcome).toMatchObject({ verdict: 'violated' });
});
