import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lockedPackages } from '../../bench/src/cache.js';
import { withRegistryAccess } from '../../support/registry-access.js';

/** Puts the programs of `client-libraries/` into `directory`, with the libraries that they import. Older major versions have an alias. */
export const addClientLibraries = (directory: string): void => {
  const installed = withRegistryAccess(() => lockedPackages('redis-clients'));
  symlinkSync(join(installed, 'node_modules'), join(directory, 'node_modules'));
  cpSync(fileURLToPath(new URL('../client-libraries', import.meta.url)), directory, { recursive: true });
};
