/** The artifacts that several packaging tests use. */
import { execFile, execFileSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cachedDirectory } from '../bench/src/cache.js';
import { buildOnce } from '../support/build-once.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { copyBuildOutput, copySources, ROOT } from './checkout.js';

export interface Tarballs {
  /** The path of the all-in-one package, as `npm run pack` prints it. */
  readonly synod: string;
  /** Returns the path of `@synod/NAME`. */
  separate(name: string): string;
  /** The paths of all tarballs. */
  readonly all: readonly string[];
}

/**
 * Runs `npm run pack` in a copy of this checkout, once per run. The copy reuses the compiled packages: the installation from git compiles
 * them from scratch.
 */
export const packedTarballs = async (): Promise<Tarballs> => {
  const clone = await buildOnce('packed', async (cwd) => {
    copySources(cwd);
    copyBuildOutput(cwd, readdirSync(join(ROOT, 'packages')));
    const { stdout } = await withRegistryAccess(() => promisify(execFile)('npm', ['run', 'pack'], { cwd }));
    await writeFile(join(cwd, 'pack.log'), stdout);
  });
  const [, synod] = /npm install (.+\.tgz)/.exec(await readFile(join(clone, 'pack.log'), 'utf8')) ?? [];
  if (synod === undefined) throw new Error('npm run pack printed no install command');
  return {
    synod,
    separate: (name) => synod.replace(/synod(?=-[^/]*$)/, `synod-${name}`),
    all: readdirSync(join(clone, 'packed')).map((name) => join(clone, 'packed', name)),
  };
};

/** Downloads a package that needs no other, once per machine, and returns its directory. `paths` limits the files that are unpacked. */
export const downloadedPackage = (specifier: string, ...paths: readonly string[]): string =>
  cachedDirectory(`npm-${specifier.replace(/[^\w.]+/g, '-')}`, (cwd) => {
    withRegistryAccess(() => execFileSync('npm', ['pack', '--loglevel=error', '--prefer-offline', specifier], { cwd }));
    const [tarball] = readdirSync(cwd) as [string];
    execFileSync('tar', ['-xzf', tarball, '--strip-components=1', ...paths.map((path) => `package/${path}`)], { cwd });
    rmSync(join(cwd, tarball));
  });

/** Returns the path of the executable of a Node version, such as `24` or `20.19.0`. */
export const nodeExecutable = (version: string): string =>
  join(downloadedPackage(`node-${process.platform}-${process.arch}@${version}`, 'bin/node'), 'bin/node');
