import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { lastTotalOf, MEMBERS, NamespacedCluster, progressOf, SECRET, type Variables } from '../run/namespaced-cluster.js';
import { NetworkNamespaces } from '../support/network-namespaces.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { type Program, programCalled } from '../support/program.js';
import { byTier, isDeep } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';

const [OPEN, CLOSED] = [{ SYNOD_INSECURE: '1' }, { SYNOD_SECRET: SECRET }];
const WRITER = fileURLToPath(new URL('redis-writer.js', import.meta.url));
const REDIS_PORT = 7001;

describe.each(byTier(['tcp'], ['tcp', 'zmq']))(
  'over %s, an open cluster of the last release is upgraded and closed with no failed write:',
  (transport) => {
    test('runNode and connect', async () => {
      const released = await ReleasedBuild.last().bundledPackages(['core', 'run', 'transport-zmq']);
      const cluster = await NamespacedCluster.open(transport);
      await cluster.start(OPEN, released);
      await cluster.replaceWriter(OPEN, released);

      await cluster.rollingRestart({ ...OPEN, ...CLOSED });
      await cluster.replaceWriter(OPEN, released);
      expect(await cluster.why(CLOSED)).toEqual([
        1,
        expect.stringMatching(/still\s+admit\s+peers\s+without\s+one.*Connected\s+without\s+it:\s+(client|192)/s),
      ]);
      await cluster.replaceWriter(CLOSED);
      await cluster.rollingRestart(CLOSED);
      await expect.poll(() => cluster.why(CLOSED), { timeout: 60_000 }).toEqual([0, expect.not.stringContaining('admit')]);

      const stranger = cluster.spawnClient('stranger', OPEN, released, 3_000);
      expect(await stranger.ending()).toEqual([1, expect.stringContaining('UNAVAILABLE')]);
      await cluster.member('a').prints(/refused .*(no|without a) secret/);
      await cluster.verify(CLOSED);
    });

    test.runIf(isDeep)('the store', async () => {
      const released = await ReleasedBuild.last().bundledStore();
      const [network, processes] = [await NetworkNamespaces.open(MEMBERS), await ProcessCluster.open()];
      const addresses = MEMBERS.map((id, i) => ({
        id,
        address: `tcp://${network.addressOf(id)}:7101`,
        redis: `127.0.0.1:${REDIS_PORT + i}`,
      }));
      const config = processes.write('open.json', { transport, nodes: addresses });
      const spawn = (id: string, main: string, variables: Variables): Program =>
        processes.spawn(network.on(id, programCalled(main, '--config', config, '--node', id)), variables);
      const nodes = new Map(MEMBERS.map((id) => [id, spawn(id, released, OPEN)]));
      const serves = (id: string) => nodes.get(id)!.prints(/node \w serves: /);
      await Promise.all(MEMBERS.map(serves));

      let total = 0;
      for (const variables of [{ ...OPEN, ...CLOSED }, CLOSED])
        for (const [i, id] of MEMBERS.entries()) {
          const other = (i + 1) % MEMBERS.length;
          const command = [process.execPath, WRITER, String(REDIS_PORT + other), String(total)];
          const writer = processes.spawn(network.on(MEMBERS[other]!, command));
          await writer.prints('wrote');
          expect(await nodes.get(id)!.kill('SIGTERM')).toBe(0);
          nodes.set(id, spawn(id, 'main.js', variables));
          await serves(id);
          await progressOf(writer);
          expect(await writer.kill('SIGTERM')).toBe(0);
          total = lastTotalOf(writer);
        }
    });
  },
);
