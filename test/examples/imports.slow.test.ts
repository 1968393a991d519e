import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { textOf } from '../docs/blocks.js';
import { ROOT } from '../packaging/checkout.js';

const { readExports } = (await import(new URL('../../scripts/website/exports.js', import.meta.url).href)) as {
  readExports(): readonly { readonly name: string; readonly exports: readonly { readonly name: string }[] }[];
};

const filesIn = (folder: string): string[] => readdirSync(join(ROOT, folder), { recursive: true }).map((path) => join(folder, `${path}`));

const importsOf = (example: string) =>
  filesIn(`examples/${example}/src`)
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => [...textOf(file).matchAll(/^import (?:type )?(\{[^}]*\}|\w+) from '([^.][^']*)';/gm)])
    .flatMap(([, names = '', from = '']) =>
      [...names.matchAll(/(?:type )?([\w$]+)(?: as \w+)?/g)].map(([, name]) => ({ example, from, name })),
    );

const PROJECTS = [...textOf('tsconfig.json').matchAll(/"examples\/(\.workspace\/)?([\w-]+)/g)];
const EXAMPLES = PROJECTS.map(([, , name]) => name!);
const STANDALONE = PROJECTS.filter(([, workspace]) => workspace).map(([, , name]) => name!);

test('the examples import from synod, and only names that are public', () => {
  const current = new Set(readExports().flatMap((entry) => entry.exports.map(({ name }) => `${entry.name} ${name}`)));
  // The API reference omits namespaces.
  current.add('synod/core/consensus fields');
  const imports = EXAMPLES.flatMap(importsOf).filter(({ from }) => /^@?synod(?!\/example-)/.test(from));
  expect(imports.length).toBeGreaterThan(100);
  expect(imports.filter(({ from, name }) => !current.has(`${from} ${name}`))).toEqual([]);
});

/** Returns the projects that `tsc -b` compiles for a project, which is a folder or a configuration file. */
const referencesOf = (project: string): readonly string[] => {
  const config = project.endsWith('.json') ? project : join(project, 'tsconfig.json');
  const { references = [] } = JSON.parse(textOf(config)) as { references?: { path: string }[] };
  return references.map(({ path }) => join(dirname(config), path)).flatMap((each) => [each, ...referencesOf(each)]);
};

test.each(EXAMPLES)('%s references every package that it imports, since npm run example compiles no other', (example) => {
  const compiled = referencesOf(STANDALONE.includes(example) ? `examples/.workspace/${example}.json` : `examples/${example}`);
  const imported = importsOf(example).flatMap(({ from }) => /^synod\/([\w-]+)/.exec(from)?.[1] ?? []);
  expect(compiled).toEqual(expect.arrayContaining(['core', ...imported].map((name) => join('packages', name))));
});

test.each(STANDALONE)('%s lists exactly the packages that it imports besides synod', (example) => {
  const { dependencies = {} } = JSON.parse(textOf(`examples/${example}/package.json`));
  const imported = importsOf(example).filter(({ from }) => !/^(node:|synod\b)/.test(from));
  expect(new Set(imported.map(({ from }) => from))).toEqual(new Set(Object.keys(dependencies)));
});

test.each(['', '/core/multi-paxos', '/fast-paxos'])('in the workspace, synod%s is the same file as the separate package', (path) => {
  const inExample = createRequire(join(ROOT, 'examples/quickstart/package.json'));
  expect(inExample.resolve(`synod${path}`)).toBe(createRequire(import.meta.url).resolve(`@synod${path || '/core'}`));
});

test.each(['', '/testing'])('the released name @synod/example-custom-transport%s resolves', (path) => {
  const file = createRequire(import.meta.url).resolve(`@synod/example-custom-transport${path}`);
  expect(file).toBe(join(ROOT, `examples/custom-transport/dist${path}/index.js`));
});
