import { expect, test } from 'vitest';
import { NATS_FRAME_BYTES } from '../../packages/redis-store/src/node-components.js';
import { WriteLoad } from '../redis-store/support/write-load.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { byTier, isDeep } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';
import { isUnexpected } from './unexpected-warning.js';

const FRACTION = /^0\.\d+$/;
const RANDOM_SCRIPT = "redis.call('SET', 'drawn', tostring(math.random())) return redis.call('GET', 'drawn')";
const WRITERS = 3;
/** The number of writes that run beside each step. */
const WRITES = byTier(20, 300);

/** Starts three nodes of the last release. */
const startRelease = async (config: object) => {
  const cluster = await ProcessCluster.open({ config });
  const main = await ReleasedBuild.last().bundledStore();
  const upgradedFile = cluster.writeConfig('upgraded.json', {});
  const startReleased = (id: string) => cluster.startWith(id, cluster.storeLaunch(id, main));
  await Promise.all(cluster.ids.map(startReleased));
  const load = new WriteLoad(cluster);
  const programs = new Set<Program>();
  /** Runs a step beside a fixed number of writes. */
  const underLoad = async (step: () => Promise<unknown>): Promise<void> => {
    for (const id of cluster.ids) programs.add(cluster.node(id));
    await Promise.all([load.write(WRITERS, WRITES), load.progress().then(step)]);
  };
  const restart = async (id: string, start: () => Promise<unknown>): Promise<void> => {
    await underLoad(() => cluster.stop(id));
    await start();
    await underLoad(() => cluster.call(id, 'INCR', 'restarts'));
    await load.verify(`after a restart of ${id}`);
  };
  return {
    cluster,
    load,
    underLoad,
    upgrade: (id: string) => restart(id, () => cluster.start(id, '--config', upgradedFile)),
    downgrade: (id: string) => restart(id, () => startReleased(id)),
    warnings: () => [...programs].flatMap(({ output }) => output.match(/node \w (warns|reports an error): .*/g) ?? []),
  };
};

/** Upgrades the followers and the leader, rolls a node back and forward again, and switches the log to the new format. */
const rollingUpgrade = async (config: object): Promise<void> => {
  const { cluster, load, upgrade, downgrade, underLoad, warnings } = await startRelease(config);
  const leader = await cluster.leader();
  const [first, second] = cluster.ids.filter((id) => id !== leader) as [string, string];
  const reply = (command: string, ...args: readonly string[]): Promise<string> =>
    cluster.call(first, command, ...args).then(String, String);
  const expectCommands = async (field: string): Promise<void> => {
    expect(await reply('HSET', 'hash', field, 'value')).toBe('1');
    expect(await reply('EVAL', RANDOM_SCRIPT, '0')).toMatch(FRACTION);
  };
  await upgrade(first);
  await expectCommands('beside the release');
  for (const id of [second, leader]) await upgrade(id);
  await downgrade(second);
  await upgrade(second);
  expect(await reply('INFO', 'synod')).toContain('synod_format:11');
  await underLoad(async () => expect(await reply('SYNOD', 'UPGRADE')).toBe('format 12'));
  await expectCommands('after the switch');
  await load.verify('after the switch');
  expect(warnings().filter(isUnexpected)).toEqual([]);
};

test('a rolling upgrade from the last release under load loses no write', () =>
  rollingUpgrade({ protocol: 'multi-paxos', storage: 'file', transport: 'zmq' }));

test.runIf(isDeep)('a rolling upgrade with Fast Paxos, NATS and LevelDB loses no write', async () => {
  const { url } = await runningNatsServer(`max_payload: ${NATS_FRAME_BYTES}`);
  await rollingUpgrade({ protocol: 'fast-paxos', storage: 'level', transport: 'nats', servers: [url] });
});
