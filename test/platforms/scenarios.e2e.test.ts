import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { glob, open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { packedTarballs } from '../packaging/artifacts.js';
import { directory } from '../support/machine.js';
import { withRegistryAccess } from '../support/registry-access.js';
import { isDeep } from '../support/tier.js';
import { startWine, WINDOWS_NODE_VERSION, windowsNode } from './wine.js';

const CREATE_PROJECT = fileURLToPath(new URL('create-project.mjs', import.meta.url));
/** The last tsx whose esbuild starts under Wine 8. Later ones need `bcryptprimitives.dll`. */
const TSX_FOR_WINE = 'tsx@4.16.5';

const createProject = async (folder: string, ...npmArguments: readonly string[]): Promise<string> => {
  const { synod } = await packedTarballs();
  await withRegistryAccess(() => promisify(execFile)(process.execPath, [CREATE_PROJECT, synod, folder, ...npmArguments]));
  return folder;
};

/** Lets the installed copy of Synod start on the newest Node.js that runs under Wine. */
const admitWindowsNode = async (project: string): Promise<void> => {
  const minVersion = /(?<=MIN_NODE_VERSION = \{\s*major: )\d+/;
  for await (const file of glob(join(project, 'node_modules/synod/dist/**/*.js'))) {
    const source = await readFile(file, 'utf8');
    if (minVersion.test(source)) await writeFile(file, source.replace(minVersion, String(WINDOWS_NODE_VERSION)));
  }
};

/** Runs the scenarios with the command `node`, and returns their report. It goes to a file, because Wine cannot use a socket for that. */
const reportOf = async (cwd: string, node: readonly [string, ...string[]], env: NodeJS.ProcessEnv): Promise<string> => {
  const [program, ...args] = node;
  const file = await open(join(cwd, 'report.txt'), 'w');
  const child = spawn(program, [...args, '--test-reporter=tap', 'scenarios.mjs'], { cwd, env, stdio: ['ignore', file.fd, file.fd] });
  const [code] = await once(child, 'exit').finally(() => file.close());
  const report = await readFile(join(cwd, 'report.txt'), 'utf8');
  expect(code, report).toBe(0);
  expect(report).toMatch(/^# pass 4$/m);
  return report;
};

describe.runIf(isDeep)('the scenarios for other systems pass with the tarball', () => {
  test('on this system', async () => {
    const project = await createProject(await directory());
    expect(await reportOf(project, [process.execPath], { PATH: process.env.PATH })).toContain(`${process.platform} ${process.arch}`);
  });

  test('on the Windows build of Node.js, under Wine', async () => {
    const folder = await directory();
    const project = await createProject(join(folder, 'project'), '--os=win32', '--cpu=x64', TSX_FOR_WINE);
    await admitWindowsNode(project);
    const env = await startWine(join(folder, 'prefix'));
    expect(await reportOf(project, ['wine', windowsNode()], env)).toContain('win32 x64');
  });
});
