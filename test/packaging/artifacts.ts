/** The artifacts that several packaging tests use. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildOnce } from '../support/build-once.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { copyBuildOutput, copySources, ROOT } from './checkout.js';

export { downloadedPackage, nodeExecutable, OLDEST_NODE } from '../support/downloads.js';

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
