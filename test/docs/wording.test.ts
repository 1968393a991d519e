import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { textOf } from './blocks.js';

const PACKAGES = fileURLToPath(new URL('../../packages/', import.meta.url));

const sources = readdirSync(PACKAGES).flatMap((name) =>
  readdirSync(join(PACKAGES, name, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => ({ path: join(name, 'src', file), lines: readFileSync(join(PACKAGES, name, 'src', file), 'utf8').split('\n') })),
);

/** Returns the location of each line that matches. */
const matching = (isMatch: (line: string) => boolean): readonly string[] =>
  sources.flatMap(({ path, lines }) => lines.flatMap((line, i) => (isMatch(line) ? [`${path}:${i + 1}`] : [])));

/** The first column of the table in the contributing guide. */
const retired = (textOf('docs/contributing.md').split('\n| retired |')[1] ?? '')
  .split('\n\n')[0]
  ?.split('\n')
  .slice(2)
  .flatMap((row) => row.split('|')[1]?.trim().split(', ') ?? []);

/** Returns the prose of a comment line, without code and quotations. Lines that name a rule must match the specification, so they have none. */
const proseOf = (line: string): string => (/^\s*(\/\*|\*|\/\/(?! [a-z]\w*: ))/.test(line) ? line.replace(/`[^`]*`|"[^"]*"/g, '') : '');

test('comments use no retired word', () => {
  expect(retired).toContain('somebody');
  const pattern = new RegExp(`\\b(${retired?.join('|')})\\b`, 'i');
  expect(matching((line) => pattern.test(proseOf(line)))).toEqual([]);
});

test('no comment starts with "Of" or "The same,"', () => {
  expect(matching((line) => /^\s*\/\*\* (Of |The same[,.])/.test(line))).toEqual([]);
});
