import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** Packages with a native addon. A faulty release of one could crash the process of a user. */
const NATIVE = ['fs-native-extensions', 'classic-level'];

test.each(['storage-file', 'storage-level'])('%s pins the versions of its native addons', (name) => {
  const manifest = JSON.parse(readFileSync(new URL(`../../packages/${name}/package.json`, import.meta.url), 'utf8'));
  const dependencies: Record<string, string> = { ...manifest.dependencies, ...manifest.optionalDependencies };
  const native = NATIVE.filter((dependency) => dependency in dependencies);
  expect(native).not.toHaveLength(0);
  for (const dependency of native) expect(dependencies[dependency], dependency).toMatch(/^\d+\.\d+\.\d+$/);
});
