/** `npm run week`: bundles the command of the operator's week with the built packages, and runs it. A later build does not affect the run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';

const root = fileURLToPath(new URL('..', import.meta.url));

const builtPackages = {
  name: 'built-packages',
  resolveId: (id) => {
    // The helpers of the tests import hooks that the command never calls.
    if (id === 'vitest') return '\0vitest';
    const [, name, path] = /^(?:\.\.\/)+packages\/([\w-]+)\/src\/(.+)$/.exec(id) ?? [];
    return name && join(root, 'packages', name, 'dist', path);
  },
  load: (id) => (id === '\0vitest' ? 'export const onTestFinished = undefined;' : undefined),
};

const folder = mkdtempSync(join(tmpdir(), 'operator-week-'));
const file = join(folder, 'main.mjs');
const input = join(root, 'test/operator-week/main.ts');
const bundle = await rolldown({ input, platform: 'node', plugins: [builtPackages], logLevel: 'silent' });
await bundle.write({ file, codeSplitting: false, keepNames: true });
await bundle.close();
try {
  await import(pathToFileURL(file).href);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
