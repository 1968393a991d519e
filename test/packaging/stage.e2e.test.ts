import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, symlink } from 'node:fs/promises';
import { basename, join, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { NOTES, PAGES } from '../docs/blocks.js';
import { downloadedPackage } from './artifacts.js';
import { deadLinksIn } from './dead-links.js';
import { Project } from './project.js';

type Packages = ReadonlyMap<string, ReadonlyMap<string, string>>;

interface Staging {
  repositoryUrl(given?: string): string | undefined;
  stage(options: {
    readonly packages: Packages;
    readonly directory: string;
    readonly dependency: (name: string, version: string) => string;
    readonly repository?: string;
  }): readonly string[];
  stageSynod(options: { readonly packages: Packages; readonly to: string }): string;
}

interface Manifest {
  readonly version: string;
  readonly exports: Record<string, { readonly default: string }>;
  readonly dependencies: Record<string, string>;
  readonly optionalDependencies?: Record<string, string>;
  readonly peerDependencies: Record<string, string>;
}

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const script = (name: string): Promise<unknown> => import(pathToFileURL(join(ROOT, 'scripts', name)).href);
const { repositoryUrl, stage, stageSynod } = (await script('distribution/stage.js')) as Staging;
const { bundlePackages } = (await script('distribution/packages.js')) as { bundlePackages(): Promise<Packages> };
const { evaluateOnce } = (await script('distribution/evaluate-once.js')) as { evaluateOnce(code: string, key: string): string };

const manifestIn = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;

test.each([
  'https://example.com/them/synod.git',
  'git+https://them:secret@example.com/them/synod',
  'ssh://git@example.com/them/synod.git',
  'git@example.com:them/synod.git',
])('the remote %s maps to the web address of its repository', (remote) => {
  expect(repositoryUrl(remote)).toBe('https://example.com/them/synod');
});

test.each(['/srv/git/synod', 'file:///srv/git/synod', 'synod', ''])('the remote "%s" has no web address', (remote) => {
  expect(() => repositoryUrl(remote)).toThrow('is no address of a repository');
});

test('a chunk that exports a variable is refused, because importers would not see its changes', () => {
  expect(() => evaluateOnce('let count = 0;\nexport { count };', 'key')).toThrow('exports the variable count');
});

test('a chunk with a top-level await is refused', () => {
  expect(() => evaluateOnce('const one = await 1;\nexport { one };', 'key')).toThrow('key cannot run as a function body');
});

describe('the distribution', () => {
  const REPOSITORY = 'https://example.com/them/synod';
  let project: Project;
  let modules: string;
  let packages: Packages;
  let staged: readonly string[];
  const folderOf = (name: string): string => join(modules, '@synod', name);
  const read = (name: string, file: string) => readFile(join(folderOf(name), file), 'utf8');
  const print = (program: string, ...flags: readonly string[]): Promise<string> =>
    project.run(...flags, '--input-type=module', '--eval', program);

  /** A project that has both kinds of package, with the libraries of this checkout. */
  beforeAll(async () => {
    project = await Project.create();
    modules = join(project.folder, 'node_modules');
    packages = await bundlePackages();
    const directory = join(modules, '@synod');
    staged = stage({ packages, directory, dependency: (_, version) => `^${version}`, repository: REPOSITORY }).map((one) => basename(one));
    stageSynod({ packages, to: join(modules, 'synod') });
    const { dependencies, optionalDependencies } = manifestIn(ROOT);
    for (const name of new Set(Object.keys({ ...dependencies, ...optionalDependencies }).map((one) => one.replace(/\/.*/, ''))))
      await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  });
  afterAll(() => project.remove());

  test('contains every package except the playground', async () => {
    const all = await readdir(join(ROOT, 'packages'));
    expect([...staged].sort()).toEqual(all.filter((name) => name !== 'playground').sort());
  });

  test('depends on npm version ranges, and links to its repository', () => {
    const { version } = manifestIn(ROOT);
    expect(manifestIn(folderOf('storage-file'))).toMatchObject({
      dependencies: { '@synod/core': `^${version}` },
      peerDependencies: { '@synod/core': `^${version}`, inversify: expect.any(String), rxjs: expect.any(String) },
      repository: { url: `git+${REPOSITORY}.git`, directory: 'packages/storage-file' },
      bugs: { url: `${REPOSITORY}/issues` },
      exports: { './package.json': './package.json' },
      homepage: `${REPOSITORY}/tree/HEAD/packages/storage-file#readme`,
    });
  });

  test('imports only what it declares', () => {
    const undeclared = [...packages].flatMap(([name, files]) => {
      const { dependencies, peerDependencies } = manifestIn(folderOf(name));
      return [...files]
        .filter(([path]) => !path.endsWith('.map'))
        .flatMap(([, text]) => [...text.matchAll(/^(?:import|export) .*?\bfrom ['"](?!node:)((?:@[\w-]+\/)?\w[\w.-]*)/gm)])
        .filter(([, imported = '']) => !(imported in dependencies || imported in peerDependencies))
        .map(([, imported]) => `${name} imports ${imported}`);
    });
    expect(undeclared).toEqual([]);
  });

  test('contains the declarations that other declarations name, and not those of internal modules', () => {
    const missing = [...packages].flatMap(([name, files]) =>
      [...files]
        .filter(([path]) => path.endsWith('.d.ts'))
        .flatMap(([path, text]) =>
          [...text.replace(/^\s*\/\*.*?\*\//gms, '').matchAll(/['"](\.\.?\/[^'"]+)\.js['"]/g)].map(([, module]) =>
            posix.join(path, '..', `${module}.d.ts`),
          ),
        )
        .filter((path) => !files.has(path))
        .map((path) => `${name}/${path}`),
    );
    expect(missing).toEqual([]);
    expect(packages.get('redis-store')?.has('main.d.ts')).toBe(false);
  });

  test('contains no code of other packages, except Preact in the page for operators, which it declares and credits', async () => {
    const sources = [...packages.values()]
      .flatMap((files) => [...files].filter(([path]) => path.endsWith('.map')))
      .flatMap(([, text]) => (JSON.parse(text) as { sources: string[] }).sources);
    expect(sources.filter((source) => !/^(\.\.\/)+src\//.test(source))).toEqual([]);
    const files = readdirSync(join(modules, 'synod/dist'), { recursive: true, encoding: 'utf8' });
    expect(files.filter((path) => /\.(node|wasm)$|package\.json$/.test(path))).toEqual([]);
    const page = await read('operator', 'page/live.html');
    expect(page).toContain(`This page contains Preact ${manifestIn(folderOf('operator')).dependencies.preact}.\n\nThe MIT License`);
  });

  test('exports what the sources export, and the same values by both names, whichever is imported first', async () => {
    const entries = staged.flatMap((name) =>
      Object.entries(manifestIn(join(ROOT, 'packages', name)).exports)
        .filter(([path]) => !path.startsWith('./internal'))
        .map(([path, { default: file }]) => ({
          names: [path.replace('.', `synod/${name}`), path.replace('.', `@synod/${name}`)],
          unbundled: pathToFileURL(join(ROOT, 'packages', name, file)).href,
        })),
    );
    const differences = await print(`
      for (const [i, { names, unbundled }] of ${JSON.stringify(entries)}.entries()) {
        const first = await import(names[i % 2]);
        const second = await import(names[1 - (i % 2)]);
        const expected = Object.keys(await import(unbundled));
        if (String(Object.keys(first)) !== String(expected)) console.log(names[0], 'has other exports');
        for (const key of expected) if (first[key] !== second[key]) console.log(names[0], key, 'exists twice');
      }
      console.log('compared');`);
    expect(differences).toBe('compared\n');
  });

  test('loads few files of its own, and its stack traces name the sources', async () => {
    const program = `
      import { Session } from 'node:inspector';
      import { colocated } from 'synod';
      const session = new Session();
      let files = 0;
      session.connect();
      session.on('Debugger.scriptParsed', ({ params }) => { if (params.url.includes('/node_modules/synod/')) files++; });
      session.post('Debugger.enable');
      console.log(files);
      try { colocated([]); } catch ({ stack }) { console.log(stack.split('\\n').find((line) => line.includes('/synod/'))); }`;
    const [files, frame = ''] = (await print(program, '--enable-source-maps')).split('\n');
    expect(Number(files)).toSatisfy((count: number) => count > 0 && count < 60);
    const [, source = '', line, column] = /synod\/dist\/core\/(src\/.+\.ts):(\d+):(\d+)/.exec(frame) ?? [];
    const lines = readFileSync(join(ROOT, 'packages/core', source), 'utf8').split('\n');
    expect(lines[Number(line) - 1]?.slice(Number(column) - 1)).toMatch(/^new \w*Error\(/);
  });

  test('has its commands and the files that they start', async () => {
    await expect(project.run('node_modules/synod/dist/operator/command/main.js', '--help')).resolves.toContain('synod status');
    await expect(project.run('node_modules/@synod/redis-store/bin/redis-store.js', 'node', '--help')).resolves.toContain('Runs one node');
    const files = ['redis-store/command.js', 'redis-store/main.js', 'threads/worker.js', 'page/live.html', 'monitoring/alerts.yaml'];
    expect(files.filter((file) => !existsSync(join(modules, 'synod/dist', file)))).toEqual([]);
  });

  test("is bundled by the manual's esbuild command into a program that starts and serves its live page", async () => {
    await project.write(
      'main.ts',
      `import { colocated, startNode } from 'synod';
      import { DurableActor, durableActors } from 'synod/durable-actors';
      import { operator } from 'synod/operator';
      import { fileStorage } from 'synod/storage-file';
      import 'synod/transport-nats';
      import { tcpTransport } from 'synod/transport-tcp';

      class Counter extends DurableActor {
        state = { count: 0 };
        add() { return ++this.state.count; }
      }
      const counters = durableActors({ actors: { Counter } });
      let listening;
      const url = new Promise((resolve) => (listening = resolve));
      const parts = [tcpTransport({ listen: '127.0.0.1:0', peers: {} }), fileStorage({ directory: 'data' }), counters];
      const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, operator({ listen: '127.0.0.1:0', listening }));
      const page = await (await fetch(await url)).text();
      console.log(await node.of(counters).Counter('c', { deadline: 60_000 }).add(), page.includes('<div id="page">'));
      await node.stop();`,
    );
    const [, options] = /^npx esbuild (.+?)^```/ms.exec(await readFile(join(ROOT, 'docs/install.md'), 'utf8')) ?? [];
    const esbuild = join(downloadedPackage(`@esbuild/${process.platform}-${process.arch}@0.28.2`, 'bin/esbuild'), 'bin/esbuild');
    await project.execute('sh', '-c', `"$0" ${options}`, esbuild);

    const server = await Project.create();
    onTestFinished(() => server.remove());
    await server.write('main.mjs', await readFile(join(project.folder, 'out/main.mjs'), 'utf8'));
    await mkdir(join(server.folder, 'node_modules'));
    await symlink(join(ROOT, 'node_modules/fs-native-extensions'), join(server.folder, 'node_modules/fs-native-extensions'));
    expect(await server.run('main.mjs')).toMatch(/^1 true$/m);
  });

  test('has a licence, and pages whose links lead into the package or to the repository', async () => {
    for (const name of staged) {
      await expect(read(name, 'LICENSE')).resolves.toContain('MIT');
      expect(deadLinksIn(folderOf(name))).toEqual([]);
    }
    await expect(read('core', 'README.md')).resolves.toContain(`(${REPOSITORY}/blob/HEAD/docs/apps/simulation.md)`);
    await expect(read('transport-zmq', 'README.md')).resolves.toContain('](CURVE.md');
  });

  test("without a repository on the web, links the whole manual without the contributors' pages, and names the paths of other files", () => {
    const synod = join(modules, 'synod');
    const pageOf = (path: string): string => readFileSync(join(synod, path), 'utf8');
    expect(deadLinksIn(synod)).toEqual([]);
    const isShipped = (page: string): boolean => existsSync(join(synod, page));
    expect(PAGES.filter((page) => !isShipped(page))).toEqual(['CONTRIBUTING.md']);
    expect(NOTES.filter(isShipped)).toEqual([]);
    expect(pageOf('README.md')).toContain('](docs/install.md)');
    expect(pageOf('README.md')).toContain('Contributing (`CONTRIBUTING.md`)');
  });
});
