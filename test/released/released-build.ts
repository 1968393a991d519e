import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { cachedDirectory } from '../bench/src/cache.js';
import { buildOnce } from '../support/build-once.js';
import { bundlePrograms } from '../support/bundle.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { LAST_RELEASE } from './releases.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** With the projects that they reference, these cover every package that runs beside the current version. */
const PROJECTS = ['packages/redis-store', 'packages/coordination'];
/** Parallel type checkers repeat each other's work, and no test reads the maps. */
const LOW_CPU_FLAGS = ['--singleThreaded', '--sourceMap', 'false', '--declarationMap', 'false'];

const install = (cwd: string, filters: readonly string[] = []): unknown =>
  withRegistryAccess(() => execFileSync('npm', ['run', '--silent', 'setup', '--', ...filters], { cwd, stdio: 'pipe' }));

const compile = (cwd: string, args: readonly string[]): unknown =>
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-b', '--noCheck', ...args], { cwd });

/** The programs of an earlier commit, built once per machine. */
export class ReleasedBuild {
  private constructor(private readonly directory: string) {}

  /** Extracts the last release from this repository's history, and builds its store with the packages that an application uses. */
  static last(): ReleasedBuild {
    return ReleasedBuild.#cached(`release-${LAST_RELEASE}`, LAST_RELEASE, (cwd) => {
      install(cwd, ['--filter=.', ...PROJECTS.map((project) => `--filter={${project}}...`)]);
      compile(cwd, [...LOW_CPU_FLAGS, ...PROJECTS]);
    });
  }

  /** Builds every package, example and tool of a commit. */
  static complete(commit: string): ReleasedBuild {
    return ReleasedBuild.#cached(`release-${commit}-complete`, commit, (cwd) => {
      const { references } = JSON.parse(readFileSync(join(cwd, 'tsconfig.json'), 'utf8')) as { references: { path: string }[] };
      install(cwd);
      execFileSync(process.execPath, ['--eval', "import('./scripts/workspace/link-examples.js').then((m) => m.linkExamples())"], { cwd });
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
    const main = join(this.directory, 'packages/redis-store/dist/main.js');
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
