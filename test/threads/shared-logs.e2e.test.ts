import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('partitions that share logs run in worker threads', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [fileURLToPath(new URL('shared-logs-node.js', import.meta.url))]);
  expect(JSON.parse(stdout)).toEqual([10, 11, 12, 13, 14]);
});
