import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { cachedDirectory } from '../bench/src/cache.js';
import { installServer } from '../support/apt-get.js';
import { createCondaEnvironment } from '../support/checkers.js';

/** Under Wine 8, Node.js 24 aborts in V8's startup. */
export const WINDOWS_NODE_VERSION = 22;

/** Returns the path of conda-forge's build of Node.js for Windows. */
export const windowsNode = (): string => {
  const name = `windows-node-${WINDOWS_NODE_VERSION}`;
  const directory = cachedDirectory(name, (target) =>
    createCondaEnvironment(name, join(target, 'env'), '--platform', 'win-64', `nodejs=${WINDOWS_NODE_VERSION}`),
  );
  return join(directory, 'env/node.exe');
};

/** Creates a Windows installation in `prefix`, whose processes end with the test. Returns the environment in which `wine` uses it. */
export const startWine = async (prefix: string): Promise<NodeJS.ProcessEnv> => {
  if (findProgram('wine') === undefined) installServer('wine', 'wine64');
  if (findProgram('wine') === undefined) throw new Error('wine is not installed. Install the packages wine and wine64');
  const env = {
    PATH: process.env.PATH,
    HOME: process.env.HOME,
    WINEPREFIX: prefix,
    WINEARCH: 'win64',
    WINEDEBUG: '-all',
    // Do not offer to download Mono and Gecko, and add nothing to the user's menus.
    WINEDLLOVERRIDES: 'mscoree=;mshtml=;winemenubuilder.exe=',
  };
  // This fails if the prefix's server has already exited.
  onTestFinished(async () => void (await once(execFile('wineserver', ['--kill'], { env }), 'exit')));
  await promisify(execFile)('wine', ['winecfg', '-v', 'win10'], { env });
  return env;
};
