/**
 * Bundles the compiled modules of one package into a file per entry point and a few shared chunks, because Node spends about a millisecond on every
 * module it loads. Everything outside the package stays an import.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';
import { pathsIn, readPackage, root } from '../workspace/packages.js';
import { thinSourceMap } from './thin-source-map.js';

/** The operator's generated page, which ships beside `dist`. */
const PAGE_MODULE = '../../page/live.js';

const withoutComments = (code) => code.replace(/^\s*(\/\/|\/\*|\*).*$/gm, '');

/** A module that has code and no exports is started by its path: a command, or a worker thread. */
const isProgram = (code) => !/^export (?!\{\};)/m.test(code) && code.replace('export {};', '').trim() !== '';

/** Loads a compiled module with its source map, so that the bundle's map leads to the TypeScript sources and contains them. */
const loadWithSources = (file) => {
  const map = JSON.parse(readFileSync(`${file}.map`, 'utf8'));
  const sourcesContent = map.sources.map((source) => readFileSync(join(dirname(file), source), 'utf8'));
  return { code: readFileSync(file, 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, ''), map: { ...map, sourcesContent } };
};

/** Returns the chunks of `@synod/NAME` as `{ fileName, code, map }`, with file names relative to its `dist`. */
export const bundle = async (name) => {
  const folder = join(root, 'packages', name);
  const dist = join(folder, 'dist');
  const modules = new Map(pathsIn(dist, '.js').map((path) => [path, withoutComments(readFileSync(join(dist, path), 'utf8'))]));
  const where = (matches) => [...modules.keys()].filter((path) => matches(modules.get(path)));
  const exported = Object.values(readPackage(name).exports).map((entry) => entry.default.replace('./dist/', ''));
  const entries = [...new Set([...exported, ...where(isProgram)])];
  // These find other files relative to their own URL, so they must keep their paths.
  const pinned = where((code) => code.includes('import.meta') || code.includes(PAGE_MODULE));

  const build = await rolldown({
    cwd: folder,
    input: Object.fromEntries(entries.map((path) => [path.slice(0, -'.js'.length), join(dist, path)])),
    external: /^(?![./]|[A-Za-z]:[\\/])/,
    platform: 'neutral',
    preserveEntrySignatures: 'strict',
    tsconfig: false,
    logLevel: 'warn',
    checks: { pluginTimings: false },
    plugins: [
      {
        name: 'compiled modules',
        buildStart() {
          // Being an entry point separates a module from its importers.
          for (const path of pinned) this.emitFile({ type: 'chunk', id: join(dist, path), preserveSignature: 'allow-extension' });
        },
        resolveId: (id) => (id === PAGE_MODULE ? { id, external: true } : null),
        load: (id) => (id.startsWith(dist) ? loadWithSources(id) : null),
      },
    ],
  });
  const { output } = await build.generate({
    dir: dist,
    chunkFileNames: ({ moduleIds }) => pinned.find((path) => moduleIds.includes(join(dist, path))) ?? 'chunks/[name].js',
    sourcemap: true,
    minifyInternalExports: false,
    // The declarations and the source maps have the comments.
    comments: { jsdoc: false },
  });
  await build.close();

  // Without the empty files that only re-export a pinned module.
  const isUsed = ({ fileName, moduleIds, isDynamicEntry }) => moduleIds.length > 0 || isDynamicEntry || entries.includes(fileName);
  const chunks = output.filter((chunk) => chunk.type === 'chunk' && isUsed(chunk));
  for (const path of pinned) {
    const { fileName } = chunks.find(({ moduleIds }) => moduleIds.includes(join(dist, path)));
    if (fileName !== path) throw new Error(`@synod/${name}: ${path} depends on its own path, but was bundled into ${fileName}`);
  }
  return chunks.map(({ fileName, code, map }) => ({ fileName, code, map: map ? thinSourceMap(code, map) : undefined }));
};
