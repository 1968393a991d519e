import { execFile } from 'node:child_process';
import { cp, lstat, mkdtemp, readdir, readFile, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Project } from './project.js';
import { readmeProgram, totalsOver } from './readme-program.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

const quickstart = (): Promise<string> => readFile(join(ROOT, 'examples/quickstart/dist/main.js'), 'utf8');
const ITS_WORDS = 'a adds 2: 2\nb adds 3: 5\nc reads : 5\n';

/** Three nodes over ZeroMQ, two on files and one on LevelDB, which add one to what the last run left. */
const ON_DISKS = `
  import { colocated, group, multiPaxos, startNode, state } from '@synod/core';
  import { fileStorage } from '@synod/storage-file';
  import { levelStorage } from '@synod/storage-level';
  import { zmqTransport } from '@synod/transport-zmq';

  const counter = state({ initial: { total: 0 }, apply: (value, add) => (value.total += add), read: (value) => value.total });
  const counters = group('counters', multiPaxos(), counter);
  const peers = { a: 'ipc://a.sock', b: 'ipc://b.sock', c: 'ipc://c.sock' };
  const cluster = colocated(Object.keys(peers));
  const start = (self, storage) => startNode({ self, cluster }, zmqTransport({ bind: peers[self], peers }), storage({ directory: 'data/' + self }), counters);
  const nodes = await Promise.all([start('a', fileStorage), start('b', fileStorage), start('c', levelStorage)]);
  console.log(await nodes[0].of(counters).submit(1, { deadline: 60_000 }));
  await Promise.all(nodes.map((node) => node.stop()));
`;

/** A node that says what its page for operators begins with. */
const WITH_A_PAGE = `
  import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
  import { operator } from '@synod/operator';

  const counter = state({ initial: { total: 0 }, apply: () => 0, read: ({ total }) => total });
  const shown = new Promise((resolve) => {
    const listening = async (url) => resolve((await (await fetch(url)).text()).slice(0, 15));
    const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), group('counters', multiPaxos(), counter)];
    startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, operator({ listen: '127.0.0.1:0', listening })).then((node) => shown.then(() => node.stop()));
  });
  console.log(await shown);
`;

/** Counts in a group that runs in a thread. The node and the thread's module import Synod by different names. */
const GROUPS = `
  import { group, multiPaxos, state } from 'synod';
  export const counters = group('counters', multiPaxos(), state({ initial: { total: 0 }, apply: (value, add) => (value.total += add), read: () => 0 }));
`;
const IN_A_THREAD = `
  import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
  import { threads } from '@synod/threads';
  import { counters } from './groups.mjs';
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), counters, threads(1, new URL('../long/groups.mjs', import.meta.url))];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  console.log(await node.of(counters).submit(7, { deadline: 60_000 }));
  await node.stop();
`;

/** Three processes count over ZeroMQ, are killed, and count on over NATS from the same data. */
const expectReadmeProgramToRun = async (theirs: Project, rename = (program: string) => program): Promise<void> => {
  await theirs.write('counter.mjs', rename(await readmeProgram()));
  await expect(totalsOver('zmq', theirs, 'counter.mjs')).resolves.toEqual([1, 2, 3]);
  await expect(totalsOver('nats', theirs, 'counter.mjs')).resolves.toEqual([4, 5, 6]);
  await rm(join(theirs.folder, 'data'), { recursive: true });
};

const bytesIn = async (directory: string): Promise<number> => {
  const files = await Promise.all((await readdir(directory, { recursive: true })).map((path) => lstat(join(directory, path))));
  return files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0);
};

let folder: string;
const projects: Project[] = [];
const project = async (node?: string): Promise<Project> => {
  const made = await Project.create(node === undefined ? {} : { node });
  projects.push(made);
  return made;
};

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'synod-installing-')));
});
afterAll(async () => {
  await Promise.all([...projects.map((one) => one.remove()), rm(folder, { recursive: true, force: true })]);
});

describe('the packages, from tarballs and with whatever versions npm has today,', () => {
  const OLDEST = '20.19.0';
  let tarballs: readonly string[];
  const tarballOf = (name: string): string => tarballs.find((path) => new RegExp(`/${name}-\\d[^/]*$`).test(path)) as string;

  beforeAll(async () => {
    await run('node', ['scripts/pack.js', '--to', join(folder, 'packed')], { cwd: ROOT });
    tarballs = (await readdir(join(folder, 'packed'))).map((name) => join(folder, 'packed', name));
  });

  test.each([OLDEST, '24'])('run on Node %s, and recover their data from disk', async (version) => {
    const provider = await project();
    await provider.install(`node@npm:node-${process.platform}-${process.arch}@${version}`);
    const theirs = await project(join(provider.folder, 'node_modules/node/bin/node'));
    await expect(theirs.run('--print', 'process.version')).resolves.toMatch(new RegExp(`^v${version}`));

    await theirs.install(...tarballs.filter((name) => name.includes('synod-')));
    await theirs.write('quickstart.mjs', await quickstart());
    await expect(theirs.run('quickstart.mjs')).resolves.toBe(ITS_WORDS);
    await theirs.write('on-disks.mjs', ON_DISKS);
    await expect(theirs.run('on-disks.mjs')).resolves.toBe('1\n');
    await expect(theirs.run('on-disks.mjs')).resolves.toBe('2\n');
    await theirs.write('with-a-page.mjs', WITH_A_PAGE);
    await expect(theirs.run('with-a-page.mjs')).resolves.toBe('<!doctype html>\n');
  });

  test("run the README's program from the separate packages, and mix with synod when that is added", async () => {
    const theirs = await project();
    const names = ['core', 'fast-paxos', 'storage-file', 'transport-nats', 'transport-zmq', 'threads'];
    await theirs.install(...names.map((name) => tarballOf(`synod-${name}`)));
    await expectReadmeProgramToRun(theirs, (program) =>
      program.replace(/from (['"])synod(?:\/([\w-]+))?\1/g, (_, _quote, name = 'core') => `from '@synod/${name}'`),
    );

    await theirs.install(tarballOf('synod'));
    await theirs.write('groups.mjs', GROUPS);
    await theirs.write('in-a-thread.mjs', IN_A_THREAD);
    await expect(theirs.run('in-a-thread.mjs')).resolves.toBe('7\n');
  });

  test("run the README's program from the tarball of synod, with no other tarball beside it", async () => {
    const theirs = await project();
    await cp(tarballOf('synod'), join(theirs.folder, 'vendor/synod.tgz'));
    await theirs.install('./vendor/synod.tgz');
    await expectReadmeProgramToRun(theirs);
    const listed = await theirs.execute('npm', 'ls', '--all');
    for (const library of ['zeromq', 'classic-level', 'msgpackr']) expect(listed).toContain(` ${library}@`);
  });

  test('install nothing unrelated, in under 20 MB, for core with one transport', async () => {
    const theirs = await project();
    await theirs.install(tarballOf('synod-core'), tarballOf('synod-transport-nats'));
    const modules = join(theirs.folder, 'node_modules');
    expect((await readdir(modules)).filter((name) => /^synod$|redis|wasmoon|prom|zod|level|zeromq|telemetry|preact/.test(name))).toEqual(
      [],
    );
    expect(await bytesIn(modules)).toBeLessThan(20e6);
  });

  test('bring those that they need when one is installed alone, and run without install scripts', async () => {
    const theirs = await project();
    await theirs.install('--ignore-scripts', tarballOf('synod-transport-zmq'));
    await theirs.write(
      'theirs.mjs',
      "import { startNode } from '@synod/core';\nimport '@synod/transport-zmq';\nconsole.log(typeof startNode);",
    );
    await expect(theirs.run('theirs.mjs')).resolves.toBe('function\n');
  });
});

describe('npm install git+URL', () => {
  let theirs: Project;

  /** The work tree as a commit of its own, so that this tests what is there and not what was committed last. */
  beforeAll(async () => {
    const repository = join(folder, 'repository');
    const { stdout } = await run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: ROOT });
    const files = stdout.split('\0').filter((file) => file !== '');
    for (const file of files) await cp(join(ROOT, file), join(repository, file), { force: true }).catch(ignoreRemoved);
    const git = (...args: readonly string[]) =>
      run('git', ['-c', 'user.name=t', '-c', 'user.email=t@localhost', ...args], { cwd: repository });
    await git('init', '--quiet');
    await git('add', '--all');
    await git('commit', '--quiet', '--message', 'As it is');

    theirs = await project();
    await theirs.install(`git+file://${repository}`, 'rxjs@6', 'typescript@5.2', '@types/node@20');
  });

  test("runs the README's program", () => expectReadmeProgramToRun(theirs));

  test('is all that a program needs, beside another rxjs', async () => {
    await theirs.write('theirs.mjs', (await quickstart()).replace('@synod/core', 'synod'));
    await expect(theirs.run('theirs.mjs')).resolves.toBe(ITS_WORDS);
    const disks = ON_DISKS.replaceAll('@synod/', 'synod/');
    await theirs.write('on-disks.mjs', disks);
    await expect(theirs.run('on-disks.mjs')).resolves.toBe('1\n');
    await theirs.write('with-a-page.mjs', WITH_A_PAGE.replaceAll('@synod/', 'synod/'));
    await expect(theirs.run('with-a-page.mjs')).resolves.toBe('<!doctype html>\n');
  });

  test('gives types and modules to CommonJS, as TypeScript 5.2 resolves them by default', async () => {
    await theirs.write(
      'theirs.ts',
      `
        import { colocated, counts, type Topology } from 'synod';
        import { storageSuite } from 'synod/core/testing';
        import { fileStorage } from 'synod/storage-file';
        const cluster: Topology = colocated(['a']);
        // @ts-expect-error
        const wrong = (): Topology => colocated(1);
        console.log(typeof wrong, typeof cluster, typeof counts, typeof storageSuite, typeof fileStorage);
      `,
    );
    await theirs.run(
      'node_modules/typescript/bin/tsc',
      ...'--strict --target es2022 --module commonjs --moduleResolution node --skipLibCheck theirs.ts'.split(' '),
    );
    await expect(theirs.run('theirs.js')).resolves.toBe('function object function function function\n');
  });
});

const ignoreRemoved = (error: NodeJS.ErrnoException): void => {
  if (error.code !== 'ENOENT') throw error;
};
