import { cpSync, existsSync, symlinkSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

/**
 * Fills `target` with the release's checkout, in which the packages and all dependencies are the current ones. pnpm's links are relative,
 * so their copies resolve to the packages in `target`.
 */
export const combineCheckouts = (release: string, current: string, target: string): void => {
  const replaced: string[] = [];
  const keep = (source: string): boolean => {
    const path = relative(release, source);
    // An example keeps its links, because the current one may depend on other packages.
    if (path.startsWith('examples')) return true;
    const isReplaced = (path === 'packages' || basename(path) === 'node_modules') && existsSync(join(current, path));
    if (isReplaced) replaced.push(path);
    return !isReplaced;
  };
  const options = { recursive: true, verbatimSymlinks: true };
  cpSync(release, target, { ...options, filter: keep });
  for (const path of replaced)
    if (path === 'node_modules') symlinkSync(join(current, path), join(target, path));
    else cpSync(join(current, path), join(target, path), options);
};
