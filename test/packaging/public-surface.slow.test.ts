import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './checkout.js';

const MAX_PUBLIC_NAMES = 910;
const MAX_ROOT_NAMES = 220;

const { readExports } = (await import(new URL('../../scripts/website/exports.js', import.meta.url).href)) as {
  readExports(): readonly { readonly name: string; readonly exports: readonly object[] }[];
};
const { packageNames, pathsIn } = (await import(new URL('../../scripts/workspace/packages.js', import.meta.url).href)) as {
  packageNames(): readonly string[];
  pathsIn(folder: string, suffix: string): readonly string[];
};

test(`synod has at most ${MAX_PUBLIC_NAMES} exports, and ${MAX_ROOT_NAMES} at its root`, () => {
  const entries = readExports();
  const rootNames = entries.find(({ name }) => name === 'synod')?.exports.length;
  expect(rootNames).toBeGreaterThan(0);
  expect(rootNames).toBeLessThanOrEqual(MAX_ROOT_NAMES);
  expect(entries.flatMap(({ exports }) => exports).length).toBeLessThanOrEqual(MAX_PUBLIC_NAMES);
});

test('a project that installs synod cannot import an internal entry point', () => {
  const inExample = createRequire(join(ROOT, 'examples/quickstart/package.json'));
  expect(() => inExample.resolve('synod/core/internal')).toThrow(expect.objectContaining({ code: 'ERR_PACKAGE_PATH_NOT_EXPORTED' }));
});

test('no source file keeps a name for old programs, or hides an export behind a tag', () => {
  const sources = packageNames().flatMap((name) =>
    pathsIn(join(ROOT, 'packages', name, 'src'), '.ts').map((path) => `${name}/src/${path}`),
  );
  const hasTag = (path: string): boolean =>
    /@(?:deprecated)|@internal.*\nexport (?:type )?\{/.test(readFileSync(join(ROOT, 'packages', path), 'utf8'));
  expect(sources.filter(hasTag)).toEqual([]);
});
