import { mkdirSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ReleasedBuild } from '../../released/released-build.js';
import { BUNDLED } from '../../support/program.js';
import { image } from '../support/files.js';
import type { Image } from './container-runtime.js';

const SYSTEM_PATH = `${dirname(process.execPath)}:/usr/bin:/bin`;
const SYNOD = 'packages/operator/bin/synod.js';

const inRepository = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

/** Creates the folder of an installed program. */
const install = (folder: string, dist: string, synod: string): string => {
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(dist, join(folder, 'dist'));
  symlinkSync(synod, join(folder, 'node_modules/.bin/synod'));
  return folder;
};

/** The last stage of the store's Dockerfile. */
const storeIn = (folder: string): Image => {
  const { command, directory, variables } = image();
  const env = { ...variables, PATH: variables.PATH!.replace('$PATH', SYSTEM_PATH) };
  return { command, workdir: directory, env, mounts: { [directory]: folder } };
};

/** Returns a path in the build of the last release. */
export const inRelease = (path: string): string => fileURLToPath(ReleasedBuild.last().url(path));

/** Returns the images by name. The tags 1 and 2 have the same program. */
export const imagesIn = (directory: string): Readonly<Record<string, Image>> => {
  const released = storeIn(install(join(directory, 'released'), inRelease('packages/redis-store/dist'), inRelease(SYNOD)));
  const program = (name: string, path: string): Image => ({
    command: ['node', `dist/${basename(path)}`],
    workdir: '/app',
    env: { PATH: `/app/node_modules/.bin:${SYSTEM_PATH}` },
    mounts: { '/app': install(join(directory, name), inRepository(dirname(path)), inRepository(SYNOD)) },
  });
  const store = storeIn(install(join(directory, 'store'), BUNDLED, inRepository(SYNOD)));
  const chat = program('chat', 'examples/chat/src/node.ts');
  const list = program('list', 'test/deploy/kubernetes/list-program.mjs');
  return {
    'store:released': released,
    'store:1': store,
    'store:2': store,
    'store:broken': { ...store, command: ['node', 'missing.js'] },
    'chat:1': chat,
    'chat:2': chat,
    'list:1': list,
    'list:2': list,
    'sql:1': program('sql', 'test/deploy/kubernetes/sql-server.mjs'),
  };
};
