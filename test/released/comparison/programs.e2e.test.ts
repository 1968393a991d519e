import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { ReleasedBuild } from '../released-build.js';
import { LAST_RELEASE } from '../releases.js';
import { ACCEPTED } from './accepted.js';
import { compareOutputs, programsOf, runProgram } from './run-programs.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const PROGRAMS = programsOf(ROOT);

test.each(PROGRAMS)('%s prints the same as on the last release, apart from the accepted differences', async (file) => {
  const release = fileURLToPath(ReleasedBuild.complete(LAST_RELEASE).url('.'));
  const scratch = await directory();
  const outputs = await Promise.all([runProgram(ROOT, file, release, scratch), runProgram(ROOT, file, ROOT, scratch)]);
  const accepted = ACCEPTED.filter((entry) => entry.file === file);
  expect(compareOutputs(file, ...outputs)).toEqual(accepted.map(({ name, now }) => ({ file, name, before: expect.any(String), now })));
});

test('every accepted difference belongs to a program', () => {
  expect(ACCEPTED.filter(({ file }) => !PROGRAMS.includes(file))).toEqual([]);
});
