import { describe, expect, test } from 'vitest';
import { CURRENT_BUILD, MEMBERS, NamespacedCluster, OTHER_SECRET, SECRET } from './namespaced-cluster.js';

describe.each(['tcp', 'zmq'])('over %s, beyond loopback', (transport) => {
  test('a node without credentials, with a short secret, or with the opt-out for other ports exits with code 2', async () => {
    const cluster = await NamespacedCluster.open(transport);
    const refusal = /192\.0\.2\.\d:7101.* SYNOD_SECRET .*openssl rand.* SYNOD_INSECURE=peer/;
    const endings = await Promise.all([
      cluster.spawnMember('a', {}).ending(),
      cluster.spawnMember('b', { SYNOD_INSECURE: 'operator,redis' }).ending(),
      cluster.spawnMember('c', { SYNOD_SECRET: 'hunter2' }).ending(),
    ]);
    expect(endings).toEqual(
      [refusal, refusal, /SYNOD_SECRET: found a secret that is too short/].map((each) => [2, expect.stringMatching(each)]),
    );
    expect(cluster.output).not.toContain('hunter2');
  });

  test('a cluster with only a secret serves its own client, refuses others, and rotates the secret with no failed write', async () => {
    const cluster = await NamespacedCluster.open(transport);
    const expectRefusal = async (variables: Record<string, string>, logged: RegExp): Promise<void> => {
      const offset = cluster.member('a').output.length;
      const [code, output] = await cluster.spawnClient('stranger', variables, CURRENT_BUILD, 3_000).ending();
      expect([code, output]).toEqual([1, expect.stringMatching(/UNAVAILABLE/)]);
      expect(output).toMatch(/SYNOD_SECRET/);
      expect(output).not.toContain('wrote');
      await cluster.member('a').prints(logged, offset);
    };
    await cluster.start({ SYNOD_SECRET: SECRET });
    await cluster.replaceWriter({ SYNOD_SECRET: SECRET });
    await expectRefusal({}, /refused .*(no|without a) secret/);
    await expectRefusal({ SYNOD_SECRET: OTHER_SECRET }, /refused .*another secret/);

    await cluster.rollingRestart({ SYNOD_SECRET: SECRET, SYNOD_SECRET_ALTERNATE: OTHER_SECRET });
    await cluster.rollingRestart({ SYNOD_SECRET: OTHER_SECRET, SYNOD_SECRET_ALTERNATE: SECRET });
    await cluster.replaceWriter({ SYNOD_SECRET: OTHER_SECRET });
    await cluster.rollingRestart({ SYNOD_SECRET: OTHER_SECRET });
    for (const id of MEMBERS) expect(cluster.member(id).output).not.toMatch(/refused .*secret/);
    await expectRefusal({ SYNOD_SECRET: SECRET }, /refused .*another secret/);
    await cluster.verify({ SYNOD_SECRET: OTHER_SECRET });
    expect(cluster.output).not.toMatch(new RegExp(`${SECRET}|${OTHER_SECRET}`));
  });
});
