import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Program } from '../support/program.js';

const SCRIPT = fileURLToPath(new URL('../../scripts/example.js', import.meta.url));

const runExample = (name: string) => new Program([process.execPath, SCRIPT, name], {}).ending();

test('npm run example runs the named example to its end', async () => {
  expect(await runExample('agents')).toEqual([0, expect.stringMatching(/a decision.*a duel.*has learned "tea"/s)]);
});

test('npm run example exits with 2 for an unknown name, and lists the examples', async () => {
  expect(await runExample('none')).toEqual([2, expect.stringMatching(/^found "none"; there are agents, .*quickstart/)]);
});
