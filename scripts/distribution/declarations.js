/** The type declarations of a package, as they are published. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readPackage, root, specifierOf } from '../workspace/packages.js';

/** Core's `Part`, an interface that extends Inversify's `ContainerModule` and adds nothing. */
const PART = 'wiring/node-module.d.ts';

/**
 * An application's own declarations name the types that our functions return, and the compiler refuses a name from a package that the application
 * does not list (TS2742). So our declarations say `Part` for `ContainerModule`, except where they need the class.
 */
const withParts = (text, from) => {
  const renamed = text
    .replaceAll('import("inversify").ContainerModule', 'ContainerModule')
    .replace(/^(?!import |\s*\/?\*).*$/gm, (line) => line.replace(/(?<!extends |typeof )\bContainerModule\b/g, 'Part'));
  return renamed === text || /^import .*\bPart\b/m.test(text) ? renamed : `import type { Part } from '${from}';\n${renamed}`;
};

const INTERNAL_TAG = '@deprecated Internal to Synod.';

/** The tag `@internal` in a comment and, if that comment belongs to an `export { … }`, the rest of that statement up to its last name. */
const INTERNAL = /(?<=\* )@internal\b(?:(.*\*\/\nexport (?:type )?\{)([^}]+))?/g;

/** Editors ignore `@internal`, but they strike out a deprecated name and list it last. In a list of exports, each name needs its own tag. */
const withInternalsDeprecated = (text) =>
  text.replace(INTERNAL, (_, opening, names) =>
    names === undefined ? INTERNAL_TAG : `@internal${opening}${names.replace(/[\w$][^,]*/g, `\n/** ${INTERNAL_TAG} */\n$&`)}`,
  );

const declarationOf = (name, path) => {
  const built = readFileSync(join(root, 'packages', name, 'dist', path), 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, '');
  const text = withInternalsDeprecated(built);
  if (name !== 'core') return withParts(text, '@synod/core');
  return path === PART ? text : withParts(text, specifierOf(path, PART.replace('.d.ts', '.js')));
};

/** An import, re-export or augmentation of one of the package's own modules, outside a comment. */
const OWN_MODULE = /^\s*\/?\*.*|\b(?:from |import[ (]|module )['"](\.[^'"]+)\.js['"]/gm;

/**
 * Returns the declarations that the entry points reach, as a map from the path below `dist` to the text. The others are more than half of the
 * files, and the time of an installation grows with their number.
 */
export const declarations = (name) => {
  const paths = new Set(Object.values(readPackage(name).exports).map(({ types }) => types.replace('./dist/', '')));
  const texts = new Map();
  for (const path of paths) {
    const text = declarationOf(name, path);
    texts.set(path, text);
    for (const [, module] of text.matchAll(OWN_MODULE)) if (module !== undefined) paths.add(posix.join(path, '..', `${module}.d.ts`));
  }
  return texts;
};
