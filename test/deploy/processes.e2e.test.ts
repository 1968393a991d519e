import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runWith } from '../operator/command.js';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { BUNDLED, type Program } from '../support/program.js';
import { VirtualHosts } from '../support/virtual-hosts.js';
import { deployments, SECRET, type Started } from './support/deployments.js';

const SYNOD = fileURLToPath(new URL('../../packages/operator/bin/synod.js', import.meta.url));

test.each(deployments())('three nodes deployed with $name serve, and keep serving when the leader is stopped', async (deployment) => {
  const cluster = await ProcessCluster.open();
  const names = [...deployment.nodes, ...(deployment.backup ? [deployment.backup] : [])].map(({ host }) => host);
  const hosts = new VirtualHosts(cluster.directory, new Set(names));
  // All hosts share the program, as they would share an image.
  const program = join(cluster.directory, 'program');
  mkdirSync(join(program, 'node_modules/.bin'), { recursive: true });
  symlinkSync(BUNDLED, join(program, 'dist'));
  symlinkSync(SYNOD, join(program, 'node_modules/.bin/synod'));

  const run = ({ host, variables }: Pick<Started, 'host' | 'variables'>, command: readonly string[]): Program => {
    const data = join(cluster.directory, host);
    const placed = Object.entries(variables).map(([name, value]) => [name, value === deployment.data ? data : value]);
    const PATH = variables.PATH?.replace(deployment.program, program).replace('$PATH', `${dirname(process.execPath)}:${process.env.PATH}`);
    const found = command.map((word, i) => (i === 0 && /^(\/usr\/bin\/)?node$/.test(word) ? process.execPath : word));
    return cluster.spawn(found, { ...Object.fromEntries(placed), ...(PATH && { PATH }), ...hosts.environmentOf(host) }, program);
  };
  const token = (await runWith({ SYNOD_SECRET: SECRET }, 'token')).out.trim();
  const ask = ({ host, ready }: Started, path: string): Promise<Response | undefined> =>
    fetch(`http://${hosts.addressOf(host)}:${ready.port}${path}`, { headers: { authorization: `Bearer ${token}` } }).catch(() => undefined);
  const clientOf = ({ host, redis, variables }: Started): Redis => {
    const client = new Redis({ host: hosts.addressOf(host), port: redis, password: variables.SYNOD_REDIS_PASSWORD });
    onTestFinished(() => client.disconnect());
    return client;
  };

  const nodes = deployment.nodes.map((node) => ({ node, running: run(node, node.command) }));
  expect(nodes).toHaveLength(3);
  for (const { node } of nodes)
    await expect.poll(async () => (await ask(node, node.ready.path))?.status, { timeout: 120_000, interval: 200 }).toBe(200);
  const [first] = nodes as [(typeof nodes)[0]];
  for (const path of first.node.probes ?? []) expect((await ask(first.node, path))?.status).toBe(200);
  for (const healthcheck of first.node.healthchecks ?? []) expect(await run(first.node, healthcheck).ending()).toEqual([0, '']);

  /** Returns the current leader, and new clients of the two other nodes. */
  const findRoles = async () => {
    // The status names no leader during an election.
    const leader = await vi.waitUntil(async () => {
      const { groups } = (await (await ask(first.node, '/status'))!.json()) as { groups: { kv: { leader?: string } } };
      return groups.kv.leader;
    }, WAIT_TIMEOUT_MS);
    const leading = nodes.find(({ node }) => node.variables.SYNOD_NODE === leader)!;
    const [one, other] = nodes.filter((each) => each !== leading).map(({ node }) => clientOf(node)) as [Redis, Redis];
    return { leading, one, other };
  };
  let { leading, one, other } = await findRoles();
  let written = 0;
  const write = async (): Promise<void> => expect(await one.incr('count')).toBe(++written);
  await write();
  expect(await other.get('count')).toBe('1');

  const stranger = await fetch(`http://${hosts.addressOf(first.node.host)}:${first.node.ready.port}/backup`);
  expect(stranger.status).toBe(401);

  if (deployment.backup) {
    const { folder, command } = deployment.backup;
    const backups = join(cluster.directory, 'backups');
    mkdirSync(backups);
    const here = command.map((word) => (word === folder ? backups : word.replace(/^\/opt\/synod/, program)));
    expect(await run(deployment.backup, here).ending()).toEqual([0, expect.stringContaining('contains cluster shop')]);
    expect(readdirSync(backups)).toEqual([expect.stringMatching(/^shop-.*\.backup$/)]);
  }

  while (leading.node.beforeStop) {
    const before = run(leading.node, leading.node.beforeStop);
    while (before.child.exitCode === null) await write();
    const [code, output] = await before.ending();
    expect(code, output).toBe(0);
    if (/^[\w-]+ leads group kv now\n$/.test(output)) break;
    // An election has moved the leadership since it was looked up, so repeat the step at the new leader.
    expect(output).toContain('leads no group');
    for (const client of [one, other]) client.disconnect();
    ({ leading, one, other } = await findRoles());
  }
  leading.running.child.kill('SIGTERM');
  while (leading.running.child.exitCode === null) await write();
  expect(await leading.running.code).toBe(0);
  await write();
  expect(await other.get('count')).toBe(String(written));
});
