import { expect } from 'vitest';
import { inRelease } from '../images.js';
import { storeList } from '../list-clients.js';
import { until } from '../namespace.js';
import { CLUSTER_SECRET, PASSWORD, SECRET, useControlPlane } from '../scenario.js';
import { backUpAndRestore, createCertificate, podNames, scale } from '../steps.js';

/** The keys of a cluster that has certificates instead of a secret. */
const { 'cluster-secret': _, ...SECRET_WITH_TOKEN } = SECRET;

const scenario = useControlPlane('installs');

scenario('from-release', 'an open cluster of the last release is upgraded, and adopts a secret', async (k, install) => {
  await k.setSecret('synod', { 'redis-password': PASSWORD });
  const load = await install('image=store:released,insecure=true', { chart: inRelease('examples/deploy/helm') });
  await k.upgrade('image=store:1,insecure=true');
  await load.check('new chart and image');
  await k.setSecret('synod', { 'cluster-secret': CLUSTER_SECRET, 'redis-password': PASSWORD });
  await k.upgrade('podAnnotations.restart=secret');
  await load.check('secret');
  await k.upgrade('insecure=false');
  await load.check('closed');
  await scale(k, load, '3 to 4', 4);
  await scale(k, load, '4 to 3', 3);
});

scenario(
  'from-release-tls',
  'a cluster of the last release with TLS gets the new chart and image at once, and can roll back',
  async (k, install) => {
    await createCertificate(k, ['*.synod']);
    await k.setSecret('synod', SECRET_WITH_TOKEN);
    const chart = inRelease('examples/deploy/helm');
    const load = await install('image=store:released,backup.enabled=true,tls.volume.secret.secretName=tls,tls.wildcard=true', {
      chart,
    });
    await k.upgrade('image=store:1');
    await load.check('new chart and image');
    await k.helm('rollback synod --wait');
    await k.settle(3);
    expect(k.pods().map(({ spec }) => spec.containers[0].image)).toEqual(Array(3).fill('store:released'));
    await load.check('rollback');
    await k.upgrade('image=store:1');
    await load.check('second upgrade');
    await backUpAndRestore(k, load);
  },
);

for (const kind of ['host-names', 'wildcard'])
  scenario(`tls-${kind}`, 'the nodes connect with such a certificate', async (k, install) => {
    const hosts = kind === 'wildcard' ? ['*'] : podNames(3);
    await createCertificate(
      k,
      hosts.map((host) => `${host}.synod`),
    );
    await install(`image=store:1,tls.volume.secret.secretName=tls,tls.wildcard=${kind === 'wildcard'}`);
    expect((await k.statusOf('synod-0')).certificates?.length).toBeGreaterThan(0);
  });

scenario('missing-secret', 'the pods wait for a secret that the values name', async (k) => {
  await k.helm('install synod CHART --set image=store:1,secretName=keys');
  const reasons = () => k.pods().flatMap(({ status }) => status.containerStatuses?.map(({ state }) => state.waiting?.reason) ?? []);
  await until(() => reasons().length === 3);
  expect(reasons()).toEqual(Array(3).fill('ContainerCreating'));
  await k.setSecret('keys', SECRET);
  await k.settle(3);
  await expect(storeList(k, () => undefined).append('unauthenticated')).rejects.toThrow('NOAUTH');
});

scenario('zones', 'each of eight installs puts its three pods into three zones', async (k) => {
  for (const release of Array.from({ length: 8 }, (_, i) => `shop${i}`)) {
    await k.helm(`install ${release} CHART --set image=none`);
    const zones = () => k.pods(release).flatMap(({ spec }) => spec.nodeName?.[0] ?? []);
    await until(() => zones().length === 3);
    expect(zones().sort()).toEqual(['a', 'b', 'c']);
  }
});
