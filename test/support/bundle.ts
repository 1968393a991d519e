import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Plugin, rolldown } from 'rolldown';
import { codeCache } from './code-cache.js';

/** Packages with native addons, which they find relative to their own files. */
const NATIVE = /^(classic-level|fs-native-extensions|zeromq)$/;

/** The ways in which a module creates a `require` for its own location. */
const OWN_REQUIRE = /(createRequire|requireFrom)\((?:typeof __filename === 'string' \? __filename : )?import\.meta\.url\)/g;

/** Makes a bundled module resolve packages from its original location. */
const originalLocations: Plugin = {
  name: 'original-locations',
  transform: {
    filter: { code: 'import.meta.url)' },
    handler: (code, id) => code.replace(OWN_REQUIRE, (_, create) => `${create}(${JSON.stringify(pathToFileURL(id).href)})`),
  },
  resolveId: {
    filter: { id: NATIVE },
    handler: (id, importer) => ({ id: pathToFileURL(createRequire(importer as string).resolve(id)).href, external: true }),
  },
};

/** Takes RxJS from its ES modules, of which a bundle keeps only the parts in use. Its CommonJS build would be evaluated whole. */
export const rxjsModules: Plugin = {
  name: 'rxjs-modules',
  resolveId: {
    filter: { id: /^rxjs(\/operators)?$/ },
    handler: (id, importer) =>
      createRequire(importer as string)
        .resolve(id)
        .replace('/dist/cjs/', '/dist/esm5/'),
  },
};

/** A build of an earlier release lacks the operator's live page, which a node imports only when a browser requests it. */
const optionalLivePage: Plugin = {
  name: 'optional-live-page',
  resolveId: {
    filter: { id: /\/page\/live\.js$/ },
    handler: (id, importer) => (existsSync(join(importer as string, '..', id)) ? null : { id, external: true }),
  },
};

/** Bundles built programs into `directory`. `programs` maps the name of each bundle, without `.js`, to the path of its entry module. */
export const bundlePrograms = async (programs: Readonly<Record<string, string>>, directory: string): Promise<void> => {
  const scripts = join(directory, 'scripts');
  rmSync(scripts, { recursive: true, force: true });
  const plugins = [originalLocations, rxjsModules, optionalLivePage, codeCache({ directory: scripts, hasPrograms: true })];
  const bundle = await rolldown({ input: programs, platform: 'node', plugins, logLevel: 'warn', checks: { pluginTimings: false } });
  // A program that starts another looks for it one folder up.
  await bundle.write({ dir: directory, chunkFileNames: 'chunks/[name].js', comments: false });
  await bundle.close();
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
};
