import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { dataParentIn } from '../../packages/run/src/settings/data-directory.js';
import type { Environment } from '../../packages/run/src/settings/variables.js';
import { directory } from '../support/machine.js';

const SHOP = ['shop/package.json', 'shop/src/server.mjs'];
const PEERS = { SYNOD_PEERS: 'a=127.0.0.1:7101' };

/** Creates the files. Returns a function that gives the parent of the data of node a, relative to them. */
const machineWith = async (...files: string[]) => {
  const root = realpathSync(await directory());
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  const parentOf = (cwd: string, script: string | undefined, env: Environment = {}, more = {}) =>
    relative(root, dataParentIn(env, 'a', { cwd: join(root, cwd), script: script && join(root, script), ...more }));
  return { root, parentOf };
};

test.each(['shop', 'shop/src', 'other', '.'])('a new node that is started in %s keeps its data in its project', async (cwd) => {
  const { root, parentOf } = await machineWith(...SHOP, 'other/package.json');
  symlinkSync(join(root, 'shop/src/server.mjs'), join(root, 'link.mjs'));
  for (const script of ['shop/src/server.mjs', 'shop/src/server', 'shop', 'link.mjs']) expect(parentOf(cwd, script)).toBe('shop/.synod');
});

test.each<[situation: string, files: string[], cwd: string, script: string | undefined, parent: string]>([
  ['a script without a project', ['tools/server.mjs'], '.', 'tools/server.mjs', 'tools/.synod'],
  ['--eval', SHOP, 'shop/src', undefined, 'shop/.synod'],
  ['build output', [...SHOP, 'shop/dist/package.json', 'shop/dist/server.js'], '.', 'shop/dist/server.js', 'shop/.synod'],
  ['a standalone build', [...SHOP, 'shop/.next/s/package.json', 'shop/.next/s/a.js'], 'shop/.next/s', 'shop/.next/s/a.js', 'shop/.synod'],
  ['a project in a folder named build', ['build/package.json', 'build/a.js'], '.', 'build/a.js', 'build/.synod'],
  ["a framework's command", [...SHOP, 'shop/node_modules/x/package.json'], 'shop/src', 'shop/node_modules/x/bin.js', 'shop/.synod'],
  ['that command, from outside', [...SHOP, 'shop/node_modules/x/package.json'], '.', 'shop/node_modules/x/bin.js', 'shop/.synod'],
  ['a workspace', ['package.json', 'node_modules/x/package.json', ...SHOP], 'shop', 'node_modules/x/bin.js', 'shop/.synod'],
  [
    'npx',
    [...SHOP, '.npm/_npx/1/package.json', '.npm/_npx/1/node_modules/x/a.js'],
    'shop',
    '.npm/_npx/1/node_modules/x/a.js',
    'shop/.synod',
  ],
  [
    'a global command',
    [...SHOP, 'global/5/package.json', 'global/5/node_modules/a.js'],
    'shop',
    'global/5/node_modules/a.js',
    'shop/.synod',
  ],
  [
    'a start in node_modules',
    [...SHOP, 'shop/node_modules/x/package.json'],
    'shop/node_modules/x',
    'shop/node_modules/x/a.js',
    'shop/.synod',
  ],
  ['data in the working directory', [...SHOP, 'home/.synod/a/log'], 'home', 'shop/src/server.mjs', 'home/.synod'],
  ['data beside the script', [...SHOP, 'shop/src/.synod/a/log'], '.', 'shop/src/server.mjs', 'shop/src/.synod'],
  ["another node's data", [...SHOP, 'shop/src/.synod/b/log'], 'shop/src', 'shop/src/server.mjs', 'shop/.synod'],
])('the data directory suits %s', async (_, files, cwd, script, parent) => {
  expect((await machineWith(...files)).parentOf(cwd, script)).toBe(parent);
});

test("Synod's own commands use the project in which they are started", async () => {
  const { parentOf } = await machineWith(...SHOP, 'clone/package.json', 'clone/start.js');
  expect(parentOf('shop/src', 'clone/start.js', {}, { isTool: true })).toBe('shop/.synod');
});

test('two folders with data are both named, unless one is a link to the other', async () => {
  const { root, parentOf } = await machineWith(...SHOP, 'shop/.synod/a/log', 'home/.synod/a/log');
  expect(() => parentOf('home', 'shop/src/server.mjs')).toThrow(`data in ${root}/home/.synod and in ${root}/shop/.synod`);
  symlinkSync(join(root, 'shop/.synod'), join(root, 'shop/src/.synod'));
  expect(parentOf('shop/src', 'shop/src/server.mjs')).toBe('shop/.synod');
});

test('a cache gets no new data', async () => {
  const { parentOf } = await machineWith('.cache/x/package.json', '.cache/x/a.js');
  expect(() => parentOf('.cache/x', '.cache/x/a.js')).toThrow(/^SYNOD_DATA: not set, and .* is in node_modules or a cache/);
});

test('with SYNOD_PEERS, only a node that has data may omit SYNOD_DATA', async () => {
  const [fresh, old] = [await machineWith(...SHOP), await machineWith(...SHOP, 'shop/.synod/a/log')];
  expect(() => fresh.parentOf('shop', 'shop/src/server.mjs', PEERS)).toThrow('SYNOD_DATA: not set, but required with SYNOD_PEERS');
  expect(old.parentOf('.', 'shop/src/server.mjs', PEERS)).toBe('shop/.synod');
});

test('a relative SYNOD_DATA is refused if it misses the data that it finds from the project', async () => {
  const { root, parentOf } = await machineWith(...SHOP, 'shop/data/a/log');
  expect(parentOf('shop', 'shop/src/server.mjs', { SYNOD_DATA: 'data' })).toBe('shop/data');
  expect(parentOf('shop/src', 'shop/src/server.mjs', { SYNOD_DATA: 'new' })).toBe('shop/src/new');
  expect(() => parentOf('shop/src', 'shop/src/server.mjs', { SYNOD_DATA: 'data' })).toThrow(`it has data in ${root}/shop/data`);
});
