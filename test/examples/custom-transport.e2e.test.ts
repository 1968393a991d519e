import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const SUITE = fileURLToPath(new URL('../../examples/custom-transport/src/testing/main.ts', import.meta.url));

test('the conformance suite of the example runs with the test runner of Node', async () => {
  const args = ['--test', '--test-reporter=tap', '--test-name-pattern=accepts a client without a port', SUITE];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toMatch(/^# fail 0$/m);
  // The line of a skipped case ends with "# SKIP".
  expect(stdout).toMatch(/ok \d+ - accepts a client without a port, and delivers replies to it$/m);
});
