import { spawnSync } from 'node:child_process';
import { delimiter, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { nodeExecutable } from './artifacts.js';
import { ROOT } from './checkout.js';

test('npm run knip finds no unused file or export', () => {
  // On Node 20, knip's parser passes each syntax tree as JSON, which is much slower.
  const env = { ...process.env, NODE_OPTIONS: undefined, PATH: dirname(nodeExecutable('24')) + delimiter + process.env.PATH };
  const { status, stdout, stderr } = spawnSync('npm', ['run', '--silent', 'knip'], { cwd: ROOT, env, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
});
