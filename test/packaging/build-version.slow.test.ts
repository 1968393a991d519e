import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

interface BuildVersion {
  buildVersion(): string;
  withVersion(module: string, version: string): string;
}

const { buildVersion, withVersion } = (await import(
  new URL('../../scripts/workspace/build-version.js', import.meta.url).href
)) as BuildVersion;

test('a build reports its version, its commit if available, and the same digest for the same sources', () => {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as { version: string };
  expect(buildVersion()).toMatch(new RegExp(`^${version.replaceAll('.', '\\.')}\\+(\\d{8}T\\d{4}\\.)?[0-9a-f]{7}$`));
  expect(buildVersion()).toBe(buildVersion());
});

test('the version can be replaced in the source module, and in a module that an earlier build has stamped', () => {
  const source = readFileSync(new URL('../../packages/core/src/version.ts', import.meta.url), 'utf8');
  const built = withVersion(source, '1.2.3+20270101T0000.0000000');
  expect(built).not.toBe(source);
  expect(withVersion("export const VERSION = '1.2.3+20270101T0000.0000000';", '2.0.0')).toBe("export const VERSION = '2.0.0';");
});
