import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { SecuredDeployment } from './secured-deployment.js';
import { CLIENT, NODES } from './secured-transports.js';
import { besideRetries } from './web-tier.js';

/** With 100 kB each, the snapshot needs several NATS messages. In the deep tier, it exceeds the largest frame of every transport. */
const LARGE_KEYS = Array.from({ length: byTier(50, 1_000) }, (_, i) => `large-${i}`);
const CONCURRENT_CALLS = 5;
const WRITE_INTERVAL_MS = 200;
const WRITES_PER_STEP = 20;
/** Each poll starts a process. */
const COMMAND_POLL = { interval: 2_000 };
const SECURITY_WARNING = /^.*(cannot be decrypted|permissions violation|refused (at|by) \w+: .*key).*$/gim;

const callLargeActors = async (deployment: SecuredDeployment, id: string, method: 'fill' | 'digest'): Promise<unknown[]> => {
  const results: unknown[] = [];
  for (let i = 0; i < LARGE_KEYS.length; i += CONCURRENT_CALLS)
    results.push(...(await Promise.all(LARGE_KEYS.slice(i, i + CONCURRENT_CALLS).map((key) => deployment.call(id, key, method)))));
  return results;
};

const findingsAt = async (deployment: SecuredDeployment, id: string): Promise<unknown[]> =>
  JSON.parse((await deployment.synod(id, 'why', '--json'))[1]).findings;

test.each([
  ['TCP with TLS', 'tcp'],
  ["NATS with TLS and the manual's permissions", 'nats'],
  ['ZeroMQ with CURVE', 'zmq'],
] as const)(
  'over %s, a cluster serves a web tier while it grows and replaces a volume, and its backup is restored',
  async (_, transport) => {
    const shop = await SecuredDeployment.open(transport, 'shop');
    await shop.start('a', 'b', 'c');
    await shop.start(CLIENT);
    const client = shop.program(CLIENT);
    let count = 0;
    /** Increments a counter through the client. No write may fail, be lost or run twice. */
    const write = async (): Promise<void> => {
      for (let i = 0; i < WRITES_PER_STEP; i++, await sleep(WRITE_INTERVAL_MS))
        expect(await shop.call(CLIENT, 'orders', 'add')).toBe(++count);
    };

    const addMember = async (): Promise<unknown[]> => {
      await shop.start('d');
      await shop.program('a').prints('members: a, b, c, d');
      return callLargeActors(shop, CLIENT, 'fill');
    };
    const replaceVolume = async (): Promise<void> => {
      await shop.program('a').kill();
      rmSync(shop.processes.dataOf('a'), { recursive: true });
      await expect.poll(() => findingsAt(shop, 'd'), COMMAND_POLL).toContainEqual(expect.objectContaining({ code: 'AWAY', nodes: ['a'] }));
      await shop.start('a');
      await shop.program('a').prints('installed a snapshot');
      await expect.poll(() => findingsAt(shop, 'd'), COMMAND_POLL).toEqual([]);
    };
    // Without b, a majority of the four members needs the votes of both the added and the replaced node.
    const restartMember = async (): Promise<void> => {
      expect(await shop.program('b').kill('SIGTERM')).toBe(0);
      expect(await shop.call('a', 'votes', 'add')).toBe(1);
      await shop.start('b');
    };

    const [digests] = await Promise.all([addMember(), write()]);
    await besideRetries(
      shop,
      [replaceVolume, restartMember].map((step) => () => Promise.all([step(), write()])),
    );

    const backup = join(shop.processes.directory, 'shop.backup');
    expect(await shop.synod('a', 'backup', backup)).toEqual([0, expect.any(String)]);
    expect(shop.output.match(SECURITY_WARNING)).toBeNull();
    await Promise.all([client.kill(), ...NODES.map((id) => shop.program(id).kill())]);

    const restored = await SecuredDeployment.open(transport, 'shop-2');
    expect(await restored.spawn('a', { SYNOD_RESTORE: backup }).ending()).toEqual([0, expect.any(String)]);
    await restored.start('a', 'b', 'c');
    expect(await restored.call('b', 'orders', 'add')).toBe(count + 1);
    expect(await callLargeActors(restored, 'c', 'digest')).toEqual(digests);
    expect(restored.output.match(SECURITY_WARNING)).toBeNull();
  },
);
