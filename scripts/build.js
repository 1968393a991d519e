/**
 * `npm run build -- [--no-check] [FOLDER...]`: compiles the workspace, or the projects in the folders and those that they reference. It then
 * generates the playground's list of protocols and the dashboard page. `--no-check` skips the type check, which a later build makes up for.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { makeLivePage } from './playground/dashboard-page.js';
import { writeProtocolList } from './playground/protocol-list.js';
import { compile } from './workspace/compile.js';
import { linkExamples } from './workspace/link-examples.js';
import { root } from './workspace/packages.js';

// Package managers other than pnpm install only the root package.
if (!existsSync(join(root, 'node_modules/.modules.yaml'))) {
  const { status } = spawnSync('npm', ['run', '--silent', 'setup'], { cwd: root, stdio: 'inherit', shell: process.platform === 'win32' });
  if (status !== 0) process.exit(1);
}

if (existsSync(join(root, 'examples'))) linkExamples();

const { values, positionals: parts } = parseArgs({ options: { 'no-check': { type: 'boolean' } }, allowPositionals: true });
const status = compile(parts, values['no-check'] ? ['--noCheck'] : []);
if (status === 0 && existsSync(join(root, 'packages/playground'))) {
  // The playground needs all protocols.
  if (parts.length === 0) await writeProtocolList(join(root, 'packages/playground/stages.js'));
  if (existsSync(join(root, 'packages/operator/dist'))) await makeLivePage(join(root, 'packages/operator/page'));
}
process.exitCode = status;
