import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Project } from '../packaging/project.js';

// What the first lines of the README say, with every package manager: `npm run pack` in a clone, and the command that it prints in a project.

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

/** The oldest and the newest of each: where npm finds the program, what it is called there, and what adds a package. */
const MANAGERS = {
  'npm 10': { from: 'npm@10', program: 'bin/npm-cli.js', add: 'install' },
  'npm 12': { from: 'npm@12', program: 'bin/npm-cli.js', add: 'install' },
  'pnpm 10': { from: 'pnpm@10', program: 'bin/pnpm.cjs', add: 'add' },
  'pnpm 12': { from: `@pnpm/exe.${process.platform}-${process.arch}@12`, program: 'pnpm', add: 'add' },
  "yarn 4 with Plug'n'Play": { from: '@yarnpkg/cli-dist@4', program: 'bin/yarn.js', add: 'add', runs: ['node'] },
  'yarn 4 with node_modules': { from: '@yarnpkg/cli-dist@4', program: 'bin/yarn.js', add: 'add', settings: 'nodeLinker: node-modules\n' },
  Bun: { from: `@oven/bun-${process.platform}-${process.arch === 'arm64' ? 'aarch64' : process.arch}@1`, program: 'bin/bun', add: 'add' },
} as const;

/** Loads everything that has a native part, by `require`. */
const COMMON_JS = `
  const { startNode } = require('synod');
  const { newCurveKeys } = require('synod/transport-zmq');
  const { levelStorage } = require('synod/storage-level');
  console.log(typeof startNode, newCurveKeys().publicKey.length, typeof levelStorage);
`;

/** Writes files, and imports SQLite, whose driver is not installed. */
const ON_DISK = `
  import { colocated, MemoryNetwork, memoryTransport, replicated, startNode } from 'synod';
  import { sqlite } from 'synod/sqlite';
  import { fileStorage } from 'synod/storage-file';
  const counters = replicated({ initial: { total: 0 }, commands: { add: (value, by) => (value.total += by) } });
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory: './data' }),
    counters,
  );
  console.log(await node.of(counters).add(2), typeof sqlite);
  await node.stop();
`;

/** What other packages of a monorepo import: its declarations name types that only this package asks for. */
const SHARED = `
  import { colocated, decorate, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from 'synod';
  import { fileStorage } from 'synod/storage-file';
  export const counters = replicated({
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
  export const parts = [memoryTransport(new MemoryNetwork()), memoryStorage()] as const;
  export const onDisk = (directory: string) => fileStorage({ directory });
  export const plain = decorate('acceptor', (actor) => actor);
  export const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, counters);
  export const calls = node.of(counters);
`;
const APPLICATION = `
  import { logOf } from 'synod';
  import { calls, counters, node } from '@theirs/shared';
  console.log(await calls.add(2), await calls.total());
  for await (const { command, result } of node.of(logOf(counters)).changes()) {
    console.log(command, result);
    break;
  }
  await node.stop();
`;

let folder: string;
let tarball: string;
let tools: Project;
const projects: Project[] = [];

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'synod-managers-')));
  const { stdout } = await run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: ROOT });
  for (const file of stdout.split('\0').filter((name) => name !== '')) await cp(join(ROOT, file), join(folder, 'synod', file));
  tools = await Project.create();
  projects.push(tools);
  // Some need a newer Node than Synod does.
  await tools.install(`node@npm:node-${process.platform}-${process.arch}@24`);
  const packed = await run('npm', ['run', 'pack'], { cwd: join(folder, 'synod') });
  [, tarball] = /npm install (.+\.tgz)/.exec(packed.stdout) as unknown as [string, string];
});
afterAll(async () => {
  await Promise.all([...projects.map((one) => one.remove()), rm(folder, { recursive: true, force: true })]);
});

const newer = (): string => join(tools.folder, 'node_modules/node/bin/node');

test.each(Object.entries(MANAGERS))('%s installs what npm run pack makes, without a setting or a warning', async (_name, manager) => {
  const provider = await Project.create();
  const theirs = await Project.create({ node: newer() });
  projects.push(provider, theirs);
  await provider.install('--ignore-scripts', `manager@npm:${manager.from}`);
  const program = join(provider.folder, 'node_modules/manager', manager.program);
  await theirs.write('yarn.lock', '');
  if ('settings' in manager) await theirs.write('.yarnrc.yml', manager.settings);
  const isScript = /\.[cm]?js$/.test(program);
  const said = await theirs.execute(isScript ? newer() : program, ...(isScript ? [program] : []), manager.add, tarball);
  expect(said).not.toMatch(/install.?scripts|build scripts|better-sqlite3/i);

  const runner = 'runs' in manager ? [program, ...manager.runs] : [];
  await theirs.write(
    'quickstart.mjs',
    (await readFile(join(ROOT, 'examples/quickstart/dist/main.js'), 'utf8')).replace('@synod/core', 'synod'),
  );
  await expect(theirs.run(...runner, 'quickstart.mjs')).resolves.toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
  await theirs.write('on-disk.mjs', ON_DISK);
  await expect(theirs.run(...runner, 'on-disk.mjs')).resolves.toBe('2 function\n');
  await theirs.write('common.cjs', COMMON_JS);
  await expect(theirs.run(...runner, 'common.cjs')).resolves.toBe('function 40 function\n');
});

describe('a monorepo whose packages have declarations', () => {
  const manifest = (name: string, more: object) =>
    JSON.stringify({
      name: `@theirs/${name}`,
      version: '1.0.0',
      type: 'module',
      exports: { types: './dist/index.d.ts', default: './dist/index.js' },
      ...more,
    });

  // The oldest compilers that docs/install.md names, with and without `skipLibCheck`.
  test.each([
    { typescript: '5.2', skipLibCheck: true },
    { typescript: '5.8', skipLibCheck: false },
    { typescript: '6', skipLibCheck: false },
  ])('compiles with TypeScript $typescript and skipLibCheck: $skipLibCheck', async ({ typescript, skipLibCheck }) => {
    const provider = await Project.create();
    const theirs = await Project.create({ node: newer() });
    projects.push(provider, theirs);
    await provider.install('--ignore-scripts', 'manager@npm:pnpm@11');
    const devDependencies = { typescript, '@types/node': '20' };
    await theirs.write('pnpm-workspace.yaml', 'packages:\n  - packages/*\n');
    await theirs.write('packages/shared/package.json', manifest('shared', { dependencies: { synod: `file:${tarball}` }, devDependencies }));
    await theirs.write(
      'packages/app/package.json',
      manifest('app', { dependencies: { '@theirs/shared': 'workspace:*', synod: `file:${tarball}` }, devDependencies }),
    );
    await theirs.write('packages/shared/src/index.ts', SHARED);
    await theirs.write('packages/app/src/index.ts', APPLICATION);
    const compilerOptions = {
      strict: true,
      declaration: true,
      composite: true,
      target: 'es2022',
      module: 'nodenext',
      types: ['node'],
      skipLibCheck,
    };
    const config = { compilerOptions: { ...compilerOptions, rootDir: 'src', outDir: 'dist' }, include: ['src'] };
    await theirs.write('packages/shared/tsconfig.json', JSON.stringify(config));
    await theirs.write('packages/app/tsconfig.json', JSON.stringify({ ...config, references: [{ path: '../shared' }] }));
    await theirs.execute(newer(), join(provider.folder, 'node_modules/manager/bin/pnpm.mjs'), 'install');

    const compiled = await theirs.run('packages/app/node_modules/typescript/bin/tsc', '-b', 'packages/app').catch(({ stdout }) => stdout);
    expect(compiled).toBe('');
    await expect(theirs.run('packages/app/dist/index.js')).resolves.toBe("2 2\n[ 'add', 2 ] 2\n");
  });
});
