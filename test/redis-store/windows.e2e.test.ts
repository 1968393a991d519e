import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { defaultConfig } from '../../packages/redis-store/src/default-config.js';
import { gettingStartedText } from '../../packages/redis-store/src/operator/getting-started.js';
import { directory } from '../support/machine.js';
import { simulatePlatform } from '../support/other-platforms.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';

/** Makes every signal to a child kill it, as on Windows, and reports each node that exits by itself. */
const PRELOAD = `
  const { prototype } = require('node:child_process').ChildProcess;
  const { kill } = prototype;
  prototype.kill = function () { return kill.call(this, 'SIGKILL'); };
  if (process.send) process.on('exit', (code) => console.log('a node exits with ' + code));`;

const startAsOnWindows = (cluster: ProcessCluster, ...args: readonly string[]): Program => {
  const preload = join(cluster.directory, 'preload.cjs');
  writeFileSync(preload, PRELOAD);
  const environment = { NODE_OPTIONS: `${process.env.NODE_OPTIONS} --require "${preload}"`, SYNOD_MAXMEMORY: '64mb' };
  return cluster.programWith(environment, 'command.js', ...args, '--config', cluster.configFile);
};

test.each([
  { command: ['start', '--verbose'], ready: 'Ctrl-C stops all nodes' },
  { command: ['node', '--node', 'a'], ready: 'serves: Redis' },
])('Ctrl-C on redis-store $command.0 stops its child gracefully', async ({ command, ready }) => {
  const cluster = await ProcessCluster.open({ ids: ['a'] });
  const store = startAsOnWindows(cluster, ...command);
  await store.prints(ready);
  expect(await cluster.call('a', 'SET', 'key', 'value')).toBe('OK');
  expect(await store.kill('SIGINT')).toBe(0);
  expect(store.output).toContain('a node exits with 0');
});

test('npm start suggests commands that work in PowerShell', () => {
  const config = defaultConfig();
  simulatePlatform('win32');
  expect(gettingStartedText(config, config.nodes)).toMatch(/why --at "[\d.:]+,[\d.:,]+"\n.*\(taskkill \/F \/PID PID\)/);
});

test('a program is found by its name without .exe', async () => {
  const folder = await directory();
  for (const file of ['some-server', 'some-server.exe']) writeFileSync(join(folder, file), '', { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  simulatePlatform('win32');
  expect(findProgram('some-server')).toBe(join(folder, 'some-server.exe'));
});
