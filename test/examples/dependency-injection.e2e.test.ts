import { expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.js';
import { outputOf } from './run-example.js';

test('the example prints the output that its pages show, and exits', async () => {
  const stdout = await outputOf('dependency-injection');
  for (const page of ['docs/dependency-injection.md', 'examples/dependency-injection/README.md'])
    expect(blocksOf(page).map(({ code }) => code)).toContain(stdout);
});

test('the audited acceptor runs under both protocols, as its page shows', async () => {
  const stdout = await outputOf('dependency-injection/audit.js');
  expect(blocksOf('examples/dependency-injection/README.md').map(({ code }) => code)).toContain(stdout);
});
