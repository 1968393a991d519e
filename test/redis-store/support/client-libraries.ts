import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDirectory } from '../../bench/src/cache.js';
import { withRegistryAccess } from '../../support/registry-access.js';

/** Third-party Redis libraries from the npm registry. Older major versions have an alias. */
const PACKAGES = [
  ...['redis@6', 'redis5@npm:redis@5', 'redis4@npm:redis@4', 'ioredis@6', 'ioredis5@npm:ioredis@5'],
  ...['cache-manager@7', 'keyv@5', '@keyv/redis@5', 'connect-redis@9', 'express@5', 'express-session@1'],
  ...['redlock@5.0.0-beta.2', 'redlock4@npm:redlock@4', 'rate-limiter-flexible@11', 'rate-limit-redis', 'express-rate-limit'],
  ...['bullmq@6', 'bull@4', 'bee-queue@2'],
];

/** Puts the programs of `client-libraries/` into `directory`, with the libraries that they import. These are installed once per machine. */
export const addClientLibraries = (directory: string): void => {
  const key = createHash('sha256').update(PACKAGES.join()).digest('hex').slice(0, 12);
  const installed = cachedDirectory(`redis-libraries-${key}`, (cwd) => {
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    const install = ['install', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', ...PACKAGES];
    withRegistryAccess(() => execFileSync('npm', install, { cwd, stdio: 'pipe' }));
  });
  symlinkSync(join(installed, 'node_modules'), join(directory, 'node_modules'));
  cpSync(fileURLToPath(new URL('../client-libraries', import.meta.url)), directory, { recursive: true });
};
