/** `npm run build [FOLDER...]`: compiles the workspace, then generates the playground's list of protocols and the page that nodes serve. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { compile } from './compile.js';
import { linkExamples } from './link-examples.js';
import { makeLivePage } from './live-page.js';
import { root } from './packages.js';
import { findStages } from './stages.js';

// Another package manager than the workspace's installs the root alone.
if (!existsSync(join(root, 'node_modules/.modules.yaml'))) {
  const { status } = spawnSync('npm', ['run', '--silent', 'setup'], { cwd: root, stdio: 'inherit', shell: process.platform === 'win32' });
  if (status !== 0) process.exit(1);
}

if (existsSync(join(root, 'examples'))) linkExamples();

const parts = process.argv.slice(2);
const status = compile(parts);
if (status === 0 && existsSync(join(root, 'packages/playground'))) {
  // The playground needs all protocols.
  if (parts.length === 0) await findStages(join(root, 'packages/playground/stages.js'));
  await makeLivePage(join(root, 'packages/operator/page'));
}
process.exitCode = status;
