/** The type declarations of a package, as they are published. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathsIn, root, specifierOf } from '../packages.js';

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

/** A map from the path below `dist` to the text. */
export const declarations = (name) => {
  const dist = join(root, 'packages', name, 'dist');
  return new Map(
    pathsIn(dist, '.d.ts').map((path) => {
      const text = readFileSync(join(dist, path), 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, '');
      if (name !== 'core') return [path, withParts(text, '@synod/core')];
      return [path, path === PART ? text : withParts(text, specifierOf(path, PART.replace('.d.ts', '.js')))];
    }),
  );
};
