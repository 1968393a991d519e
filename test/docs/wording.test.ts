import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { textOf } from './blocks.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const GENERATED = ['node_modules', 'dist'];

const typeScriptFilesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return GENERATED.includes(entry.name) ? [] : typeScriptFilesIn(join(folder, entry.name));
    return /\.tsx?$/.test(entry.name) ? [join(folder, entry.name)] : [];
  });

const sources = [...readdirSync(join(ROOT, 'packages')).map((name) => join('packages', name, 'src')), 'test']
  .flatMap(typeScriptFilesIn)
  .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));

/** Returns the location of each line that matches. */
const matching = (isMatch: (line: string) => boolean): readonly string[] =>
  sources.flatMap(({ path, text }) => text.split('\n').flatMap((line, i) => (isMatch(line) ? [`${path}:${i + 1}`] : [])));

/** The first column of the table in the contributing guide. */
const retired = (textOf('CONTRIBUTING.md').split('\n| retired |')[1] ?? '')
  .split('\n\n')[0]
  ?.split('\n')
  .slice(2)
  .flatMap((row) => row.split('|')[1]?.trim().split(', ') ?? []);

const RETIRED_WORD = new RegExp(`\\b(${retired?.join('|')})\\b`, 'i');

/** The string that starts the arguments of `test(`, `describe(` or the call that follows a table of cases. */
const TITLE = /(?:\b(?:test|it|describe)(?:\.concurrent)?|\))\(\s*(['"`])((?:\\.|(?!\1).)* (?:\\.|(?!\1).)*)\1,/g;

/** Returns the prose of a comment line, without code and quotations. Lines that name a rule must match the specification, so they have none. */
const proseOf = (line: string): string =>
  /^\s*(\/\*|\*|\/\/(?! [a-z]\w*: ))/.test(line) ? line.replace(/`[^`]*`|"[^"]*"|\*\/.*/g, '') : '';

test('comments use no retired word', () => {
  expect(retired).toContain('somebody');
  expect(matching((line) => RETIRED_WORD.test(proseOf(line)))).toEqual([]);
});

test('test titles use no retired word', () => {
  const titles = sources
    .filter(({ path }) => path.startsWith('test'))
    .flatMap(({ path, text }) => [...text.matchAll(TITLE)].map(([, , title = '']) => ({ path, title })));
  expect(titles.map(({ title }) => title)).toContain('test titles use no retired word');
  expect(titles.filter(({ title }) => RETIRED_WORD.test(title.replace(/"[^"]*"|\$\{[^}]*\}/g, '')))).toEqual([]);
});

test('no comment starts with "Of" or "The same,"', () => {
  expect(matching((line) => /^\s*\/\*\* (Of |The same[,.])/.test(line))).toEqual([]);
});

test('messages and comments name only pages that exist', () => {
  const pagesIn = (line: string): readonly string[] => line.match(/(?<![\w-])docs\/[\w./-]+\.md/g) ?? [];
  expect(matching((line) => pagesIn(line).some((page) => !existsSync(join(ROOT, page))))).toEqual([]);
});

const EXPORT = /^export (?:abstract )?(class|interface|type|const|function) (\w+)(.*)/gm;
const lettersOf = (name: string): string => name.replaceAll('-', '').toLowerCase();

test('a file that exports one class, apart from errors, is named after it or after another export', () => {
  const misnamed = sources
    .filter(({ path }) => /^(packages|test.simulator)/.test(path))
    .flatMap(({ path, text }) => {
      const file = lettersOf(parse(path).name);
      const exported = [...text.matchAll(EXPORT)].map(([, kind, name = '', rest = '']) => ({ kind, name, rest }));
      const [only, another] = exported.filter(({ kind, rest }) => kind === 'class' && !/ extends \w*(Error|Failure)\b/.test(rest));
      if (only === undefined || another !== undefined || exported.some(({ name }) => lettersOf(name) === file)) return [];
      // A module such as `snapshot.ts` may export `SnapshotReader` among its functions.
      return exported.length > 1 && lettersOf(only.name).startsWith(file) ? [] : [`${path}: ${only.name}`];
    });
  expect(misnamed).toEqual([]);
});
