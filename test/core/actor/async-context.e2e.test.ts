import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const PROGRAM = `
import { AsyncLocalStorage } from 'node:async_hooks';

const user = new AsyncLocalStorage();
const { runDetached } = await user.run('ada', async () => process.getBuiltinModule('node:module').createRequire(import.meta.url)(process.argv[1]));
console.log(user.run('ben', () => runDetached(() => user.getStore())));
`;

test('shared work does not run in the context of the request that has loaded Synod', () => {
  const path = `${import.meta.dirname}/../../../packages/core/dist/actor/async-context.js`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', PROGRAM, path], {
    encoding: 'utf8',
    // The bundles of the tests replace only entry points.
    env: { ...process.env, NODE_OPTIONS: '' },
    timeout: 60_000,
  });
  expect({ stdout, stderr }).toEqual({ stdout: 'undefined\n', stderr: '' });
});
