import { execFileSync, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isExecutable } from '../../packages/redis-store/src/cluster/find-program.js';

/** Serializes the processes of a test run, because `apt-get update` fails if another one is running. */
const LOCK = join(tmpdir(), 'synod-tests-apt-get.lock');
const INSTALL = 'apt-get -q -o DPkg::Lock::Timeout=120 install --yes --no-install-recommends "$@"';
/** Updating takes longer than most installations, so it happens only if the package lists are missing or outdated. */
const INSTALL_OR_UPDATE = `${INSTALL} || { apt-get -q update && ${INSTALL}; }`;

const canInstall = (): boolean => process.getuid?.() === 0 && isExecutable('/usr/bin/apt-get');

/** Downloads the package lists, which a new machine may lack. If that fails, `apt-get` uses the lists that it has. */
export const updatePackageLists = (): void => {
  if (canInstall()) spawnSync('flock', [LOCK, 'apt-get', '-q', 'update'], { stdio: 'ignore', timeout: 300_000 });
};

/**
 * Installs packages if that needs no prompt: as root, on Debian or Ubuntu. Elsewhere the tests that need them fail. Each call of `apt-get`
 * costs seconds, so the packages are installed separately only if they fail together.
 */
export const installServer = (...names: readonly string[]): void => {
  if (names.length === 0 || !canInstall()) return;
  process.stderr.write(`installing packages that tests need: apt-get install ${names.join(' ')}\n`);
  try {
    execFileSync('flock', [LOCK, 'sh', '-c', INSTALL_OR_UPDATE, 'sh', ...names], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
      timeout: 300_000,
    });
  } catch (error) {
    const { stderr } = error as { stderr?: Buffer };
    if (names.length > 1) for (const name of names) installServer(name);
    else process.stderr.write(`${names[0]} could not be installed: ${stderr?.toString().trim() || (error as Error).message}\n`);
  }
};
