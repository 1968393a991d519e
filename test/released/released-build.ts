import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { cachedDirectory } from '../bench/src/cache.js';
import { buildOnce } from '../support/build-once.js';
import { bundlePrograms } from '../support/bundle.js';
import { withRegistryAccess } from '../support/registry-access.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const PROJECTS = ['examples/kv', 'examples/lock-service', 'examples/orders'];
/** Parallel type checkers repeat each other's work, and no test reads the maps. */
const LOW_CPU_FLAGS = ['--singleThreaded', '--sourceMap', 'false', '--declarationMap', 'false'];

/** Since 0.9, the examples import `synod`, which a script links to the packages. Up to 0.11, it has the first of these paths. */
const LINKERS = ['./scripts/link-examples.js', './scripts/workspace/link-examples.js'];

const install = (cwd: string, filters: readonly string[]): void => {
  const linker = LINKERS.find((path) => existsSync(join(cwd, path)));
  withRegistryAccess(() =>
    execFileSync('npm', ['run', '--silent', 'setup', '--', '--ignore-scripts', ...(linker ? [] : filters)], { cwd, stdio: 'pipe' }),
  );
  if (linker) execFileSync(process.execPath, ['--eval', `import('${linker}').then((m) => m.linkExamples())`], { cwd });
};

const compile = (cwd: string, args: readonly string[]): unknown =>
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-b', '--noCheck', ...args], { cwd });

/** The programs of an earlier commit, built once per machine. */
export class ReleasedBuild {
  private constructor(private readonly directory: string) {}

  /** Extracts the commit from this repository's history, and builds its store, its lock service and its durable actors. */
  static of(commit: string): ReleasedBuild {
    return ReleasedBuild.#cached(`release-${commit}`, commit, (cwd) => {
      const projects = PROJECTS.filter((project) => existsSync(join(cwd, project)));
      install(cwd, ['--filter=.', ...projects.map((project) => `--filter={${project}}...`)]);
      compile(cwd, [...LOW_CPU_FLAGS, ...projects]);
    });
  }

  /** Like `of`, but builds every package, example and tool. */
  static complete(commit: string): ReleasedBuild {
    return ReleasedBuild.#cached(`release-${commit}-complete`, commit, (cwd) => {
      const { references } = JSON.parse(readFileSync(join(cwd, 'tsconfig.json'), 'utf8')) as { references: { path: string }[] };
      install(cwd, []);
      compile(
        cwd,
        references.map(({ path }) => path).filter((path) => path !== 'test'),
      );
    });
  }

  static #cached(key: string, commit: string, build: (directory: string) => void): ReleasedBuild {
    const directory = cachedDirectory(key, (cwd) => {
      if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0)
        throw new Error(`Commit ${commit} is not in the history of ${ROOT}. In a shallow clone, run git fetch --unshallow.`);
      const archive = join(cwd, 'archive.tar');
      execFileSync('git', ['archive', '--output', archive, commit], { cwd: ROOT });
      execFileSync('tar', ['-xf', archive], { cwd });
      build(cwd);
    });
    return new ReleasedBuild(directory);
  }

  /** Bundles the program that runs one node of the store once per run, and resolves with its path. */
  async bundledStore(): Promise<string> {
    const candidates = ['packages/redis-store', 'examples/kv'].map((project) => join(this.directory, project, 'dist/main.js'));
    const main = candidates.find((path) => existsSync(path))!;
    return join(await buildOnce(basename(this.directory), (directory) => bundlePrograms({ main }, directory)), 'main.js');
  }

  /** Bundles the main entry points of packages once per run. Resolves with a root below which the bundles have the same paths. */
  async bundledPackages(names: readonly string[]): Promise<URL> {
    const entries = names.map((name) => `packages/${name}/dist/index`);
    const input = Object.fromEntries(entries.map((entry) => [entry, join(this.directory, `${entry}.js`)]));
    const root = await buildOnce([basename(this.directory), ...names].join('+'), (directory) => bundlePrograms(input, directory));
    return pathToFileURL(join(root, '/'));
  }

  /** Resolves a path relative to the root of the build. */
  url(path: string): URL {
    return pathToFileURL(join(this.directory, path));
  }
}
