import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('BullMQ completes every acknowledged job, although all nodes of the store are killed in turn', async () => {
  const stdout = await outputOf('job-queue');
  expect(stdout.match(/node [abc] is killed/g)).toHaveLength(3);
  expect(stdout).toMatch(/ (\d+) jobs were acknowledged, and \1 are done.*\n$/);
});
