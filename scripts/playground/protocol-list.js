/**
 * Writes the module that lists the playground's protocols: every `ProtocolAdapter` that a package exports from `./internal/simulation`. It imports
 * them by name, so that the page bundles no other export.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageNames, readPackage, root } from '../workspace/packages.js';

const isProtocolAdapter = (value) => typeof value?.stage === 'function' && typeof value.cellsIn === 'function';

/** Adapters without a `place` come last. */
const placeOf = ({ place = Number.POSITIVE_INFINITY }) => place;

export const writeProtocolList = async (file) => {
  const found = [];
  for (const name of packageNames()) {
    const simulation = readPackage(name).exports?.['./internal/simulation']?.default;
    if (simulation === undefined) continue;
    const exported = await import(pathToFileURL(join(root, 'packages', name, simulation)).href);
    for (const [as, stage] of Object.entries(exported))
      if (isProtocolAdapter(stage)) found.push({ as, stage, from: join('..', name, simulation) });
  }
  found.sort((a, b) => placeOf(a.stage) - placeOf(b.stage) || (a.stage.name < b.stage.name ? -1 : 1));
  const text = `// Written by scripts/playground/protocol-list.js.
${found.map(({ as, from }) => `import { ${as} } from '${from.replaceAll('\\', '/')}';\n`).join('')}
export const STAGES = [${found.map(({ as }) => as).join(', ')}];
`;
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
};
