import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const FILES = { node: 'main.js', members: 'members.js', cli: 'cli.js' } as const;

/** The installed package that contains this file, if any. `synod` has the same commands as the packages that it bundles. */
const installed = ['@synod/redis-store', 'synod'].find((name) => import.meta.url.includes(`/node_modules/${name}/`));

const node = (file: string): string => {
  const near = relative(process.cwd(), file);
  return `node ${near.startsWith('..') ? file : near}`;
};

/** Returns the command line that runs another program of the store from the current directory. */
export const commandText = (program: keyof typeof FILES): string => {
  // With an unscoped name npx could fetch a third party's package, so use one only if `synod` is installed.
  if (installed !== undefined) return `npx ${installed === 'synod' ? 'redis-store' : installed} ${program}`;
  return node(fileURLToPath(new URL(`../${FILES[program]}`, import.meta.url)));
};

/** Returns the command line that runs the CLI of `@synod/operator` from the current directory. */
export const synodText = (): string => {
  if (installed !== undefined) return `npx ${installed === 'synod' ? installed : '@synod/operator'}`;
  return node(join(createRequire(import.meta.url).resolve('@synod/operator'), '../../bin/synod.js'));
};
