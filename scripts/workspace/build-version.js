/**
 * Identifies builds whose packages have the same version: `0.6.0+20261222T1430.ab12cd3` has the commit time (UTC) and a digest of the sources.
 * The same sources give the same digest, with or without git.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageNames, readPackage, root } from './packages.js';

/** Returns the commit time in seconds since 1970: from the file that `git archive` fills in, as in an install from GitHub, or else from git. */
const committed = () => {
  const [, archived] = /^(\d+)\s*$/.exec(readFileSync(join(root, 'scripts/workspace/committed.txt'), 'utf8')) ?? [];
  if (archived !== undefined) return Number(archived);
  // Inside another repository, git would report that repository's commit.
  if (!existsSync(join(root, '.git'))) return undefined;
  try {
    const options = { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] };
    return Number(execFileSync('git', ['log', '-1', '--format=%ct'], options));
  } catch {
    return undefined;
  }
};

const digest = () => {
  const hash = createHash('sha256');
  for (const name of packageNames()) {
    const folder = join(root, 'packages', name, 'src');
    const files = readdirSync(folder, { recursive: true }).map((path) => path.replaceAll('\\', '/'));
    // Git may have changed the line endings.
    for (const file of files.filter((path) => path.endsWith('.ts')).sort())
      hash.update(`${name}/${file}\0${readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n')}\0`);
  }
  return hash.digest('hex').slice(0, 7);
};

export const buildVersion = () => {
  const time = committed();
  const when = time ? `${new Date(time * 1000).toISOString().slice(0, 16).replace(/[-:]/g, '')}.` : '';
  return `${readPackage('core').version}+${when}${digest()}`;
};

/** Replaces the version in the text of core's version module, which may be source or compiled. */
export const withVersion = (module, version) => module.replace(/(VERSION(?:: string)? = )'[^']*'/, `$1'${version}'`);
