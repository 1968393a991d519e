import { expect, onTestFinished, test, vi } from 'vitest';
import { NATS_FRAME_BYTES } from '../../packages/redis-store/src/node-components.js';
import { built } from '../redis-store/support/program.js';
import { runningNatsServer } from '../support/nats-server.js';
import { isDeep } from '../support/tier.js';
import { IDS, MixedCluster, type Setting } from './mixed-cluster.js';
import { ReleasedBuild } from './released-build.js';

const RELEASES = ['524464f', '8803312', '3ac3ade5', 'd4863737'] as const;
const [FIRST] = RELEASES;
/** What scripts get for a random number there: the first release has no scripts, and the next one draws always the same. */
const DRAWN = { '524464f': /SYNOD UPGRADE/, '8803312': /^0$/, '3ac3ade5': /^0\.\d+$/, d4863737: /^0\.\d+$/ };
const MAIN = built('main.js');

/**
 * Upgrades a cluster node by node under load, and one of them back and up again; the leader comes last. Only then its log can be switched
 * to what the released version does not know.
 */
const upgrade = async (release: (typeof RELEASES)[number], setting: Setting): Promise<void> => {
  const released = ReleasedBuild.of(release);
  const cluster = await MixedCluster.open(setting);
  onTestFinished(() => cluster.close());
  await cluster.run(released.main, ...IDS);
  const leader = await cluster.leader();
  const [first, second] = IDS.filter((id) => id !== leader) as [(typeof IDS)[number], (typeof IDS)[number]];
  // Later releases have these commands.
  const notYet = async (): Promise<void> =>
    expect(await cluster.ask(first, 'HSET', 'hash', 'old', 'value')).toContain(release === FIRST ? 'SYNOD UPGRADE' : '(integer)');
  const draw = (): Promise<string> =>
    cluster.ask(first, 'EVAL', "redis.call('SET', 'drawn', tostring(math.random())) return redis.call('GET', 'drawn')", '0');
  const drawnAsBefore = async (): Promise<void> => expect(await draw()).toMatch(DRAWN[release]);
  const switchLog = async (): Promise<void> => {
    expect(await cluster.ask(first, 'SYNOD', 'UPGRADE')).toBe('format 9');
    expect(await draw()).toMatch(/^0\.\d+$/);
    expect(await cluster.ask(first, 'HSET', 'hash', 'field', 'value')).toBe('(integer) 1');
  };
  const steps = [
    [`${first} upgraded`, () => cluster.run(MAIN, first)],
    [`${second} upgraded`, () => cluster.run(MAIN, second)],
    [`${second} put back`, () => cluster.run(released.main, second)],
    [`${second} upgraded again`, () => cluster.run(MAIN, second)],
    ['new commands refused, and scripts run as before', () => notYet().then(drawnAsBefore)],
    [`${leader}, which led, upgraded`, () => cluster.run(MAIN, leader)],
    ['log switched', switchLog],
  ] as const;
  for (const [step, change] of steps) {
    const failed = (await cluster.under(change)).filter(({ ok }) => !ok);
    expect([step, failed]).toEqual([step, []]);
  }
};

test.each(RELEASES)('a cluster of release %s is upgraded node by node under load, and loses nothing', async (release) => {
  await upgrade(release, { protocol: 'multi-paxos', storage: 'file' });
});

test.runIf(isDeep)('so is one by Fast Paxos, over NATS, on LevelDB', async () => {
  const { url } = await runningNatsServer(`max_payload: ${NATS_FRAME_BYTES}`);
  await upgrade(FIRST, { protocol: 'fast-paxos', storage: 'level', servers: [url] });
});

test.runIf(isDeep)(
  'two of three nodes that were upgraded have leases, and the third, of the released version, serves beside them',
  async () => {
    const released = ReleasedBuild.of(FIRST);
    const cluster = await MixedCluster.open({ protocol: 'multi-paxos', storage: 'file', reads: 'lease' });
    onTestFinished(() => cluster.close());
    await cluster.run(released.main, ...IDS);
    const old = await cluster.leader();
    const upgraded = IDS.filter((id) => id !== old);
    const steps = [
      ...upgraded.map((id) => () => cluster.run(MAIN, id)),
      // Another leads then.
      () => cluster.run(released.main, old),
      async () => {
        const leader = await cluster.leader();
        expect(upgraded).toContain(leader);
        await vi.waitFor(async () => expect(await cluster.ask(leader, 'INFO', 'synod')).toContain('synod_lease:yes'), 30_000);
      },
    ];
    for (const change of steps) expect((await cluster.under(change)).filter(({ ok }) => !ok)).toEqual([]);
  },
);
