import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { cachedDirectory } from '../bench/src/cache.js';
import { buildOnce } from '../support/build-once.js';
import { bundlePrograms } from '../support/bundle.js';
import { withRegistryAccess } from '../support/registry-access.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const PROJECTS = ['examples/kv', 'examples/lock-service', 'examples/orders'];

/** The programs of an earlier commit, built once per machine. */
export class ReleasedBuild {
  private constructor(private readonly directory: string) {}

  /** Extracts the commit from this repository's history, and builds its store, its lock service and its durable actors. */
  static of(commit: string): ReleasedBuild {
    const directory = cachedDirectory(`release-${commit}`, (cwd) => {
      if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0)
        throw new Error(`Commit ${commit} is not in the history of ${ROOT}. In a shallow clone, run git fetch --unshallow.`);
      const archive = join(cwd, 'archive.tar');
      execFileSync('git', ['archive', '--output', archive, commit], { cwd: ROOT });
      execFileSync('tar', ['-xf', archive], { cwd });
      const projects = PROJECTS.filter((project) => existsSync(join(cwd, project)));
      const filters = projects.map((project) => `--filter={${project}}...`);
      const setup = ['run', '--silent', 'setup', '--', '--ignore-scripts', '--filter=.', ...filters];
      withRegistryAccess(() => execFileSync('npm', setup, { cwd, stdio: 'pipe' }));
      execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-b', '--noCheck', ...projects], { cwd });
    });
    return new ReleasedBuild(directory);
  }

  /** Bundles the program that runs one node of the store once per run, and resolves with its path. */
  async bundledStore(): Promise<string> {
    const candidates = ['packages/redis-store', 'examples/kv'].map((project) => join(this.directory, project, 'dist/main.js'));
    const main = candidates.find((path) => existsSync(path))!;
    return join(await buildOnce(basename(this.directory), (directory) => bundlePrograms({ main }, directory)), 'main.js');
  }

  /** Resolves a path relative to the root of the build. */
  url(path: string): URL {
    return pathToFileURL(join(this.directory, path));
  }
}
