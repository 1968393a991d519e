/** `node test/platforms/create-project.mjs TARBALL FOLDER` creates a project in which `node scenarios.mjs` runs. */
import { cpSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { npm } from '../../scripts/distribution/npm.js';

const [tarball, folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: create-project.mjs TARBALL FOLDER');

cpSync(fileURLToPath(new URL('project', import.meta.url)), folder, { recursive: true });
writeFileSync(join(folder, 'package.json'), '{ "private": true }');
const packages = [resolve(tarball), 'inversify@8', 'rxjs@7', 'ioredis@6', 'better-sqlite3@13'];
npm(['install', '--no-audit', '--no-fund', '--ignore-scripts', ...packages], { cwd: folder, stdio: 'inherit' });
