/** `npm run test:release`: see `--help`. Vite loads the command, which shares TypeScript modules with the tests. */
import { join } from 'node:path';
import { runnerImport } from 'vite';
import { root } from './workspace/packages.js';

const { module } = await runnerImport(join(root, 'test/released/comparison/main.ts'));
process.exit(await module.main(process.argv.slice(2)));
