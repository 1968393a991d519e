import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Plugin, rolldown } from 'rolldown';
import { rxjsModules } from '../support/bundle.js';
import { codeCache } from '../support/code-cache.js';
import { offsetIn, SYNC_SITES, sourcePath } from './sync-sites.js';

/** This package finds its native addon next to its own files. */
const NATIVE = 'fs-native-extensions';

/** Lower values for the sizes at which the product changes its behaviour, which keep the traces small. */
const THRESHOLDS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'storage-file/log/checkpoint-store': { SYNC_INTERVAL_BYTES: 4096 },
  'storage-file/log/log-writer': { LARGE_FRAME_BYTES: 1024 },
  'sqlite/incoming-file': { SYNC_INTERVAL_BYTES: 16_384 },
  'sqlite/wal-checkpointer': { CHECKPOINT_THRESHOLD_FRAMES: 32 },
};

const instrument = (module: string): string | undefined => {
  const sites = Object.entries(SYNC_SITES).filter(([, site]) => site.module === module);
  const thresholds = Object.entries(THRESHOLDS[module] ?? {});
  if (sites.length + thresholds.length === 0) return undefined;
  let source = readFileSync(sourcePath(module), 'utf8');
  const located = sites.map(([name, site]) => ({ ...site, name, offset: offsetIn(source, site) })).filter(({ offset }) => offset >= 0);
  for (const { name, code, without, offset } of located.sort((a, b) => b.offset - a.offset)) {
    const choice = `(process.env.OMITTED_SYNC === ${JSON.stringify(name)} ? ${without} : ${code})`;
    source = source.slice(0, offset) + choice + source.slice(offset + code.length);
  }
  for (const [name, value] of thresholds) {
    if (!source.includes(`const ${name} = `)) throw new Error(`${module} has no constant ${name}`);
    source = source.replace(new RegExp(`const ${name} = .*`), `const ${name} = ${value};`);
  }
  return source;
};

const productPlugin: Plugin = {
  name: 'product',
  resolveId: (id, importer) =>
    importer !== undefined && id === NATIVE ? { id: pathToFileURL(createRequire(importer).resolve(id)).href, external: true } : undefined,
  load: {
    filter: { id: /\/packages\/[\w-]+\/dist\// },
    handler: (id) => {
      const source = instrument(id.replace(/^.*\/packages\/([\w-]+)\/dist\/(.*)\.js$/, '$1/$2'));
      const code = (source ?? readFileSync(id, 'utf8'))
        .replaceAll('import.meta.url', `'${pathToFileURL(id).href}'`)
        .replaceAll(/process\.platform|builtin\('node:os'\)\.platform\(\)/g, 'process.env.FORCED_PLATFORM');
      return { code, moduleType: source === undefined ? 'js' : 'ts' };
    },
  },
};

/**
 * Bundles `program.ts` with the product into `directory`, so that it starts quickly under strace. In the bundle, the environment variable
 * `FORCED_PLATFORM` replaces the platform that the product sees, and `OMITTED_SYNC` names one of `SYNC_SITES` to leave out.
 */
export const bundleProgram = async (directory: string): Promise<string> => {
  const input = fileURLToPath(new URL('program.ts', import.meta.url));
  const plugins = [productPlugin, rxjsModules, codeCache({ directory: `${directory}/scripts`, hasPrograms: true })];
  const bundle = await rolldown({ input, platform: 'node', plugins, tsconfig: false, logLevel: 'warn' });
  await bundle.write({ dir: directory, entryFileNames: '[name].mjs', chunkFileNames: '[name].mjs', comments: false });
  await bundle.close();
  return `${directory}/program.mjs`;
};
