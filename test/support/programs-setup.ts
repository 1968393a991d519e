import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { type Plugin, rolldown } from 'rolldown';
import { BUNDLED, built, builtBench } from './program.js';

const PROGRAMS = ['cli', 'command', 'demo', 'main', 'members', 'start'];
const BENCH = { main: 'main.js', worker: 'worker.js', 'job-worker': 'queue/job-worker.js' };

/** Packages with native addons, which they find relative to their own files. */
const NATIVE = ['classic-level', 'fs-native-extensions', 'zeromq'];

/** Makes a bundled module resolve packages from its original location. */
const originalLocations: Plugin = {
  name: 'original-locations',
  transform: (code, id) => code.replaceAll('createRequire(import.meta.url)', `createRequire('${pathToFileURL(id).href}')`),
  resolveId: (id, importer) =>
    importer !== undefined && NATIVE.includes(id)
      ? { id: pathToFileURL(createRequire(importer).resolve(id)).href, external: true }
      : undefined,
};

/**
 * Global setup: bundles the built programs. The store loads a thousand modules, which takes most of the time of a short-lived process, and
 * the tests start hundreds of them.
 */
export const setup = async (): Promise<void> => {
  const input = Object.fromEntries([
    ...PROGRAMS.map((name) => [name, built(`${name}.js`)]),
    ...Object.entries(BENCH).map(([name, file]) => [`bench/${name}`, builtBench(file)]),
  ]);
  const bundle = await rolldown({ input, platform: 'node', plugins: [originalLocations], logLevel: 'warn' });
  // A program that starts another looks for it one folder up.
  await bundle.write({ dir: BUNDLED, chunkFileNames: 'chunks/[name].js' });
  await bundle.close();
};
