import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { textOf } from './blocks.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

const foldersIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules' && entry.name !== 'dist')
    .map(({ name }) => `${folder}/${name}`);

const longTestsIn = (folder: string): readonly string[] => [
  ...readdirSync(join(ROOT, folder))
    .filter((name) => /\.(slow|e2e)\.test\.ts$/.test(name))
    .map((name) => `${folder}/${name}`),
  ...foldersIn(folder).flatMap(longTestsIn),
];

describe('the table of long tests in CONTRIBUTING.md', () => {
  const section = textOf('CONTRIBUTING.md').split('\n## Long tests for a change\n')[1]?.split('\n## ')[0] ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('| '));
  const pathsInColumn = (column: number): readonly string[] =>
    rows.flatMap((row) => [...(row.split('|')[column] ?? '').matchAll(/`([^`]+)`/g)].map(([, path]) => path as string));
  const folders = pathsInColumn(1);

  test('names only folders that exist', () => {
    expect(folders.filter((folder) => !existsSync(join(ROOT, folder)))).toEqual([]);
  });

  test('has a row for every package, and for every folder of the core', () => {
    const all = [...foldersIn('packages').filter((folder) => folder !== 'packages/core'), ...foldersIn('packages/core/src')];
    expect(all.filter((folder) => !folders.includes(folder))).toEqual([]);
  });

  test('lists only paths that select a long test', () => {
    const longTests = longTestsIn('test');
    const paths = pathsInColumn(2).filter((path) => path.startsWith('test/'));
    expect(paths.length).toBeGreaterThan(0);
    expect(paths.filter((path) => !longTests.some((file) => file.startsWith(path)))).toEqual([]);
  });
});
