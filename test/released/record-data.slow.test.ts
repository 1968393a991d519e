import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { test } from 'vitest';
import { directory } from '../support/machine.js';
import type { Packages } from './data-set.js';
import { DATA_SETS } from './data-sets.js';

// Writes the archives for data.slow.test.ts; see README.md. It loads no current code, which would configure MessagePack globally.

const { KEEP_DATA_OF: release, RELEASE_CHECKOUT: checkout = '.' } = process.env;

const entryOf = (name: string): string =>
  resolve(checkout, name === 'storage-driver' ? 'examples/custom-storage/dist/one-file-storage.js' : `packages/${name}/dist/index.js`);

for (const [name, dataSet] of Object.entries(DATA_SETS))
  test.runIf(release !== undefined && (dataSet.lastRelease ?? release) === release && dataSet.needs.map(entryOf).every(existsSync))(
    `archives the data set "${name}" of a release, with the contents that the same release reads from it`,
    async () => {
      const modules = await Promise.all(dataSet.needs.map(async (needed) => [needed, await import(pathToFileURL(entryOf(needed)).href)]));
      const packages = Object.fromEntries(modules) as Packages;
      const [data, folder] = [await directory(), fileURLToPath(new URL(`${release}/`, import.meta.url))];
      mkdirSync(folder, { recursive: true });
      await dataSet.write(packages, data);
      execFileSync('tar', ['-czf', join(folder, `${name}.tar.gz`), '-C', data, '.']);
      writeFileSync(join(folder, `${name}.json`), `${JSON.stringify(await dataSet.read(packages, data), null, 2)}\n`);
    },
  );
