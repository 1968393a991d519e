/** Publishes staged packages, so that a run after a partial failure completes the release. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { npm } from './npm.js';

/** Sorts packages so that each follows those that it depends on. Every published package can then be installed. */
const dependenciesFirst = (packages) => {
  const sorted = new Set();
  const visit = (one) => {
    for (const other of packages) if (other.name in (one.dependencies ?? {})) visit(other);
    sorted.add(one);
  };
  packages.forEach(visit);
  return [...sorted];
};

/** Throws if the registry gives no clear answer. */
const isPublished = ({ cwd, name, version }) => {
  try {
    // For a missing version, some versions of npm succeed and print nothing.
    return npm(['view', `${name}@${version}`, 'version', '--json'], { cwd, encoding: 'utf8', stdio: 'pipe' }).includes(`"${version}"`);
  } catch (error) {
    if (/"code":\s*"E404"/.test(error.stdout)) return false;
    throw error;
  }
};

/** Runs `npm publish` with `options` in each folder, and stops at the first failure. Skips the versions that the registry already has. */
export const publishFolders = (folders, options) => {
  const packages = folders.map((cwd) => ({ ...JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')), cwd }));
  for (const one of dependenciesFirst(packages))
    if (!options.includes('--dry-run') && isPublished(one)) console.log(`${one.name}@${one.version} is already published`);
    else npm(['publish', ...options], { cwd: one.cwd, stdio: 'inherit' });
};
