import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Makes `folder` a project, and returns a main script in it that runs `program`. A node without SYNOD_DATA keeps its data in the project of
 * its main script, which would otherwise be this repository.
 */
export const launcherIn = (folder: string, program: string): string => {
  const script = join(folder, basename(program));
  // A running process may be about to read it.
  if (existsSync(script)) return script;
  writeFileSync(join(folder, 'package.json'), '{}');
  writeFileSync(script, `import '${pathToFileURL(program)}';`);
  return script;
};
