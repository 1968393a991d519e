import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { cachedDirectory } from '../bench/src/cache.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** The programs of an earlier commit, built once per machine. */
export class ReleasedBuild {
  private constructor(private readonly directory: string) {}

  /** Extracts the commit from this repository's history, installs its dependencies and builds `project`, by default the store. */
  static of(commit: string, project = 'examples/kv'): ReleasedBuild {
    const directory = cachedDirectory(`release-${commit}-${project.replaceAll('/', '-')}`, (cwd) => {
      if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0)
        throw new Error(`Commit ${commit} is not in the history of ${ROOT}. In a shallow clone, run git fetch --unshallow.`);
      const archive = join(cwd, 'archive.tar');
      execFileSync('git', ['archive', '--output', archive, commit], { cwd: ROOT });
      execFileSync('tar', ['-xf', archive], { cwd });
      execFileSync('npm', ['run', '--silent', 'setup'], { cwd, stdio: 'pipe' });
      execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-b', project], { cwd });
    });
    return new ReleasedBuild(directory);
  }

  /** The program that runs one node of the store. */
  get main(): string {
    return join(this.directory, 'examples/kv/dist/main.js');
  }

  /** Resolves a path relative to the root of the build. */
  url(path: string): URL {
    return pathToFileURL(join(this.directory, path));
  }
}
