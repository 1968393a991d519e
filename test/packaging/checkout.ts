/** Copies of this checkout, in which tests can install and build without changing the files that other tests are reading. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** Copies the files of the work tree that git does not ignore, with their uncommitted changes. */
export const copySources = (to: string): void => {
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: ROOT, encoding: 'utf8' });
  for (const file of listed.split('\0'))
    if (file !== '' && existsSync(join(ROOT, file))) cpSync(join(ROOT, file), join(to, file), { preserveTimestamps: true });
};

/** Copies the compiler's output for these packages, so that a build in the copy skips them. */
export const copyBuildOutput = (to: string, packages: readonly string[]): void => {
  // The build accepts output only if its build info is newer, so that is copied last.
  for (const output of ['dist', 'tsconfig.tsbuildinfo'])
    for (const name of packages) cpSync(join(ROOT, 'packages', name, output), join(to, 'packages', name, output), { recursive: true });
};
