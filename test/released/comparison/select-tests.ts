import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** The test folders that use several packages together. The other folders without a package test the repository and its tools. */
const PRODUCT_FOLDERS = ['conformance', 'examples', 'matrix', 'restore'];

const RELATIVE_IMPORT = /^(?:import|export) (?:([^;'=]*?) from )?'(\.[^']+)';/gm;
const SOURCE_PATH = /['`][^'`\n]*packages\/[^'`\n]*\/src\b/;
const TYPE_OR_CONSTANT = /^(type .*|[A-Z][A-Z\d_]*)?$/;
/** The shared fixtures, which use internals to build clusters and to find ports. */
const SUPPORT = /\/support\/|\/(support|actor-cluster)\.ts$/;

const importsCode = (clause: string): boolean => clause.split(/[{},]/).some((name) => !TYPE_OR_CONSTANT.test(name.trim()));

const usesInternals = (root: string, test: string): boolean => {
  const files = new Set([test]);
  for (const file of files) {
    const source = readFileSync(join(root, file), 'utf8');
    if (SOURCE_PATH.test(source.replace(RELATIVE_IMPORT, ''))) return true;
    for (const [, clause = '*', path = ''] of source.matchAll(RELATIVE_IMPORT)) {
      if (clause.startsWith('type ')) continue;
      const target = posix.join(posix.dirname(file), path).replace(/\.js$/, '.ts');
      if (target.startsWith('packages/')) {
        if (importsCode(clause)) return true;
      } else if (!SUPPORT.test(target) && existsSync(join(root, target))) files.add(target);
    }
  }
  return false;
};

const isPublished = (root: string, name: string): boolean => {
  const manifest = join(root, 'packages', name, 'package.json');
  return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).private !== true;
};

/**
 * Returns a checkout's tests of the public API: the product's test files that, together with their own helpers, reach the packages only
 * through entry points. They may import internal types and constants.
 */
export const publicTestsOf = (root: string): readonly string[] =>
  readdirSync(join(root, 'test'))
    .filter((folder) => PRODUCT_FOLDERS.includes(folder) || isPublished(root, folder))
    .flatMap((folder) =>
      readdirSync(join(root, 'test', folder), { recursive: true }).map((path) => `test/${folder}/${path}`.replaceAll('\\', '/')),
    )
    .filter((file) => file.endsWith('.test.ts') && !usesInternals(root, file))
    .sort();
