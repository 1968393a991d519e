/** Builds the published contents of every `@synod/NAME`: bundles, source maps and declarations. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { makeLivePage } from '../playground/dashboard-page.js';
import { compile } from '../workspace/compile.js';
import { packageNames, root } from '../workspace/packages.js';
import { bundle } from './bundle.js';
import { declarations } from './declarations.js';
import { evaluateOnce } from './evaluate-once.js';

/** Bundles packages that are already compiled. Returns, by package name, a map from the path below `dist` to the text. */
export const bundlePackages = async () => {
  const bundles = await Promise.all(packageNames().map(async (name) => ({ name, chunks: await bundle(name) })));
  const hash = createHash('sha256');
  for (const { chunks } of bundles) for (const { fileName, code } of chunks) hash.update(`${fileName}\0${code}\0`);
  const build = hash.digest('hex').slice(0, 16);

  return new Map(
    bundles.map(({ name, chunks }) => {
      const files = declarations(name);
      for (const { fileName, code, map } of chunks) {
        files.set(fileName, evaluateOnce(code, `${build}/${name}/${fileName}`));
        if (map !== undefined) files.set(`${fileName}.map`, map);
      }
      return [name, files];
    }),
  );
};

/** Compiles the published packages, which is quick if they are up to date, and bundles them. `flags` are for the compiler. */
export const buildPackages = async (flags) => {
  const folders = packageNames().map((name) => `packages/${name}`);
  if (compile(folders, flags) !== 0) process.exit(1);
  await makeLivePage(join(root, 'packages/operator/page'));
  return bundlePackages();
};
