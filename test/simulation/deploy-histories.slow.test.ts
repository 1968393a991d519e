import { expect, test } from 'vitest';
import { runDeployHistory } from '../simulator/src/deploys/history.js';
import { drawScenario, type Scenario } from '../simulator/src/deploys/scenario.js';
import { seeds } from '../support/tier.js';

const verdictOf = async (seed: number, overrides?: Partial<Scenario>) =>
  (await runDeployHistory(seed, drawScenario(seed, overrides))).verdict;

test.each(seeds(24, 1000))('nodes with different programs keep every state that a caller was shown (seed %i)', async (seed) => {
  expect(await verdictOf(seed)).toEqual({ verdict: 'passed' });
});

test.each(['index', 'fast'] as const)('without confirmation, a rolling deploy discards a shown state (protocol %s)', async (protocol) => {
  const steps = ['a', 'b', 'c'].map((node, i) => ({ do: 'stop' as const, nodes: [node], release: 1, at: 1500 * i, ms: 200 }));
  const deploy = { protocol, nodes: 3, witnesses: 0, readReplicas: 0, difference: 'edit', share: 1000, thinkMs: 300, steps } as const;
  expect(await verdictOf(1, { ...deploy, confirm: false })).toMatchObject({ invariant: 'ShownStateKept' });
  const { verdict, counts } = await runDeployHistory(1, drawScenario(1, deploy));
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(['reply', 'read', 'watch', 'feed', 'outvoted']));
});
