import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

test('replicas in worker threads draw the same ids, keep idempotency keys, and add a field', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-stamps-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const run = async (release: string): Promise<{ added: unknown }> => {
    const program = fileURLToPath(new URL('./stamps-nodes.js', import.meta.url));
    const { stdout } = await promisify(execFile)(process.execPath, [program, directory], {
      env: { ...process.env, STAMPS_RELEASE: release },
    });
    return JSON.parse(stdout.split('\n').findLast((line) => line.startsWith('{')) as string);
  };
  const first = await run('1');
  const { added } = first;
  expect(first).toEqual({ added, all: [[added], [added], [added]] });
  expect(await run('2')).toEqual({ ...first, views: 1 });
});
