/**
 * Builds `dist`, the package `synod` that `npm install git+URL` installs.
 *
 * Every package manager prepares a clone differently, but all install the dependencies of the root and run its `prepare` script. This script needs
 * nothing else: no workspace, no other package manager, no network.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { buildVersion } from './workspace/build-version.js';
import { isNewerThan, packageNames, readSynod, root } from './workspace/packages.js';

const modules = join(root, 'node_modules');

// npm prepares a linked folder (`npm install ../synod`) without installing its dependencies.
const { dependencies, devDependencies } = readSynod();
if (!Object.keys({ ...dependencies, ...devDependencies }).every((name) => existsSync(join(modules, name)))) {
  const options = ['--include=dev', '--ignore-scripts', '--no-package-lock', '--no-audit', '--no-fund'];
  const { status } = spawnSync('npm', ['install', ...options], { cwd: root, stdio: 'inherit', shell: process.platform === 'win32' });
  if (status !== 0) process.exit(1);
}

// Only pnpm links the packages of the workspace to each other.
if (!existsSync(join(modules, '.modules.yaml'))) {
  rmSync(join(modules, '@synod'), { recursive: true, force: true });
  mkdirSync(join(modules, '@synod'));
  for (const name of packageNames()) symlinkSync(join(root, 'packages', name), join(modules, '@synod', name), 'junction');
}

// npm packs a git dependency from a temporary clone in its cache. Any other checkout is the user's, and must not change.
if (root.split(sep).includes('_cacache')) {
  const { rewriteLinks, shippedFiles } = await import('./distribution/shipped-manual.js');
  rewriteLinks({ folder: '.', to: root, files: shippedFiles('.', readSynod().files) });
}

// npm runs this script twice for a git dependency: after it has installed the clone, and before it packs the clone.
const stamp = join(root, 'dist/.version');
const version = buildVersion();
const sources = [
  ...['package.json', 'tsconfig.base.json', 'scripts', 'packages/operator/monitoring', 'packages/playground/src'],
  ...packageNames().flatMap((name) => ['package.json', 'tsconfig.json', 'src'].map((path) => `packages/${name}/${path}`)),
];
if (isNewerThan(stamp, sources) && readFileSync(stamp, 'utf8') === version) process.exit();

// These import the bundler, which may have been installed just now.
const { buildPackages } = await import('./distribution/packages.js');
const { writeAllInOne } = await import('./distribution/all-in-one.js');

// Checking the types would double the time that the user waits for the compiler.
const packages = await buildPackages(['--noCheck']);
rmSync(join(root, 'dist'), { recursive: true, force: true });
writeAllInOne(packages, join(root, 'dist'));
writeFileSync(stamp, version);
