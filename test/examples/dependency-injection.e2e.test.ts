import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { outputOf } from './run-example.js';

test('three nodes share a container, which closes last', async () => {
  const counts = [1, 0, 0].map((count) => `commands through this node: ${count}\n`).join('');
  expect(await outputOf('dependency-injection')).toBe(`a deposits 10: 9\nb reads: 9\n${counts}tariff closed\n`);
});

test('the server prints the output that its page shows, and stops cleanly', async () => {
  const cluster = await ProcessCluster.open();
  const env = {
    PORT: `${cluster.clientPort('a')}`,
    SYNOD_OPERATOR: '127.0.0.1:0',
    KUBERNETES_SERVICE_HOST: '',
    SYNOD_DATA: cluster.directory,
  };
  const path = fileURLToPath(new URL('../../examples/dependency-injection/src/server.ts', import.meta.url));
  const server = cluster.spawn([process.execPath, path], env, cluster.directory);
  await server.prints('has started');
  await server.prints('balance: 0');
  expect(await (await fetch(`http://127.0.0.1:${env.PORT}`, { method: 'POST' })).text()).toBe('9\n');
  await server.prints('balance: 9');
  expect(await server.kill('SIGINT')).toBe(0);
  const printed = server.output.match(/^(balance|tariff|commands).*\n/gm)?.join('');
  expect(blocksOf('docs/apps/dependency-injection.md').map(({ code }) => code)).toContain(printed);
});

test('the audited acceptor runs under both protocols', async () => {
  const stdout = await outputOf('dependency-injection/audit.ts');
  expect(stdout).toBe(['classic', 'fast'].map((name) => `${name}: total 2, promises audited from a majority: true\n`).join(''));
});

test('a compiled program injects a service with decorators', async () => {
  expect(await outputOf('dependency-injection/../dist/decorators.js')).toBe('after the fee: 9\n');
});
