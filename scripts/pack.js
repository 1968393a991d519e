/** `npm run pack`: makes a tarball of `synod`, the all-in-one package, and one of each `@synod/NAME`. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { npm } from './distribution/npm.js';
import { buildPackages } from './distribution/packages.js';
import { stage, stageSynod } from './distribution/stage.js';
import { readSynod, root } from './workspace/packages.js';

const { values } = parseArgs({ options: { to: { type: 'string' }, help: { type: 'boolean', short: 'h' } } });
if (values.help) {
  console.log('npm run pack [-- --to FOLDER]\n\nMakes a tarball of synod and of each @synod package in FOLDER (packed/ unless given).');
  process.exit();
}

const to = resolve(values.to ?? join(root, 'packed'));
const tarball = (name, version) => `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;

const packages = await buildPackages();
const staging = mkdtempSync(join(tmpdir(), 'synod-pack-'));
try {
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(to)) if (/^synod-.*\.tgz$/.test(name)) rmSync(join(to, name));
  const folders = [
    stageSynod({ packages, to: join(staging, 'synod') }),
    // No registry has these packages, so each tarball names those that it needs as files beside itself.
    ...stage({ packages, directory: staging, dependency: (name, version) => `file:${tarball(name, version)}` }),
  ];
  npm(['pack', '--silent', '--pack-destination', to, ...folders], { cwd: staging, stdio: ['ignore', 'ignore', 'inherit'] });
} finally {
  rmSync(staging, { recursive: true, force: true });
}

const path = (name) => join(to, tarball(name, readSynod().version));
console.log(`
In your project, install everything:

  npm install ${path('synod')}

Or only the packages that you need, for example:

  npm install ${path('@synod/core')} ${path('@synod/transport-nats')}

For pnpm, yarn and Bun, and to approve install scripts, see docs/install.md.
`);
