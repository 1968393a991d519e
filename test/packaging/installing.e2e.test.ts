import { execFile } from 'node:child_process';
import { cp, lstat, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PAGES } from '../docs/blocks.js';
import { buildOnce } from '../support/build-once.js';
import { nodeExecutable, OLDEST_NODE, packedTarballs, type Tarballs } from './artifacts.js';
import { copySources, ROOT } from './checkout.js';
import { copiedExamplesSuite } from './copied-examples-suite.js';
import { deadLinksIn } from './dead-links.js';
import { developerToolsSuite } from './developer-tools-suite.js';
import { Project } from './project.js';
import { readmeProgram, totalsOver } from './readme-program.js';

const run = promisify(execFile);

const quickstart = (): Promise<string> => readFile(join(ROOT, 'examples/quickstart/dist/main.js'), 'utf8');
const QUICKSTART_OUTPUT = 'a adds 2: 2\nb adds 3: 5\nc reads : 5\n';

/** Three nodes over ZeroMQ, two on files and one on LevelDB, which increment the total of the previous run. */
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

/** A node that prints the start of its admin page. */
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

/** A program that stops itself once its node has started. */
const WITH_RUN_NODE = `
  import { replicated } from 'synod';
  import { runNode } from 'synod/run';

  const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by) => (value.total += by) } });
  await runNode([counter], (node) => async () => console.log('total', await node.of(counter).add(7)), { env: { SYNOD_OPERATOR: '127.0.0.1:0' } });
  process.kill(process.pid, 'SIGTERM');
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
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), counters, threads(1, new URL('./groups.mjs', import.meta.url))];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  console.log(await node.of(counters).submit(7, { deadline: 60_000 }));
  await node.stop();
`;

/** Counts with an actor on disk, or prints the error with which its node fails to start. */
const ACTORS_ON_DISK = `
  import { colocated, MemoryNetwork, memoryTransport, startNode } from 'synod';
  import { DurableActor, durableActors } from 'synod/durable-actors';
  import { fileStorage } from 'synod/storage-file';

  class Counter extends DurableActor {
    state = { total: 0 };
    add() { return ++this.state.total; }
  }
  const counters = durableActors({ actors: { Counter }, onDisk: true });
  try {
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), fileStorage({ directory: 'actors' }), counters);
    console.log(await node.of(counters).Counter('k', { deadline: 60_000 }).add());
    await node.stop();
  } catch (error) {
    console.log(error.code, error.message);
  }
`;

/** Three processes count over ZeroMQ, are killed, and continue over NATS with the same data. */
const expectReadmeProgramToRun = async (project: Project, rename = (program: string) => program): Promise<void> => {
  await project.write('counter.mts', rename(await readmeProgram()));
  await expect(totalsOver('zmq', project, 'counter.mts')).resolves.toEqual([1, 2, 3]);
  await expect(totalsOver('nats', project, 'counter.mts')).resolves.toEqual([4, 5, 6]);
  await rm(join(project.folder, 'data'), { recursive: true });
};

/** Asks the chat example's actor a question on one of three nodes, and prints the answer that another one streams. */
const CHAT = `
  import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from 'synod';
  import { chat, withModel } from './conversation.mts';
  import { mockModel } from './mock-model.mts';

  const [cluster, network] = [colocated(['a', 'b', 'c']), new MemoryNetwork()];
  const model = withModel(mockModel('mock'));
  const nodes = await Promise.all(cluster.nodes.map((self) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), model, chat)));
  await nodes[0].of(chat).Conversation('lobby', { deadline: 60_000 }).ask('count to 3');
  let answer;
  for await (const { entry } of nodes[1].of(chat).Conversation.history('lobby', 'events')) {
    if (entry.type === 'end') break;
    answer = entry.type === 'chunk' ? answer + entry.text : '';
  }
  console.log(answer);
  await Promise.all(nodes.map((node) => node.stop()));
`;

const expectChatToRun = async (project: Project): Promise<void> => {
  for (const name of ['conversation', 'mock-model'])
    await project.write(`${name}.mts`, await readFile(join(ROOT, `examples/chat/src/${name}.ts`), 'utf8'));
  await project.write('chat.mjs', CHAT);
  await expect(project.run('chat.mjs')).resolves.toBe('1 2 3\n');
};

const expectRunNodeToRun = async (project: Project): Promise<void> => {
  await project.write('run-node.mjs', WITH_RUN_NODE);
  await expect(project.run('run-node.mjs')).resolves.toContain('total 7');
  await rm(join(project.folder, 'data'), { recursive: true, force: true });
};

const expectWholeManual = async (project: Project): Promise<void> => {
  const synod = join(project.folder, 'node_modules/synod');
  expect(await readdir(synod, { recursive: true })).toEqual(expect.arrayContaining(PAGES.filter((page) => page !== 'CONTRIBUTING.md')));
  expect(deadLinksIn(synod)).toEqual([]);
};

const bytesIn = async (directory: string): Promise<number> => {
  const files = await Promise.all((await readdir(directory, { recursive: true })).map((path) => lstat(join(directory, path))));
  return files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0);
};

const projects: Project[] = [];
const createProject = async (): Promise<Project> => {
  const project = await Project.create();
  projects.push(project);
  return project;
};

afterAll(() => Promise.all(projects.map((project) => project.remove())));

describe('the tarballs, with the current versions of their dependencies,', () => {
  let tarballs: Tarballs;

  beforeAll(async () => {
    tarballs = await packedTarballs();
  });

  test('pass publint', async () => {
    for (const path of tarballs.all) {
      const { messages, pkg } = await publint({ pack: { tarball: new Uint8Array(await readFile(path)).buffer }, level: 'warning' });
      // Unlike a published package, a tarball names its Synod dependencies as files.
      const problems = messages
        .filter(({ code, path }) => code !== 'LOCAL_DEPENDENCY' || !path[1]?.startsWith('@synod/'))
        // An example's `exports` field applies once it is copied out of the package.
        .filter((one) => one.code !== 'NESTED_PACKAGE_JSON_FIELD_IGNORED' || !one.args.filePath.startsWith('./examples/'));
      expect(problems.map((problem) => `${pkg.name}: ${formatMessage(problem, pkg)}`)).toEqual([]);
    }
  });

  // Each test needs the packages of the one before it, so they share a project.
  describe('added to a project in steps,', () => {
    let project: Project;
    const installed = new Set<string>();
    const separate = (...names: readonly string[]): string[] => names.map((name) => tarballs.separate(name));
    const add = async (paths: readonly string[]): Promise<void> => {
      const missing = paths.filter((path) => !installed.has(path));
      if (missing.length > 0) await project.install(...missing);
      for (const path of missing) installed.add(path);
    };

    beforeAll(async () => {
      project = await createProject();
    });

    test('install nothing unrelated, in under 23 MB, for core with one transport', async () => {
      await add(separate('core', 'transport-nats'));
      const modules = join(project.folder, 'node_modules');
      const unrelated = /^synod$|redis|wasmoon|prom|zod|level|zeromq|telemetry|preact/;
      expect((await readdir(modules)).filter((name) => unrelated.test(name))).toEqual([]);
      expect(await bytesIn(modules)).toBeLessThan(23e6);
    });

    test("run the README's program from the separate packages", async () => {
      await add(separate('core', 'fast-paxos', 'storage-file', 'transport-nats', 'transport-zmq', 'threads'));
      await expectReadmeProgramToRun(project, (program) =>
        program.replace(/from (['"])synod(?:\/([\w-]+))?\1/g, (_, _quote, name = 'core') => `from '@synod/${name}'`),
      );
    });

    test('mix with synod when that is added', async () => {
      await add(tarballs.all);
      await project.write('groups.mjs', GROUPS);
      await project.write('in-a-thread.mjs', IN_A_THREAD);
      await expect(project.run('in-a-thread.mjs')).resolves.toBe('7\n');
    });

    test('run on the oldest supported Node, and recover their data from disk', async () => {
      await add(tarballs.all);
      const onVersion = project.on(nodeExecutable(OLDEST_NODE));
      await expect(onVersion.run('--print', 'process.version')).resolves.toBe(`v${OLDEST_NODE}\n`);

      await project.write('quickstart.mjs', await quickstart());
      await expect(onVersion.run('quickstart.mjs')).resolves.toBe(QUICKSTART_OUTPUT);
      await project.write('on-disks.mjs', ON_DISKS);
      await rm(join(project.folder, 'data'), { recursive: true, force: true });
      await expect(onVersion.run('on-disks.mjs')).resolves.toBe('1\n');
      await expect(onVersion.run('on-disks.mjs')).resolves.toBe('2\n');
      await project.write('with-a-page.mjs', WITH_A_PAGE);
      await expect(onVersion.run('with-a-page.mjs')).resolves.toBe('<!doctype html>\n');
    });

    describe('with developer tools,', () => developerToolsSuite(() => add(tarballs.all).then(() => project)));
  });

  describe('with only synod, installed with no other tarball beside it,', () => {
    let project: Project;

    beforeAll(async () => {
      project = await createProject();
      await cp(tarballs.synod, join(project.folder, 'vendor/synod.tgz'));
      await project.install('./vendor/synod.tgz');
    });

    test("run the README's program, the chat's actors and actors on disk, and include the manual", async () => {
      await expectReadmeProgramToRun(project);
      await expectChatToRun(project);
      await expectRunNodeToRun(project);
      await expectWholeManual(project);
      const listed = await project.execute('npm', 'ls', '--all');
      for (const library of ['zeromq', 'classic-level', 'msgpackr']) expect(listed).toContain(` ${library}@`);

      await project.write('on-disk.mjs', ACTORS_ON_DISK);
      await expect(project.run('on-disk.mjs')).resolves.toMatch(/^MISSING_PACKAGE .*"npm install lmdb@3"/);
      await project.install('--ignore-scripts', 'lmdb@3');
      for (const total of [1, 2]) await expect(project.run('on-disk.mjs')).resolves.toBe(`${total}\n`);
    });

    describe('a copy of the example', () => copiedExamplesSuite(() => project));
  });

  test('install their Synod dependencies when only one is named, and run without install scripts', async () => {
    const project = await createProject();
    await project.install('--ignore-scripts', tarballs.separate('transport-zmq'));
    await project.write(
      'main.mjs',
      "import { startNode } from '@synod/core';\nimport '@synod/transport-zmq';\nconsole.log(typeof startNode);",
    );
    await expect(project.run('main.mjs')).resolves.toBe('function\n');
  });
});

describe('npm install git+URL', () => {
  let project: Project;

  // Commits the work tree to a new repository, so that uncommitted changes are tested too.
  beforeAll(async () => {
    const repository = await buildOnce('repository', async (cwd) => {
      copySources(cwd);
      const git = (...args: readonly string[]) => run('git', ['-c', 'user.name=t', '-c', 'user.email=t@localhost', ...args], { cwd });
      await git('init', '--quiet');
      // npm clones it twice, and each clone would compress it again.
      await git('config', 'core.compression', '0');
      await git('config', 'pack.window', '0');
      await git('add', '--all');
      await git('commit', '--quiet', '--message', 'Work tree');
    });
    project = await createProject();
    await project.install(`git+file://${repository}`, 'rxjs@6', 'typescript@7', '@types/node@26');
  });

  test("runs the README's program", () => expectReadmeProgramToRun(project));

  test("runs the chat example's actors", () => expectChatToRun(project));

  test('runs a program with runNode', () => expectRunNodeToRun(project));

  test('installs the whole manual', () => expectWholeManual(project));

  test('installs everything that a program needs, even if the project has another version of RxJS', async () => {
    await project.write('main.mjs', await quickstart());
    await expect(project.run('main.mjs')).resolves.toBe(QUICKSTART_OUTPUT);
    const disks = ON_DISKS.replaceAll('@synod/', 'synod/');
    await project.write('on-disks.mjs', disks);
    await expect(project.run('on-disks.mjs')).resolves.toBe('1\n');
    await project.write('with-a-page.mjs', WITH_A_PAGE.replaceAll('@synod/', 'synod/'));
    await expect(project.run('with-a-page.mjs')).resolves.toBe('<!doctype html>\n');
  });

  test('provides types and modules to CommonJS', async () => {
    await project.write(
      'main.ts',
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
    await project.run(
      'node_modules/typescript/bin/tsc',
      ...'--strict --target es2026 --module nodenext --types node --skipLibCheck main.ts'.split(' '),
    );
    await expect(project.run('main.js')).resolves.toBe('function object function function function\n');
  });
});
