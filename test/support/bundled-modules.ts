/**
 * Node needs more than a second to load the thousand modules behind `@synod/core`, and the e2e tests start hundreds of processes and
 * threads. This module bundles the packages, and writes a substitute for each of their modules that re-exports its part of a bundle.
 * `load-bundled-modules.cjs` makes Node load the substitutes. Every import keeps its URL, so a process has one instance of each module.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { transformSync } from 'rolldown/utils';
import { codeCache } from './code-cache.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const PACKAGES = join(ROOT, 'packages');
const FOLDER = join(ROOT, 'test/dist/modules');

/** Tests replace functions of these modules, which a cached script would not see. */
const MOCKED_MODULE = /^node:(child_process|dns|fs|net)\b/;
const CODE_CACHE = codeCache({
  directory: join(FOLDER, 'scripts'),
  excludes: ({ imports }) => imports.some((id) => MOCKED_MODULE.test(id)),
});

interface Manifest {
  readonly private?: boolean;
  readonly exports: Readonly<Record<string, { readonly default: string }>>;
}

/** Dependencies that consist of many modules, each with the only one that the packages import. */
const LIBRARIES = ['inversify/lib/index.js', 'zod/index.js'];
const COMMON_JS_LIBRARIES = ['@opentelemetry/api/build/src/index.js', '@prometheus-io/client/index.js'];

/** Imports and re-exports of a package's own modules, as the compiler writes them. A list of names may contain comments. */
const STATIC_IMPORT = /^(?:(?:import|export) (?:[^'\n]*|\{(?:[^}/]|\/\*(?:[^*]|\*(?!\/))*\*\/)*\} )from |import )'(\.[^']+)'/gm;
const DYNAMIC_IMPORT = /\bimport\('(\.[^']+)'\)/g;

/** Returns the name of each module's bundle. Modules share one if the same entry points of their package load them. */
const assignBundles = (): ReadonlyMap<string, string> => {
  const bundles = new Map<string, string>();
  for (const name of readdirSync(PACKAGES)) {
    const manifest = JSON.parse(readFileSync(join(PACKAGES, name, 'package.json'), 'utf8')) as Manifest;
    const entries = Object.values(manifest.private ? {} : manifest.exports).map((entry) => join(PACKAGES, name, entry.default));
    for (const [index, entry] of entries.filter((file) => existsSync(file)).entries()) {
      const files = new Set([entry]);
      for (const file of files) {
        bundles.set(file, `${bundles.get(file) ?? name}-${index}`);
        for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(STATIC_IMPORT)) files.add(join(dirname(file), path));
      }
    }
  }
  return bundles;
};

/** Loads a module so that it finds its files and its lazy imports from its original location. */
const load = (file: string): string => {
  const url = pathToFileURL(file);
  const code = readFileSync(file, 'utf8').replace(DYNAMIC_IMPORT, (_, path: string) => `import("${new URL(path, url)}")`);
  return code.includes('import.meta') ? transformSync(file, code, { define: { 'import.meta.url': `"${url}"` } }).code : code;
};

const write = (file: string, code: string): void => {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, code);
};

const substituteOf = (file: string): string => join(FOLDER, 'substitutes', pathToFileURL(file).pathname);

const bundlePackages = async (): Promise<void> => {
  const bundles = assignBundles();
  const { output } = await build({
    input: Object.fromEntries([...bundles.keys()].map((file, index) => [`module-${index}`, file])),
    external: /^(?![./]|[A-Za-z]:\\)/,
    platform: 'neutral',
    tsconfig: false,
    treeshake: false,
    preserveEntrySignatures: 'allow-extension',
    logLevel: 'silent',
    plugins: [{ name: 'original-locations', load }, CODE_CACHE],
    write: false,
    output: {
      chunkFileNames: '[name].js',
      keepNames: true,
      comments: false,
      codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: (file) => bundles.get(file) }] },
    },
  });
  const chunks = output.filter((chunk) => chunk.type === 'chunk');
  const imported = new Set(chunks.flatMap(({ imports }) => imports));
  const folder = pathToFileURL(FOLDER);
  for (const { fileName, code, exports, isEntry, facadeModuleId, moduleIds } of chunks) {
    // Most entries only re-export from a bundle, but a small bundle can be an entry itself.
    const isBundle = moduleIds.length > 0 || imported.has(fileName);
    if (isBundle) write(join(FOLDER, fileName), code);
    if (!isEntry) continue;
    const substitute = isBundle ? `export { ${exports} } from "${folder}/${fileName}";` : code.replaceAll('"./', `"${folder}/`);
    write(substituteOf(facadeModuleId as string), substitute);
  }
};

const libraryFile = (path: string): string => realpathSync(join(ROOT, 'node_modules', path));

const bundleLibrary = (path: string): Promise<unknown> => {
  const input = libraryFile(path);
  const output = { file: substituteOf(input), keepNames: true, comments: false };
  return build({ input, platform: 'node', logLevel: 'silent', plugins: [CODE_CACHE], output });
};

const writeScript = (path: string, code: string): void =>
  write(`${substituteOf(libraryFile(path))}.script`, `(function (module, exports, require) {${code}\n})`);

/** Bundles a CommonJS library without its dependencies, which other modules may share. */
const bundleCommonJs = async (path: string): Promise<void> => {
  const options = { input: libraryFile(path), platform: 'node', external: /^(?![./]|[A-Za-z]:\\)/, logLevel: 'silent' } as const;
  const { output } = await build({ ...options, write: false, output: { format: 'cjs', keepNames: true, comments: false } });
  writeScript(path, output[0].code);
};

/** RxJS ships a bundle of itself. */
const copyRxjsBundle = (): void => {
  writeScript('rxjs/dist/cjs/index.js', readFileSync(libraryFile('rxjs/dist/bundles/rxjs.umd.js'), 'utf8'));
  writeScript('rxjs/dist/cjs/operators/index.js', "module.exports = require('../index.js').operators;");
};

export const bundleModules = async (): Promise<void> => {
  rmSync(FOLDER, { recursive: true, force: true });
  copyRxjsBundle();
  await Promise.all([bundlePackages(), ...LIBRARIES.map(bundleLibrary), ...COMMON_JS_LIBRARIES.map(bundleCommonJs)]);
};
