import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';

/**
 * Calls `use` with the path of `promtool`. If the machine has none, extracts it from the Debian or Ubuntu package, whose installation would
 * start a server.
 */
export const withPromtool = <T>(use: (promtool: string) => T): T => {
  const installed = findProgram('promtool');
  if (installed !== undefined) return use(installed);
  const directory = mkdtempSync(join(tmpdir(), 'synod-promtool-'));
  try {
    execFileSync('apt-get', ['-q', 'download', 'prometheus'], { cwd: directory, stdio: ['ignore', 'ignore', 'inherit'], timeout: 300_000 });
    const [archive] = readdirSync(directory) as [string];
    execFileSync('dpkg-deb', ['--extract', archive, '.'], { cwd: directory });
    return use(join(directory, 'usr/bin/promtool'));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};
