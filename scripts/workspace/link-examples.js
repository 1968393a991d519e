/** Lets the examples import `synod` in this workspace, as they do in a user's project. */
import { existsSync, lstatSync, mkdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { packageNames, readSynod, root } from './packages.js';

/**
 * Writes `examples/node_modules/synod`, whose `dist/NAME` is a link to `packages/NAME/dist`. Node.js and the compiler follow links, so
 * `synod/NAME` and `@synod/NAME` are the same module. The root package cannot serve instead: its `dist` is a bundled copy.
 */
export const linkExamples = () => {
  const folder = join(root, 'examples/node_modules/synod');
  const dist = join(folder, 'dist');
  const { name, type, exports } = readSynod();
  mkdirSync(dist, { recursive: true });
  const [file, manifest] = [join(folder, 'package.json'), JSON.stringify({ name, type, exports })];
  // The compiler checks every example again once this file is newer than its output.
  if (!existsSync(file) || readFileSync(file, 'utf8') !== manifest) writeFileSync(file, manifest);
  for (const each of packageNames()) {
    const link = join(dist, each);
    if (existsSync(link)) continue;
    // A link dangles until its package is built or, on Windows, after the checkout has moved.
    if (lstatSync(link, { throwIfNoEntry: false })) unlinkSync(link);
    symlinkSync(relative(dist, join(root, 'packages', each, 'dist')), link, 'junction');
  }
};
