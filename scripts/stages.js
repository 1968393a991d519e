/**
 * Finds the protocols that the playground can show: every package that exports a `ProtocolAdapter` from its `./simulation` has one. Writes a module that
 * names them all, so that the page is made of these alone.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageNames, readPackage, root } from './packages.js';

const isStage = (value) => typeof value?.stage === 'function' && typeof value.cellsIn === 'function';

/** Those that say no place come last. */
const placeOf = ({ place = Number.POSITIVE_INFINITY }) => place;

export const findStages = async (file) => {
  const found = [];
  for (const name of packageNames()) {
    const simulation = readPackage(name).exports?.['./simulation']?.default;
    if (simulation === undefined) continue;
    const exported = await import(pathToFileURL(join(root, 'packages', name, simulation)).href);
    for (const [as, stage] of Object.entries(exported)) if (isStage(stage)) found.push({ as, stage, from: join('..', name, simulation) });
  }
  found.sort((a, b) => placeOf(a.stage) - placeOf(b.stage) || (a.stage.name < b.stage.name ? -1 : 1));
  const text = `// Written by scripts/stages.js.
${found.map(({ as, from }) => `import { ${as} } from '${from.replaceAll('\\', '/')}';\n`).join('')}
export const STAGES = [${found.map(({ as }) => as).join(', ')}];
`;
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
};
