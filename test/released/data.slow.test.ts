import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';
import { Deployment, STORAGES, type StorageName } from './deployment.js';

const run = promisify(execFile);
const HERE = fileURLToPath(new URL('.', import.meta.url));
const STORAGE_NAMES = Object.keys(STORAGES) as StorageName[];

/** Writes data with the current code, in two runs of the deployment, and archives it in this folder with its expected contents. */
const keep = async (release: string): Promise<void> => {
  const folder = join(HERE, release);
  await mkdir(folder);
  for (const storage of STORAGE_NAMES) {
    const data = await directory();
    for (const incarnation of [1, 2]) {
      const deployment = await Deployment.open(data, storage);
      await deployment.write(incarnation);
      if (incarnation === 2) await writeFile(join(folder, `${storage}.json`), `${JSON.stringify(await deployment.read(), null, 2)}\n`);
      await deployment.stop();
    }
    await run('tar', ['-czf', join(folder, `${storage}.tar.gz`), '-C', data, '.']);
  }
};

const { KEEP_DATA_OF } = process.env;
if (KEEP_DATA_OF !== undefined) test(`archives the data of release ${KEEP_DATA_OF}`, () => keep(KEEP_DATA_OF));

/** The `exports` directory lists exported names, and is not a release. */
const releases = (await readdir(HERE, { withFileTypes: true }))
  .filter((entry) => entry.isDirectory() && entry.name !== 'exports')
  .map(({ name }) => name);

const cases = releases.flatMap((release) => STORAGE_NAMES.map((storage) => [release, storage] as const));

test.each(cases)(
  'the data that release %s wrote with every protocol to storage "%s" are complete and writable',
  async (release, storage) => {
    const data = await directory();
    await run('tar', ['-xzf', join(HERE, release, `${storage}.tar.gz`), '-C', data]);
    const expected = JSON.parse(await readFile(join(HERE, release, `${storage}.json`), 'utf8'));
    const deployment = await Deployment.open(data, storage);
    try {
      // Data that only later releases can store are ignored.
      expect(await deployment.read()).toMatchObject(expected);
      await deployment.write(3);
      expect(await deployment.read()).not.toEqual(expected);
    } finally {
      await deployment.stop();
    }
  },
);
