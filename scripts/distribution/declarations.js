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

/** A member with the tag `@internal`: its comment, its name, and its lines up to the one that closes it. */
const INTERNAL_MEMBER =
  /^( +)\/\*\*(?:(?!\*\/).|\n)*@internal\b(?:(?!\*\/).|\n)*\*\/\n\1(?!constructor)(?:readonly )?(\w+)(?:.*;\n|.*\n(?:\1 .*\n)*\1\S.*;\n)/gm;

/** The declarations of the types that applications use. */
const APPLICATION_API = /^core\/(api\/|operations\/backup\/restore-node)/;

/** Editors ignore `@internal`, and would offer such members. Those that other declarations select by name must stay. */
const withoutInternalMembers = (text, others) =>
  text.replace(INTERNAL_MEMBER, (member, _, name) => (others.some((other) => other.includes(`'${name}'`)) ? member : ''));

const declarationOf = (name, path) => {
  const text = readFileSync(join(root, 'packages', name, 'dist', path), 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, '');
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
  const all = [...texts.values()];
  for (const [path, text] of texts) if (APPLICATION_API.test(`${name}/${path}`)) texts.set(path, withoutInternalMembers(text, all));
  return texts;
};
