import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { directory } from '../support/machine.js';

const SOURCE = 'packages/core/src/index.ts';
const STAMP = 'dist/.version';

/** A repository with one package. Its bundler only prints that it has run. */
const FILES = {
  'package.json': '{ "type": "module" }',
  'tsconfig.base.json': '{}',
  'node_modules/.modules.yaml': '',
  'packages/core/package.json': '{ "version": "1.0.0" }',
  'packages/core/tsconfig.json': '{}',
  [SOURCE]: 'export const a = 1;',
  'packages/operator/package.json': '{ "private": true }',
  'packages/operator/monitoring/alerts.yml': '',
  'packages/playground/package.json': '{ "private": true }',
  'packages/playground/src/page.tsx': '',
  'scripts/workspace/committed.txt': '',
  'scripts/distribution/packages.js': "export const buildPackages = () => console.log('built');",
  'scripts/distribution/all-in-one.js': "import { mkdirSync } from 'node:fs'; export const writeAllInOne = (_, dist) => mkdirSync(dist);",
};

let repository: string;
const at = (path: string): string => join(repository, path);
/** The tests set all modification times, because a file system's clock may not advance between two writes. */
const setModified = (path: string, seconds: number): void => utimesSync(at(path), seconds, seconds);
const runsBuild = (): boolean => execFileSync(process.execPath, [at('scripts/prepare.js')], { encoding: 'utf8' }).includes('built');

beforeEach(async () => {
  repository = await directory();
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  for (const name of ['prepare.js', 'workspace/packages.js', 'workspace/build-version.js'])
    cpSync(new URL(`../../scripts/${name}`, import.meta.url), at(`scripts/${name}`));
  for (const path of readdirSync(repository, { recursive: true, encoding: 'utf8' })) setModified(path, 1000);
  expect(runsBuild()).toBe(true);
  setModified(STAMP, 2000);
});

test('prepare skips a build that is current, and repeats one that was removed', () => {
  expect(runsBuild()).toBe(false);
  rmSync(at('dist'), { recursive: true });
  expect(runsBuild()).toBe(true);
});

test.each([SOURCE, 'packages/core/package.json', 'packages/playground/src/page.tsx', 'scripts/distribution/packages.js'])(
  'prepare builds once more after %s is modified',
  (path) => {
    setModified(path, 3000);
    expect([runsBuild(), runsBuild()]).toEqual([true, false]);
  },
);

test('prepare builds again after a source has changed, even if its modification time has not', () => {
  writeFileSync(at(SOURCE), 'export const a = 2;');
  setModified(SOURCE, 1000);
  expect(runsBuild()).toBe(true);
});
