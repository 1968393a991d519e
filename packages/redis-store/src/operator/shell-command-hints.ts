import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const FILES = { node: 'main.js', members: 'members.js', cli: 'cli.js' } as const;

/**
 * The name of the npm package under `node_modules` that contains this file, or undefined if it runs from elsewhere. That may be `synod`,
 * which has the same commands as the packages that it bundles.
 */
const installed = ['@synod/redis-store', 'synod'].find((name) => import.meta.url.includes(`/node_modules/${name}/`));

const nodeCommand = (file: string): string => {
  const relativePath = relative(process.cwd(), file);
  return `node ${relativePath.startsWith('..') ? file : relativePath}`;
};

/** Returns the command line that runs another program of the store from the current directory. */
export const commandText = (program: keyof typeof FILES): string => {
  // Suggest the unscoped name `redis-store` only if `synod`, which provides it, is installed. Otherwise npx could fetch a third party's
  // package.
  if (installed !== undefined) return `npx ${installed === 'synod' ? 'redis-store' : installed} ${program}`;
  return nodeCommand(fileURLToPath(new URL(`../${FILES[program]}`, import.meta.url)));
};

/**
 * Returns the shell command that runs the `synod` admin CLI (`@synod/operator`) from the current directory, for use in hints to the user.
 */
export const synodText = (): string => {
  if (installed !== undefined) return `npx ${installed === 'synod' ? installed : '@synod/operator'}`;
  return nodeCommand(join(createRequire(import.meta.url).resolve('@synod/operator'), '../../bin/synod.js'));
};
