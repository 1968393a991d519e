import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cachedDirectory } from '../bench/src/cache.js';
import { withRegistryAccess } from './registry-access.js';

/** Downloads a package that needs no other, once per machine, and returns its directory. `paths` limits the files that are unpacked. */
export const downloadedPackage = (specifier: string, ...paths: readonly string[]): string =>
  cachedDirectory(`npm-${specifier.replace(/[^\w.]+/g, '-')}`, (cwd) => {
    withRegistryAccess(() => execFileSync('npm', ['pack', '--loglevel=error', '--prefer-offline', specifier], { cwd }));
    const [tarball] = readdirSync(cwd) as [string];
    execFileSync('tar', ['-xzf', tarball, '--strip-components=1', ...paths.map((path) => `package/${path}`)], { cwd });
    rmSync(join(cwd, tarball));
  });

/** The lowest version that `engines` admits. */
export const OLDEST_NODE = '26.1.0';

/** Returns the path of the executable of a Node version, such as `26` or `26.1.0`. */
export const nodeExecutable = (version: string): string =>
  join(downloadedPackage(`node-${process.platform}-${process.arch}@${version}`, 'bin/node'), 'bin/node');
