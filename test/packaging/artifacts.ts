/** The artifacts that several packaging tests use. Each is built once per run. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildOnce } from '../support/build-once.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { copyBuildOutput, copySources, ROOT } from './checkout.js';

const npm = (args: readonly string[], cwd: string) => withRegistryAccess(() => promisify(execFile)('npm', args, { cwd }));

export interface Tarballs {
  /** The path of the all-in-one package, as `npm run pack` prints it. */
  readonly synod: string;
  /** Returns the path of `@synod/NAME`. */
  separate(name: string): string;
  /** The paths of all tarballs. */
  readonly all: readonly string[];
}

/** Runs `npm run pack` in a copy of this checkout. The copy reuses the compiled packages: the installation from git compiles them from scratch. */
export const packedTarballs = async (): Promise<Tarballs> => {
  const clone = await buildOnce('packed', async (cwd) => {
    copySources(cwd);
    copyBuildOutput(cwd, readdirSync(join(ROOT, 'packages')));
    await writeFile(join(cwd, 'pack.log'), (await npm(['run', 'pack'], cwd)).stdout);
  });
  const [, synod] = /npm install (.+\.tgz)/.exec(await readFile(join(clone, 'pack.log'), 'utf8')) ?? [];
  if (synod === undefined) throw new Error('npm run pack printed no install command');
  return {
    synod,
    separate: (name) => synod.replace(/synod(?=-[^/]*$)/, `synod-${name}`),
    all: readdirSync(join(clone, 'packed')).map((name) => join(clone, 'packed', name)),
  };
};

/** Installs a package from the registry, without its install scripts, and returns its directory. */
export const installedPackage = async (specifier: string): Promise<string> => {
  const options = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  const directory = await buildOnce(specifier.replace(/[^\w.]+/g, '-'), (cwd) =>
    npm(['install', '--prefix', cwd, ...options, `installed@npm:${specifier}`], cwd),
  );
  return join(directory, 'node_modules/installed');
};

/** Returns the path of the executable of a Node version, such as `24` or `20.19.0`. */
export const nodeExecutable = async (version: string): Promise<string> =>
  join(await installedPackage(`node-${process.platform}-${process.arch}@${version}`), 'bin/node');
