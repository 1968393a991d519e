/** The programs that check the deployment files and the alert rules. Each is installed on first use if the machine lacks it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { cachedDirectory } from '../bench/src/cache.js';
import { installServer, updatePackageLists } from './apt-get.js';

const DOWNLOAD_TIMEOUT_MS = 300_000;

const download = (directory: string, program: string, ...args: readonly string[]): void =>
  void execFileSync(program, args, { cwd: directory, stdio: ['ignore', 'ignore', 'inherit'], timeout: DOWNLOAD_TIMEOUT_MS });

/** Returns the cached copy of a statically linked program. `unpack` fills a scratch directory, and returns the program's path in it. */
const cached = (name: string, unpack: (scratch: string) => string): string => {
  const directory = cachedDirectory(name, (target) => {
    const scratch = mkdtempSync(join(target, 'scratch-'));
    copyFileSync(join(scratch, unpack(scratch)), join(target, name));
    rmSync(scratch, { recursive: true });
  });
  return join(directory, name);
};

/** Installs the program `name` from conda-forge in the new directory `prefix`. `args` are the package and options for micromamba. */
export const createCondaEnvironment = (name: string, prefix: string, ...args: readonly string[]): void => {
  const micromamba = findProgram('micromamba');
  if (micromamba === undefined) throw new Error(`${name} is not installed. Install micromamba, with which the tests download it`);
  download(dirname(prefix), micromamba, 'create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', ...args);
};

const fromCondaForge = (name: string, condaPackage: string, program = name): string =>
  cached(name, (scratch) => {
    // Concurrent downloads of one package corrupt it in a shared cache.
    createCondaEnvironment(name, join(scratch, 'env'), '--root-prefix', join(scratch, 'root'), condaPackage);
    return `env/bin/${program}`;
  });

const INSTALLERS = {
  helm: () => fromCondaForge('helm', 'kubernetes-helm'),
  helm3: () => fromCondaForge('helm3', 'kubernetes-helm=3', 'helm'),
  kubectl: () => fromCondaForge('kubectl', 'kubernetes-client'),
  'kube-apiserver': () => fromCondaForge('kube-apiserver', 'kubernetes-server'),
  'kube-controller-manager': () => fromCondaForge('kube-controller-manager', 'kubernetes-server'),
  'kube-scheduler': () => fromCondaForge('kube-scheduler', 'kubernetes-server'),
  // The package is only unpacked, because installing it would start a server.
  promtool: () =>
    cached('promtool', (scratch) => {
      updatePackageLists();
      download(scratch, 'apt-get', '-q', 'download', 'prometheus');
      download(scratch, 'dpkg-deb', '--extract', readdirSync(scratch)[0]!, '.');
      return 'usr/bin/promtool';
    }),
  'systemd-analyze': () => fromSystemd('systemd-analyze'),
  'systemd-notify': () => fromSystemd('systemd-notify'),
};

const fromSystemd = (name: string): string => {
  installServer('systemd');
  const path = findProgram(name);
  if (path === undefined) throw new Error(`${name} is not installed. Install the package systemd`);
  return path;
};

export type Checker = keyof typeof INSTALLERS;

/** Returns the path of a checker. */
export const checker = (name: Checker): string => findProgram(name) ?? INSTALLERS[name]();

/** Runs a checker, and returns its exit code and all its output. */
export const runChecker = (name: Checker, ...args: readonly string[]): readonly [code: number | null, output: string] => {
  const { status, stdout, stderr, error } = spawnSync(checker(name), args, { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return [status, `${stdout}${stderr}`];
};
