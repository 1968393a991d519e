import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { packedTarballs } from '../packaging/artifacts.js';
import { directory } from '../support/machine.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { isDeep } from '../support/tier.js';

const CREATE_PROJECT = fileURLToPath(new URL('create-project.mjs', import.meta.url));
const run = promisify(execFile);

test.runIf(isDeep)('the scenarios for other systems pass with the tarball on this system', async () => {
  const [{ synod }, cwd] = [await packedTarballs(), await directory()];
  await withRegistryAccess(() => run(process.execPath, [CREATE_PROJECT, synod, cwd]));
  const { stdout } = await run(process.execPath, ['--test-reporter=tap', 'scenarios.mjs'], { cwd, env: { PATH: process.env.PATH } });
  expect(stdout).toMatch(/^# pass 4$/m);
});
