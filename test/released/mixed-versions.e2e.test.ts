import { expect, test } from 'vitest';
import { NATS_FRAME_BYTES } from '../../packages/redis-store/src/node-components.js';
import { WriteLoad } from '../redis-store/support/write-load.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { byTier } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';
import { LAST_RELEASE } from './releases.js';
import { isUnexpected } from './unexpected-warning.js';

const FRACTION = /^0\.\d+$/;
const RANDOM_SCRIPT = "redis.call('SET', 'drawn', tostring(math.random())) return redis.call('GET', 'drawn')";
const WRITERS = 3;
/** How many writes must succeed before and after each step. */
const WRITES = byTier(10, 100);

/** Starts three nodes of the last release. */
const startRelease = async (config: object) => {
  const cluster = await ProcessCluster.open({ config });
  const main = await ReleasedBuild.of(LAST_RELEASE).bundledStore();
  const upgradedFile = cluster.writeConfig('upgraded.json', {});
  const startReleased = (id: string) => cluster.startWith(id, cluster.storeLaunch(id, main));
  await Promise.all(cluster.ids.map(startReleased));
  const load = new WriteLoad(cluster);
  const programs = new Set<Program>();
  return {
    cluster,
    upgrade: (id: string) => cluster.stop(id).then(() => cluster.start(id, '--config', upgradedFile)),
    downgrade: (id: string) => cluster.stop(id).then(() => startReleased(id)),
    warnings: () => [...programs].flatMap(({ output }) => output.match(/node \w (warns|reports an error): .*/g) ?? []),
    /** Runs a step while clients write, and then verifies all writes. */
    underLoad: async (label: string, step: () => Promise<unknown>): Promise<void> => {
      load.start(WRITERS);
      await load.progress(WRITES);
      for (const id of cluster.ids) programs.add(cluster.node(id));
      await step();
      await load.progress(WRITES);
      await load.verify(label);
    },
  };
};

/** Upgrades the followers, rolls one back and forward again, and upgrades the leader. Only then can the log switch to the new format. */
const rollingUpgrade = async (config: object): Promise<void> => {
  const { cluster, upgrade, downgrade, underLoad, warnings } = await startRelease(config);
  const leader = await cluster.leader();
  const [first, second] = cluster.ids.filter((id) => id !== leader) as [string, string];
  const reply = (command: string, ...args: readonly string[]): Promise<string> =>
    cluster.call(first, command, ...args).then(String, String);
  await underLoad('first follower upgraded', () => upgrade(first));
  await underLoad('second follower upgraded', () => upgrade(second));
  await underLoad('second follower rolled back', () => downgrade(second));
  await underLoad('second follower upgraded again', () => upgrade(second));
  await underLoad('commands behave as in the release', async () => {
    expect(await reply('HSET', 'hash', 'old', 'value')).toBe('1');
    expect(await reply('EVAL', RANDOM_SCRIPT, '0')).toMatch(FRACTION);
  });
  await underLoad('leader upgraded', () => upgrade(leader));
  await underLoad('log format switched', async () => {
    expect(await reply('SYNOD', 'UPGRADE')).toBe('format 11');
    expect(await reply('EVAL', RANDOM_SCRIPT, '0')).toMatch(FRACTION);
    expect(await reply('HSET', 'hash', 'field', 'value')).toBe('1');
  });
  expect(warnings().filter(isUnexpected)).toEqual([]);
};

test('a rolling upgrade from the last release under load loses no write', () =>
  rollingUpgrade({ protocol: 'multi-paxos', storage: 'file', transport: 'zmq' }));

test('a rolling upgrade with Fast Paxos, NATS and LevelDB loses no write', async () => {
  const { url } = await runningNatsServer(`max_payload: ${NATS_FRAME_BYTES}`);
  await rollingUpgrade({ protocol: 'fast-paxos', storage: 'level', transport: 'nats', servers: [url] });
});
