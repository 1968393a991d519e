import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { combineCheckouts } from './combine-checkouts.js';
import { judge } from './differences.js';
import { forwardMovedModules } from './moved-modules.js';
import { compareOutputs } from './run-programs.js';
import { publicTestsOf } from './select-tests.js';

const checkoutWith = async (files: Readonly<Record<string, string>>): Promise<string> => {
  const root = await directory();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
};

test('a test is public unless it, or a helper outside support, uses internal code', async () => {
  const internal = (clause: string): string => `import ${clause} from '../../packages/core/src/log.js';`;
  const root = await checkoutWith({
    'packages/core/package.json': '{}',
    'packages/playground/package.json': '{ "private": true }',
    'test/support/cluster.ts': internal('{ Log }'),
    'test/core/bench.ts': internal('{ Log }'),
    'test/core/calls.slow.test.ts': "import { startNode } from '@synod/core';\nimport { cluster } from '../support/cluster.js';",
    'test/core/types.test.ts': `${internal('type { Log, Entry }')}\n${internal('{ MAX_BYTES, type Slot }')}`,
    'test/core/direct.test.ts': internal('{\n  MAX_BYTES,\n  Log,\n}'),
    'test/core/roles/indirect.test.ts': "import { bench } from '../bench.js';",
    'test/core/sources.test.ts': "readFileSync('packages/core/src/log.ts');",
    'test/restore/backup.test.ts': '',
    'test/playground/page.test.ts': '',
    'test/docs/links.test.ts': '',
  });
  expect(publicTestsOf(root)).toEqual(['test/core/calls.slow.test.ts', 'test/core/types.test.ts', 'test/restore/backup.test.ts']);
});

test.skipIf(process.platform === 'win32')(
  "the combined checkout has the release's tests, and the current packages and dependencies",
  async () => {
    const paths = [
      'test/a.test.ts',
      'packages/core/index.js',
      'node_modules/rxjs/index.js',
      'test/node_modules/yaml/index.js',
      'examples/chat/node_modules/link',
    ];
    const checkoutOf = async (version: string): Promise<string> => {
      const root = await checkoutWith(Object.fromEntries(paths.map((path) => [path, version])));
      symlinkSync('../../packages/core', join(root, 'test/node_modules/core'));
      return root;
    };
    const target = await directory();
    combineCheckouts(await checkoutOf('old'), await checkoutOf('new'), target);
    const versions = [...paths, 'test/node_modules/core/index.js'].map((path) => readFileSync(join(target, path), 'utf8'));
    expect(versions).toEqual(['old', 'new', 'new', 'new', 'old', 'new']);
  },
);

test('a moved module can be imported from its former path', async () => {
  const root = await checkoutWith({ 'packages/core/dist/encoding/sum.mjs': 'export const sum = 7;' });
  forwardMovedModules(root, { 'files/dist/log/sum.mjs': 'core/dist/encoding/sum.mjs' });
  expect((await import(join(root, 'packages/files/dist/log/sum.mjs'))).sum).toBe(7);
});

test('changed, reordered, missing and new results are differences', () => {
  const found = compareOutputs(
    'p',
    { stdout: 'same: 1\nsum: { n: 60 }\nrow: 1\nrow: 2\ngone: 3\n' },
    { stdout: 'same: 1\nsum: { n: 0 }\nrow: 2\nrow: 1\nnoise\n' },
  );
  expect(found.map(({ name, before, now }) => [name, before, now])).toEqual([
    ['sum', '{ n: 60 }', '{ n: 0 }'],
    ['row', '1\n2', '2\n1'],
    ['gone', '3', '(not printed)'],
    ['(no label)', '(not printed)', 'noise'],
  ]);
});

test.each([{ stdout: '' }, { stdout: 'sum: 60\n', failure: 'ended with 1' }])(
  'a program that ends with %j on both versions is reported',
  (output) => {
    expect(compareOutputs('p', output, output)).toMatchObject([{ name: '(exit)' }]);
  },
);

const DIFFERENCE = { file: 'p', name: 'sum', before: '0', now: '60' };
const ENTRY = { file: 'p', name: 'sum', now: '60', reason: 'The rows add up to 60.' };

test('an entry with the exact result explains the difference', () => {
  expect(judge([DIFFERENCE], [ENTRY], [])).toEqual({ explained: [ENTRY], unexplained: [], stale: [] });
});

test.each([{ file: 'q' }, { name: 'count' }, { now: '6' }, { now: '600' }])('an entry with %o explains nothing, and is stale', (change) => {
  const entry = { ...ENTRY, ...change };
  expect(judge([DIFFERENCE], [entry], [])).toEqual({ explained: [], unexplained: [DIFFERENCE], stale: [entry] });
});

test('an entry is not stale if its file was skipped', () => {
  expect(judge([], [ENTRY], ['p']).stale).toEqual([]);
});
