import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.js';

const program = fileURLToPath(new URL('../../examples/dependency-injection/dist/main.js', import.meta.url));

test('the example prints the output that its pages show, and exits', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [program], { timeout: 120_000 });
  for (const page of ['docs/dependency-injection.md', 'examples/dependency-injection/README.md'])
    expect(blocksOf(page).map(({ code }) => code)).toContain(stdout);
});
