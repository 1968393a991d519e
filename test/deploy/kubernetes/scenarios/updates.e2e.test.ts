import { expect } from 'vitest';
import { storeList } from '../list-clients.js';
import { until } from '../namespace.js';
import { isReady } from '../objects.js';
import { CLUSTER_SECRET, PASSWORD, SECRET, useControlPlane } from '../scenario.js';
import { deleteAllPods } from '../steps.js';
import { FULL_STOP, type ListClient } from '../write-load.js';

const scenario = useControlPlane('updates');

scenario('routine', 'an update, an eviction, deleted pods and a reinstall lose nothing', async (k, install) => {
  const load = await install('image=store:1');
  await k.upgrade('image=store:2');
  await load.check('update');
  const evicted = k.pod('synod-0')!;
  await until(() => k.evict('synod-0'));
  expect(await k.evict('synod-1')).toBe(false);
  await k.settle(3, [evicted]);
  await load.check('eviction');
  await deleteAllPods(k);
  await load.check('all pods deleted', FULL_STOP);
  await k.helm('uninstall synod --wait');
  await until(() => k.pods().length === 0);
  await k.helm('install synod CHART --set image=store:2 --wait');
  await load.check('reinstall', FULL_STOP);
});

scenario('rotation', 'the secret, the password and the token change without refusing a client', async (k, install) => {
  let password = PASSWORD;
  // Each write opens a connection, so that it has to authenticate.
  const connect = (): ListClient => {
    const client = storeList(k, () => password);
    return { ...client, append: (id) => client.append(id).finally(client.close) };
  };
  const load = await install('image=store:1', { connect });
  const roll = async (step: number, secret: Readonly<Record<string, string>>): Promise<void> => {
    await k.setSecret('synod', secret);
    await k.upgrade(`podAnnotations.rotation=${step}`);
    expect(load.errors.filter((message) => /WRONGPASS|NOAUTH/.test(message))).toEqual([]);
    await load.check(`rotation ${step}`);
  };
  const second = 'the-second-secret-of-the-scenarios-0123';
  await roll(1, {
    ...SECRET,
    'cluster-secret-alternate': second,
    'redis-password-alternate': 'second-password',
    'operator-token-alternate': 'second-token',
  });
  password = 'second-password';
  const rotated = { 'cluster-secret': second, 'redis-password': password, 'operator-token': 'second-token' };
  await roll(2, { ...rotated, 'cluster-secret-alternate': CLUSTER_SECRET });
  await roll(3, rotated);
  const outdated = storeList(k, () => PASSWORD);
  await expect(outdated.read()).rejects.toThrow('WRONGPASS');
});

scenario('pod-down', 'an update is refused while a pod hangs, unless it is forced', async (k, install) => {
  const load = await install('image=store:1');
  const others = () => ['synod-1', 'synod-2'].map((name) => k.pod(name)!.metadata.uid);
  const before = others();
  // The liveness probe and the grace period end this after three minutes.
  k.freeze('synod-0');
  await until(() => !isReady(k.pod('synod-0')!));
  await load.check('a pod hangs', FULL_STOP);
  await expect(k.upgrade('image=store:2')).rejects.toThrow('synod-pre-upgrade');
  expect(k.logsOfJob('synod-pre-upgrade')).toMatch(/cannot spare a voter.*synod-0 does not respond/);
  // This release changes no pod, so it passes the hook without an outage. The refused update was revision 2.
  await k.helm('upgrade synod CHART --reuse-values --set forceUpdate=3');
  expect(others()).toEqual(before);
  await load.check('refused update');
});

scenario('cached-dns', 'cached DNS answers and reused addresses do not pause an update', async (k, install) => {
  k.configureNetwork({ dnsCacheMs: 30_000 });
  const load = await install('image=store:1');
  await k.upgrade('image=store:2');
  await load.check('update');
  k.configureNetwork({ dnsCacheMs: 30_000, reusesAddresses: true });
  await deleteAllPods(k);
  await load.check('all pods deleted', FULL_STOP);
});
