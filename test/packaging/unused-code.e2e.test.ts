import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { ROOT } from './checkout.js';

test('npm run knip finds no unused file or export', () => {
  const env = { ...process.env, NODE_OPTIONS: undefined };
  const { status, stdout, stderr } = spawnSync('npm', ['run', '--silent', 'knip'], { cwd: ROOT, env, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
});
