import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Project } from './project.js';

// What docs/install.md says, with every package manager: `npm run pack` in a clone, and the command that it prints in a project.

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

interface Manager {
  /** Where npm finds the program, and its path there. */
  readonly from: string;
  readonly program: string;
  /** The arguments that add a package, as docs/install.md gives them. */
  readonly add: readonly string[];
  /** The arguments that start a program, if Node alone cannot. */
  readonly runs?: readonly string[];
  /** The text of `.yarnrc.yml`. */
  readonly settings?: string;
  /** It finds the tarballs that a separate package needs only through `resolutions`. */
  readonly needsResolutions?: true;
  /** It cannot install a tarball that needs another tarball. */
  readonly onlyAllInOne?: true;
}

const APPROVAL = ['classic-level', 'msgpackr-extract', 'zeromq'].map((name) => `--allow-build=${name}`);
const YARN = { from: '@yarnpkg/cli-dist@4', program: 'bin/yarn.js', needsResolutions: true } as const;

/** The oldest and the newest of each. */
const MANAGERS: Readonly<Record<string, Manager>> = {
  'npm 10': { from: 'npm@10', program: 'bin/npm-cli.js', add: ['install'] },
  'npm 12': { from: 'npm@12', program: 'bin/npm-cli.js', add: ['install'] },
  'pnpm 10': { from: 'pnpm@10', program: 'bin/pnpm.cjs', add: ['add'] },
  'pnpm 12': { from: `@pnpm/exe.${process.platform}-${process.arch}@12`, program: 'pnpm', add: ['add', ...APPROVAL] },
  "yarn 4 with Plug'n'Play": { ...YARN, add: ['add', 'rxjs@7', 'inversify@8', 'reflect-metadata'], runs: ['node'] },
  'yarn 4 with node_modules': { ...YARN, add: ['add'], settings: 'nodeLinker: node-modules\n' },
  Bun: {
    from: `@oven/bun-${process.platform}-${process.arch === 'arm64' ? 'aarch64' : process.arch}@1`,
    program: 'bin/bun',
    add: ['add'],
    onlyAllInOne: true,
  },
};

/** Imports both kinds of package. */
const MIXED = `
  import * as separate from '@synod/core';
  import { fastPaxos } from '@synod/fast-paxos';
  import * as synod from 'synod';
  import * as plugIn from 'synod/fast-paxos';
  console.log(Object.keys(synod).filter((name) => synod[name] !== separate[name]), fastPaxos === plugIn.fastPaxos);
`;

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

/** The tarball of `@synod/NAME`. */
const separate = (name: string): string => tarball.replace(/synod(?=-[^/]*$)/, `synod-${name}`);
const newer = (): string => join(tools.folder, 'node_modules/node/bin/node');

test.each(Object.entries(MANAGERS))('%s installs what npm run pack makes', async (_name, manager) => {
  const provider = await Project.create();
  const theirs = await Project.create({ node: newer() });
  projects.push(provider, theirs);
  await provider.install('--ignore-scripts', `manager@npm:${manager.from}`);
  const program = join(provider.folder, 'node_modules/manager', manager.program);
  await theirs.write('yarn.lock', '');
  if (manager.settings !== undefined) await theirs.write('.yarnrc.yml', manager.settings);
  const isScript = /\.[cm]?js$/.test(program);
  const add = (...what: readonly string[]) =>
    theirs.execute(isScript ? newer() : program, ...(isScript ? [program] : []), ...manager.add, ...what);
  if (manager.needsResolutions)
    await theirs.write('package.json', JSON.stringify({ name: 'theirs', resolutions: { '@synod/core': `file:${separate('core')}` } }));
  expect(await add(tarball)).not.toContain('better-sqlite3');

  const runner = manager.runs === undefined ? [] : [program, ...manager.runs];
  await theirs.write(
    'quickstart.mjs',
    (await readFile(join(ROOT, 'examples/quickstart/dist/main.js'), 'utf8')).replace('@synod/core', 'synod'),
  );
  await expect(theirs.run(...runner, 'quickstart.mjs')).resolves.toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
  await theirs.write('on-disk.mjs', ON_DISK);
  await expect(theirs.run(...runner, 'on-disk.mjs')).resolves.toBe('2 function\n');
  await theirs.write('common.cjs', COMMON_JS);
  await expect(theirs.run(...runner, 'common.cjs')).resolves.toBe('function 40 function\n');

  if (manager.onlyAllInOne) return;
  await add(separate('core'), separate('fast-paxos'));
  await theirs.write('mixed.mjs', MIXED);
  await expect(theirs.run(...runner, 'mixed.mjs')).resolves.toBe('[] true\n');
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
    { typescript: '5.2', skipLibCheck: true, mixed: false },
    { typescript: '5.8', skipLibCheck: false, mixed: false },
    { typescript: '6', skipLibCheck: false, mixed: true },
  ])(
    'compiles with TypeScript $typescript, skipLibCheck: $skipLibCheck, both kinds: $mixed',
    async ({ typescript, skipLibCheck, mixed }) => {
      const provider = await Project.create();
      const theirs = await Project.create({ node: newer() });
      projects.push(provider, theirs);
      await provider.install('--ignore-scripts', 'manager@npm:pnpm@11');
      const devDependencies = { typescript, '@types/node': '20' };
      await theirs.write('pnpm-workspace.yaml', 'packages:\n  - packages/*\n');
      const dependencies = { synod: `file:${tarball}`, ...(mixed && { '@synod/core': `file:${separate('core')}` }) };
      await theirs.write('packages/shared/package.json', manifest('shared', { dependencies, devDependencies }));
      await theirs.write(
        'packages/app/package.json',
        manifest('app', { dependencies: { '@theirs/shared': 'workspace:*', ...dependencies }, devDependencies }),
      );
      await theirs.write('packages/shared/src/index.ts', SHARED);
      await theirs.write('packages/app/src/index.ts', mixed ? APPLICATION.replace("'synod'", "'@synod/core'") : APPLICATION);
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
      await theirs.execute(newer(), join(provider.folder, 'node_modules/manager/bin/pnpm.mjs'), 'install', '--ignore-scripts');

      const compiled = await theirs.run('packages/app/node_modules/typescript/bin/tsc', '-b', 'packages/app').catch(({ stdout }) => stdout);
      expect(compiled).toBe('');
      await expect(theirs.run('packages/app/dist/index.js')).resolves.toBe("2 2\n[ 'add', 2 ] 2\n");
    },
  );
});
