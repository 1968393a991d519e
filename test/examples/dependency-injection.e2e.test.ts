import { expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.js';
import { outputOf } from './run-example.js';

test('the example prints the output that its page shows, and exits', async () => {
  const stdout = await outputOf('dependency-injection');
  expect(blocksOf('docs/apps/dependency-injection.md').map(({ code }) => code)).toContain(stdout);
});

test('the audited acceptor runs under both protocols, as its page shows', async () => {
  const stdout = await outputOf('dependency-injection/audit.js');
  expect(blocksOf('docs/extend/plugins.md').map(({ code }) => code)).toContain(stdout);
});
