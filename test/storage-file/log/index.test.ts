import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const source = (path: string): string => fileURLToPath(new URL(`../../../packages/${path}`, import.meta.url));

/** Returns the source file of an entry point such as `@synod/core/storage`, or undefined for other modules. */
const entryCalled = (name: string): string | undefined => {
  const [, packageName, path = ''] = /^@synod\/([\w-]+)(\/.+)?$/.exec(name) ?? [];
  return packageName === undefined ? undefined : source(`${packageName}/src${path}${path.startsWith('/internal/') ? '' : '/index'}.ts`);
};

const IMPORT = /(?:^(?:import|export) (?:[\w\s{},*$]* from )?|\bimport\(|\brequire\()['"]([^'"]+)['"]/gm;

/** Returns all transitive imports of `entry`, including type imports: paths of source files, and names of dependencies. */
const reachableFrom = (entry: string): Set<string> => {
  const reached = new Set<string>();
  const visit = (module: string): void => {
    if (reached.has(module)) return;
    reached.add(module);
    if (!module.endsWith('.ts')) return;
    const imports = readFileSync(module, 'utf8').matchAll(IMPORT);
    for (const [, name = ''] of imports) {
      visit(name.startsWith('.') ? fileURLToPath(new URL(name.replace(/\.js$/, '.ts'), `file://${module}`)) : (entryCalled(name) ?? name));
    }
  };
  visit(entry);
  return reached;
};

const namesOf = (modules: Set<string>): string[] => [...modules].filter((module) => !module.endsWith('.ts')).sort();

test('@synod/storage-file/log imports no Node module, so it runs in a browser', () => {
  const reached = reachableFrom(source('storage-file/src/log/index.ts'));
  expect(namesOf(reached)).toEqual([
    '@exodus/bytes/encoding-lite.js',
    '@noble/hashes/blake3.js',
    '@noble/hashes/utils.js',
    'fflate/browser',
    'inversify',
    'msgpackr',
    'rxjs',
    'tinyqueue',
  ]);
  expect(reached).toContain(source('storage-file/src/log/recovery.ts'));
  expect(reached).toContain(source('core/src/storage/disk.ts'));
});

test('the same search finds the Node modules that @synod/storage-file imports', () => {
  const names = namesOf(reachableFrom(source('storage-file/src/index.ts')));
  expect(names).toEqual(expect.arrayContaining(['node:fs', 'node:fs/promises', 'fs-native-extensions']));
});
