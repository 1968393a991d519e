import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('BullMQ does each job that was acknowledged, though all nodes of the store are killed in turn', async () => {
  const program = fileURLToPath(new URL('../../examples/job-queue/dist/main.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program]).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  expect(stdout.match(/node [abc] is killed/g)).toHaveLength(3);
  expect(stdout).toMatch(/ (\d+) jobs were acknowledged, and \1 are done.*\n$/);
});
