/** Follows docs/install.md with each package manager: `npm run pack` in a clone, then the command that it prints in a project. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { downloadedPackage, packedTarballs, type Tarballs } from './artifacts.js';
import { ROOT } from './checkout.js';
import { Project } from './project.js';

interface Manager {
  /** The package that contains the program, and the program's path in it. */
  readonly from: string;
  readonly program: string;
  /** The arguments that add a package, as docs/install.md gives them. */
  readonly add: readonly string[];
  /** The arguments that start a program, if plain Node cannot. */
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

/** One version of each package manager. `installing.e2e.test.ts` covers the npm of this machine. */
const MANAGERS: Readonly<Record<string, Manager>> = {
  'pnpm 12': { from: `@pnpm/exe.${process.platform}-${process.arch}@12`, program: 'pnpm', add: ['add', ...APPROVAL] },
  "yarn 4 with Plug'n'Play": { ...YARN, add: ['add', 'rxjs@7', 'inversify@8', 'reflect-metadata'], runs: ['node'] },
  Bun: {
    from: `@oven/bun-${process.platform}-${process.arch === 'arm64' ? 'aarch64' : process.arch}@1`,
    program: 'bin/bun',
    add: ['add'],
    onlyAllInOne: true,
  },
};

/** The other supported versions and settings. */
const DEEP_MANAGERS: Readonly<Record<string, Manager>> = {
  'npm 10': { from: 'npm@10', program: 'bin/npm-cli.js', add: ['install'] },
  'npm 12': { from: 'npm@12', program: 'bin/npm-cli.js', add: ['install'] },
  'pnpm 10': { from: 'pnpm@10', program: 'bin/pnpm.cjs', add: ['add'] },
  'yarn 4 with node_modules': { ...YARN, add: ['add'], settings: 'nodeLinker: node-modules\n' },
};

/** Imports both kinds of package. */
const MIXED = `
  import * as separate from '@synod/core';
  import { fastPaxos } from '@synod/fast-paxos';
  import * as synod from 'synod';
  import * as plugIn from 'synod/fast-paxos';
  console.log(Object.keys(synod).filter((name) => synod[name] !== separate[name]), fastPaxos === plugIn.fastPaxos);
`;

/** Loads every package that has a native addon with `require`. */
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

/** A package that others in a monorepo import. Its declarations name types from Synod's dependencies. */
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
/** Imports every entry point that the shared package does, so that its compilation checks all their declarations. */
const APPLICATION = `
  import type {} from 'synod';
  import type {} from 'synod/core';
  import type {} from 'synod/storage-file';
  import { calls, counters, node } from '@theirs/shared';
  console.log(await calls.add(2), await calls.total());
  for await (const { command, result } of node.of(counters).changes()) {
    console.log(command, result);
    break;
  }
  await node.stop();
`;

let tarballs: Tarballs;

beforeAll(async () => {
  tarballs = await packedTarballs();
});

const createProject = async (): Promise<Project> => {
  const project = await Project.create();
  onTestFinished(() => project.remove());
  return project;
};

test.each(Object.entries({ ...MANAGERS, ...byTier({}, DEEP_MANAGERS) }))(
  '%s installs the tarballs of npm run pack',
  async (_name, manager) => {
    const project = await createProject();
    const program = join(downloadedPackage(manager.from), manager.program);
    await project.write('yarn.lock', '');
    if (manager.settings !== undefined) await project.write('.yarnrc.yml', manager.settings);
    const isScript = /\.[cm]?js$/.test(program);
    const add = (...args: readonly string[]) =>
      project.execute(isScript ? process.execPath : program, ...(isScript ? [program] : []), ...manager.add, ...args);
    if (manager.needsResolutions)
      await project.write(
        'package.json',
        JSON.stringify({ name: 'theirs', resolutions: { '@synod/core': `file:${tarballs.separate('core')}` } }),
      );
    expect(await add(tarballs.synod)).not.toContain('better-sqlite3');

    const runner = manager.runs === undefined ? [] : [program, ...manager.runs];
    await project.write('quickstart.mjs', await readFile(join(ROOT, 'examples/quickstart/dist/main.js'), 'utf8'));
    await expect(project.run(...runner, 'quickstart.mjs')).resolves.toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
    await project.write('on-disk.mjs', ON_DISK);
    await expect(project.run(...runner, 'on-disk.mjs')).resolves.toBe('2 function\n');
    await project.write('common.cjs', COMMON_JS);
    await expect(project.run(...runner, 'common.cjs')).resolves.toBe('function 40 function\n');

    if (manager.onlyAllInOne) return;
    await add(tarballs.separate('core'), tarballs.separate('fast-paxos'));
    await project.write('mixed.mjs', MIXED);
    await expect(project.run(...runner, 'mixed.mjs')).resolves.toBe('[] true\n');
  },
);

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
  const OLDEST = [
    { typescript: '5.2', skipLibCheck: true, mixed: false },
    { typescript: '5.8', skipLibCheck: false, mixed: false },
  ];

  test.each([{ typescript: '6', skipLibCheck: false, mixed: true }, ...byTier([], OLDEST)])(
    'compiles with TypeScript $typescript, skipLibCheck: $skipLibCheck, both kinds: $mixed',
    async ({ typescript, skipLibCheck, mixed }) => {
      const project = await createProject();
      const devDependencies = { typescript, '@types/node': '20' };
      await project.write('pnpm-workspace.yaml', 'packages:\n  - packages/*\n');
      const dependencies = { synod: `file:${tarballs.synod}`, ...(mixed && { '@synod/core': `file:${tarballs.separate('core')}` }) };
      await project.write('packages/shared/package.json', manifest('shared', { dependencies, devDependencies }));
      await project.write(
        'packages/app/package.json',
        manifest('app', { dependencies: { '@theirs/shared': 'workspace:*', ...dependencies }, devDependencies }),
      );
      await project.write('packages/shared/src/index.ts', SHARED);
      await project.write('packages/app/src/index.ts', mixed ? APPLICATION.replace("'synod'", "'@synod/core'") : APPLICATION);
      const compilerOptions = {
        strict: true,
        declaration: true,
        composite: true,
        target: 'es2022',
        module: 'nodenext',
        types: ['node'],
        skipDefaultLibCheck: true,
        rootDir: 'src',
        outDir: 'dist',
      };
      const config = (skipLibCheck: boolean, references: readonly object[]): string =>
        JSON.stringify({ compilerOptions: { ...compilerOptions, skipLibCheck }, include: ['src'], references });
      await project.write('packages/shared/tsconfig.json', config(true, []));
      await project.write('packages/app/tsconfig.json', config(skipLibCheck, [{ path: '../shared' }]));
      await project.execute(process.execPath, join(downloadedPackage('pnpm@11'), 'bin/pnpm.mjs'), 'install', '--ignore-scripts');

      const compiled = await project
        .run('packages/app/node_modules/typescript/bin/tsc', '-b', 'packages/app')
        .catch(({ stdout }) => stdout);
      expect(compiled).toBe('');
      await expect(project.run('packages/app/dist/index.js')).resolves.toBe("2 2\n[ 'add', 2 ] 2\n");
    },
  );
});
