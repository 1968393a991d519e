import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { ROOT } from '../packaging/checkout.js';
import { DIRECTED_TESTS } from '../simulator/src/mutants/directed-tests.js';
import { MUTANTS, mutantOf } from '../simulator/src/mutants/index.js';
import { REFRESH_COMMAND, readRecords } from '../simulator/src/mutation/records.js';
import { searchFor } from '../simulator/src/mutation/search.js';
import { TrialRunner } from '../simulator/src/mutation/trial-runner.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { FIRST_SEED } from '../support/tier.js';

/** The number of further scenarios to try if a change to the product has invalidated a record. */
const MAX_RUNS = 300;

const records = readRecords();
const runner = new TrialRunner(MUTANTS);

afterAll(() => runner.close());

describe('an invariant catches the planted bug, in a history that passes without it:', () => {
  for (const mutant of MUTANTS) {
    const known = records.get(mutant.name)?.scenario;
    if (known !== undefined)
      test(mutant.name, async () => {
        const found = await searchFor(runner, mutant, { known, runs: MAX_RUNS, firstSeed: FIRST_SEED });
        expect(found, `no history catches the mutant; search longer with "${REFRESH_COMMAND} --runs 2000"`).toBeDefined();
        if (JSON.stringify(found?.scenario) !== JSON.stringify(known))
          process.stderr.write(`The record of ${mutant.name} is stale, which slows this test. Run "${REFRESH_COMMAND}".\n`);
      });
  }
});

test('each planted bug without a history fails its directed test', async () => {
  const processes = await ProcessCluster.open();
  const report = join(processes.directory, 'report.json');
  const options = ['--config', 'test/simulation/directed-mutants.config.ts', '--reporter', 'json', '--outputFile', report];
  // The preloaded bundles would bypass the mutants.
  const vitest = processes.spawn(
    [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...options],
    { NODE_OPTIONS: undefined },
    ROOT,
  );
  expect(await vitest.code, vitest.output).toBe(1);
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as JsonTestResults;
  const survivors = DIRECTED_TESTS.filter(({ file, title }) => {
    const results = testResults.find(({ name }) => name.endsWith(file))?.assertionResults ?? [];
    return !results.some((result) => result.title.includes(title) && result.status === 'failed');
  });
  expect(survivors).toEqual([]);
});

test.each([
  ['window-without-end', 'multi-paxos', 104],
  ['log-without-end', 'multi-paxos-apart', 207],
])('BoundedLog catches %s without the other invariants', async (name, protocol, seed) => {
  const known = { protocol, nodes: 3, seed, profile: 'standard' } as const;
  const found = await searchFor(runner, mutantOf(name), { known, runs: MAX_RUNS, firstSeed: seed + 1, only: 'BoundedLog' });
  expect(found).toMatchObject({ invariant: 'BoundedLog' });
  if (found?.scenario.seed !== seed) process.stderr.write(`BoundedLog now catches ${name} in ${JSON.stringify(found?.scenario)}.\n`);
});

test('the search replaces a record that no longer catches its mutant', async () => {
  // This walk has no crash.
  const known = { protocol: 'multi-paxos', nodes: 3, seed: 1, steps: [] };
  const found = await searchFor(runner, mutantOf('vote-not-persisted'), { known, runs: MAX_RUNS });
  expect(found?.scenario).toBeDefined();
  expect(found?.scenario).not.toEqual(known);
});
