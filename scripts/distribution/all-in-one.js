/** Builds the `dist` of the package `synod`: the files of every `@synod/NAME` in `dist/NAME`, with relative imports between them. */
import { cpSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readPackage, root, specifierOf, writeFiles } from '../workspace/packages.js';

/** The file below `dist` that an import such as `@synod/core/testing` leads to. */
const fileOf = (specifier) => {
  const [, name, ...path] = specifier.split('/');
  const entry = readPackage(name).exports[['.', ...path].join('/')];
  if (entry === undefined) throw new Error(`nothing exports ${specifier}`);
  return posix.join(name, entry.default.replace('./dist/', ''));
};

const withRelativeImports = (text, file) =>
  text.replace(/^(?!\s*\*).*@synod\/.*$/gm, (line) =>
    line.replace(
      /(\bfrom |\bimport\(|^import )(['"])(@synod\/[^'"]+)\2/g,
      (_, keyword, quote, specifier) => `${keyword}${quote}${specifierOf(file, fileOf(specifier))}${quote}`,
    ),
  );

/** Moves the sources of a map from `dist/src`, which all packages would share, to `dist/NAME/src`. */
const withSourcesInside = (text) => {
  const map = JSON.parse(text);
  return JSON.stringify({ ...map, sources: map.sources.map((source) => source.replace('../', '')) });
};

/**
 * The declarations of an entry point. Classes with private members are nominal types, so a project that mixes both kinds of package needs one
 * declaration of each. Of two `export *` with the same names the compiler keeps the first, and it skips one that does not resolve.
 */
const entryDeclarations = (specifier, own) => `// @ts-ignore The separate package, if it is installed.
export * from '${specifier}';
// @ts-ignore Otherwise the copy in this package.
export * from './${own}';
`;

/** `packages`: the result of `buildPackages`. */
export const writeAllInOne = (packages, dist) => {
  const files = new Map();
  for (const [name, own] of packages) {
    for (const [path, text] of own) {
      const file = posix.join(name, path);
      files.set(file, path.endsWith('.map') ? withSourcesInside(text) : withRelativeImports(text, file));
    }
    for (const [path, { types }] of Object.entries(readPackage(name).exports)) {
      const file = types.replace('./dist', name);
      files.set(file.replace(/\.d\.ts$/, '.own.d.ts'), files.get(file));
      files.set(file, entryDeclarations(path.replace('.', `@synod/${name}`), `${posix.basename(file, '.d.ts')}.own.js`));
    }
  }
  writeFiles(dist, files);
  // The operator's code finds its page one folder above its own.
  for (const part of ['page', 'monitoring']) cpSync(join(root, 'packages/operator', part), join(dist, part), { recursive: true });
};
