import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from './checkout.js';

const { deprecatedUsesIn } = (await import(new URL('./deprecated-names.js', import.meta.url).href)) as {
  deprecatedUsesIn(files: readonly string[]): readonly { readonly file: string; readonly name: string }[];
};

test('the search finds uses of deprecated exports and members, but not an unrelated member of the same name', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-deprecated-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const sources = {
    'view.ts': 'export class View { size = 1 }',
    'deprecated.ts': "export { View as Roster } from './view.js'; declare module './view.js' { interface View { count: number } }",
    'index.ts': "export * from './view.js'; export * from './deprecated.js';",
    'use.ts': "import { Roster, View } from './index.js'; const { count } = new View(); new Roster().count; ({ count }).count;",
  };
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(folder, name), text);
  expect(deprecatedUsesIn([join(folder, 'use.ts')]).map(({ name }) => name)).toEqual(['Roster', 'count', 'count']);
});

test('no source file outside legacy/ uses a name that only a deprecated.ts declares', { timeout: 120_000 }, () => {
  const packages = join(ROOT, 'packages');
  const files = readdirSync(packages)
    .flatMap((name) => readdirSync(join(packages, name, 'src'), { recursive: true }).map((path) => join(packages, name, 'src', `${path}`)))
    .filter((path) => /\.tsx?$/.test(path) && !/deprecated\.ts$|[\\/]legacy[\\/]/.test(path));
  expect(deprecatedUsesIn(files).map(({ file, name }) => `${relative(packages, file)}: ${name}`)).toEqual([]);
});
