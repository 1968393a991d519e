import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { textOf } from './blocks.js';

const PACKAGES = fileURLToPath(new URL('../../packages/', import.meta.url));

/** The production sources of all packages. */
const SOURCES = readdirSync(PACKAGES)
  .flatMap((name) => readdirSync(join(PACKAGES, name, 'src'), { recursive: true }).map((path) => `packages/${name}/src/${path}`))
  .filter((path) => path.endsWith('.ts') && !/\/(simulation|testing)\//.test(path))
  .map((path) => ({ path, text: textOf(path) }));

/** Returns the first capture group of each match, or `?` if it is unset, in the sources whose path contains `within` and starts with none of `without`. */
export const namesInSources = (pattern: RegExp, within = '', without: readonly string[] = []): readonly string[] =>
  SOURCES.filter(({ path }) => path.includes(within) && !without.some((folder) => path.startsWith(folder))).flatMap(({ text }) =>
    [...text.matchAll(pattern)].map(([, name = '?']) => name),
  );

/** Returns the names in the first column of the table whose first heading is `heading`. */
export const namesInTable = (page: string, heading: string): readonly string[] => {
  const [, text = ''] = textOf(page).split(`\n| ${heading} |`);
  const [, , ...rows] = (text.split('\n\n')[0] as string).trimEnd().split('\n');
  return rows.flatMap((row) => [...(row.split('|')[1] as string).matchAll(/`([^`]+)`/g)].map(([, name]) => name as string)).sort();
};

/** Returns the names sorted and without duplicates. */
export const listed = (...names: readonly string[]): readonly string[] => [...new Set(names)].sort();
