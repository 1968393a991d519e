import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { blocksOf } from './blocks.js';

const PAGES = ['docs/operate.md', 'docs/membership.md', 'docs/troubleshooting.md', 'docs/monitoring.md', 'docs/reference/time.md'];
const path = (relative: string): string => fileURLToPath(new URL(`../../${relative}`, import.meta.url));

/** The commands that take a backup. Those of a restore need a stopped cluster. */
const BACKUP = blocksOf('docs/backup.md').slice(0, 1);

/** The commands of the pages, in order and without comments. */
const COMMANDS = [...BACKUP, ...PAGES.flatMap(blocksOf)]
  .filter(({ language }) => language === 'sh')
  .flatMap(({ code }) => code.trim().split('\n'))
  .map((line) => line.replace(/\s+#.*$/, ''));

test('every command of the manual succeeds on a store in the situation that it is meant for', async () => {
  const cluster = await ProcessCluster.open();
  const ports = await freePorts(6);
  const ids = ['a', 'b', 'c'];
  const nodes = ids.map((id, i) => ({
    id,
    address: `tcp://127.0.0.1:${cluster.ports[i + 3]}`,
    redis: `127.0.0.1:${cluster.ports[i]}`,
    operator: `127.0.0.1:${ports[i]}`,
  }));
  const config = cluster.write('kv.json', { nodes });
  const start = (id: string): Program => cluster.program('main.js', '--node', id, '--config', config);
  const running = new Map(ids.map((id) => [id, start(id)]));
  const isReady = async (port: number | undefined): Promise<boolean> =>
    (await fetch(`http://127.0.0.1:${port}/readyz`).catch(() => undefined))?.ok ?? false;
  const ready = (port: number | undefined) => expect.poll(() => isReady(port), { timeout: 120_000, interval: 200 }).toBe(true);
  const end = async (id: string): Promise<void> => {
    running.get(id)?.child.kill('SIGTERM');
    await running.get(id)?.code;
  };
  for (const port of ports.slice(0, 3)) await ready(port);

  // Puts the commands on PATH, as an installation does.
  const bin = join(cluster.directory, 'bin');
  mkdirSync(bin);
  for (const [name, program] of [
    ['synod', 'packages/operator/bin/synod.js'],
    ['redis-store', 'packages/redis-store/bin/redis-store.js'],
  ] as const)
    writeFileSync(join(bin, name), `#!/bin/sh\nexec "${process.execPath}" "${path(program)}" "$@"\n`, { mode: 0o755 });
  const env = {
    ...process.env,
    PATH: `${bin}:${process.env.PATH}`,
    SYNOD_AT: ports
      .slice(0, 3)
      .map((port) => `127.0.0.1:${port}`)
      .join(','),
  };

  const before: Readonly<Record<string, () => Promise<void>>> = {
    // Node c has lost its disk.
    'synod members replace c --yes': async () => {
      await end('c');
      rmSync(join(cluster.directory, 'data/c'), { recursive: true });
      running.set('c', start('c'));
      await running.get('c')?.prints(/may not vote|no vote|lost or replaced/);
    },
    'synod members add d': async () => {
      const args = [
        '--join',
        nodes[0]?.address as string,
        '--address',
        `tcp://127.0.0.1:${ports[3]}`,
        '--data',
        join(cluster.directory, 'data'),
      ];
      running.set('d', cluster.program('main.js', '--node', 'd', '--cluster', 'test', '--operator', `127.0.0.1:${ports[4]}`, ...args));
      await expect
        .poll(async () => (await fetch(`http://127.0.0.1:${ports[4]}/status`).catch(() => undefined))?.ok, { timeout: 60_000 })
        .toBe(true);
    },
    'synod log data/c': () => end('c'),
  };
  expect(Object.keys(before).filter((command) => !COMMANDS.includes(command))).toEqual([]);
  for (const command of COMMANDS) {
    if (command.startsWith('export ')) continue;
    await before[command]?.();
    const run = () => {
      const { status, stdout, stderr } = spawnSync('sh', ['-c', command], {
        cwd: cluster.directory,
        env,
        encoding: 'utf8',
        timeout: 120_000,
      });
      return { command, status, output: status === 0 ? '' : stdout + stderr };
    };
    const success = { command, status: 0, output: '' };
    // These report transient problems too: all nodes can be ready before the two followers have connected to each other.
    if (command === 'synod status' || command === 'synod why') await expect.poll(run).toEqual(success);
    else expect(run()).toEqual(success);
  }
});
