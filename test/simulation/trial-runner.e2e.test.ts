import { afterAll, expect, test } from 'vitest';
import type { Mutant } from '../simulator/src/mutants/index.js';
import { searchFor } from '../simulator/src/mutation/search.js';
import { TrialRunner } from '../simulator/src/mutation/trial-runner.js';

/** Returns a bug in the simulator itself, which runs `code` when the clients stop. */
const broken = (name: string, code: string): Mutant => ({
  name,
  file: 'packages/core/src/simulation/clients.ts',
  find: 'this.#running = false;',
  replace: `this.#running = false; ${code}`,
  breaks: 'the simulator',
});

const HARMLESS = broken('harmless', 'void 0;');
const BUGS = [
  HARMLESS,
  broken('endless', 'const again = () => this.world.scheduler.schedule(again, 0); again();'),
  broken('throws', "throw new Error('a bug');"),
  broken('rejects', "Promise.reject(new Error('a bug'));"),
  broken('exits', 'process.exit(3);'),
  broken('hangs', 'for (;;);'),
];

const scenario = { protocol: 'synod', nodes: 1, seed: 1, profile: 'startup-network' } as const;
const runner = new TrialRunner(BUGS);

afterAll(() => runner.close());

test('a mutant that changes no behaviour is not caught', async () => {
  expect(await searchFor(runner, HARMLESS, { known: scenario, runs: 0 })).toBeUndefined();
});

test('a mutant is active only in the trials that name it', async () => {
  const before = await runner.run({ active: [], scenario });
  expect(before.verdict).toBe('passed');
  expect(await runner.run({ active: ['endless'], scenario })).toMatchObject({ verdict: 'undecided' });
  expect(await runner.run({ active: [], scenario })).toEqual(before);
});

test.each([
  ['throws', 'threw', 'a bug'],
  ['rejects', 'threw', 'a bug'],
  ['exits', 'died', 'exited with 3'],
])('a simulator that %s has the verdict %s, which is not a violation', async (name, verdict, message) => {
  expect(await runner.run({ active: [name], scenario })).toEqual({ verdict, message: expect.stringContaining(message) });
});

test('a trial that does not end in real time has the verdict hung', async () => {
  expect(await new TrialRunner(BUGS, { timeoutMs: 100 }).run({ active: ['hangs'], scenario })).toMatchObject({ verdict: 'hung' });
});
