/** Runs the Helm chart on a real control plane, only in `npm run test:deep`. The logs are in `.synod/kubernetes`. */
import { statSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { natsServer } from '../../support/nats-server.js';
import { isDeep } from '../../support/tier.js';
import { RELEASE_0_13 } from '../support/chart.js';
import { failedReleaseScenarios } from './failed-release-scenarios.js';
import { inRelease } from './images.js';
import { chatList, executeSql, sqlList, storeList, webList } from './list-clients.js';
import { until } from './namespace.js';
import { admits, remoteEndpointsOf } from './network-policy.js';
import { isReady } from './objects.js';
import { CLUSTER_SECRET, PASSWORD, SECRET, useControlPlane } from './scenario.js';
import { backUpAndRestore, createCertificate, deleteAllPods, loseVolume, podNames, scale, untilFoundingWaits } from './steps.js';
import { FULL_STOP, type ListClient } from './write-load.js';

const SQL_VALUES = 'image=sql:1,ports[0].name=http,ports[0].port=8080,backup.enabled=true';

/** The keys that a release before the cluster's secret had. */
const { 'cluster-secret': _, ...SECRET_WITH_TOKEN } = SECRET;

describe.runIf(isDeep)('on Kubernetes', () => {
  const scenario = useControlPlane();

  for (const helm of ['helm', 'helm3'] as const)
    failedReleaseScenarios((name, title, body) =>
      scenario(`${name}-${helm}`, title, (k, install) => {
        k.helmProgram = helm;
        return body(k, install);
      }),
    );

  scenario('chat', 'an actor application goes through the steps of the tutorial', async (k, install) => {
    const values = 'image=chat:1,ports[0].name=http,ports[0].port=8080,secretName=synod,backup.enabled=true';
    await k.setSecret('synod', { 'cluster-secret': CLUSTER_SECRET });
    const load = await install(values, { connect: () => chatList(k) });
    await k.upgrade('image=chat:2');
    await load.check('update');
    await k.helm('rollback synod --wait');
    await load.check('rollback');
    await scale(k, load, '3 to 5', 5);
    await scale(k, load, '5 to 3', 3);
    await loseVolume(k, 'synod-1');
    await k.settle(3);
    await load.check('lost volume');
    await backUpAndRestore(k, load);
  });

  scenario('sqlite', 'SQLite has a volume for its temporary files, and is restored', async (k, install) => {
    const load = await install(SQL_VALUES, { connect: () => sqlList(k) });
    const numbers = `WITH n(i) AS (VALUES ${Array.from({ length: 1000 }, (_, i) => `(${i})`).join()})`;
    await executeSql(k, 'CREATE TABLE orders (note TEXT)');
    for (let mb = 0; mb < 30; mb++) await executeSql(k, `${numbers} INSERT INTO orders SELECT printf('%01000d', i) FROM n`);
    // SQLite unlinks a temporary file at once, so only the folder's time shows it.
    const changedAt = () => statSync(k.folderOfEmptyDir('synod-0', 'synod-tmp')).mtimeMs;
    const before = changedAt();
    await executeSql(k, 'CREATE INDEX by_note ON orders (note)');
    await until(() => changedAt() > before);
    await load.check('index', FULL_STOP);
    await backUpAndRestore(k, load);
  });

  scenario('nats', 'a program on NATS scales, loses a volume and is restored', async (k, install) => {
    const server = await natsServer();
    // In a pod, 127.0.0.1 is the pod itself.
    const address = `127.0.0.2:${server.port}`;
    await server.start(`listen: "${address}"`);
    const load = await install(`${SQL_VALUES},restore.ordinal=1,env[0].name=NATS_URL,env[0].value=${address}`, {
      connect: () => sqlList(k),
    });
    await scale(k, load, '3 to 4', 4);
    await loseVolume(k, 'synod-0');
    await k.settle(4);
    await load.check('lost volume');
    await backUpAndRestore(k, load);
  });

  scenario('founding', 'empty pods found no second cluster while a pod with data is silent, or with foundWith=none', async (k, install) => {
    const load = await install('image=store:1,initialReplicas=1,backup.enabled=true');
    const { identity } = await k.statusOf('synod-1');
    const others = ['synod-1', 'synod-2'];
    for (const pod of others) k.freeze(pod);
    await loseVolume(k, 'synod-0');
    await untilFoundingWaits(k, /synod-1.*synod-2/);
    await k.kubectl(`delete pod ${others.join(' ')} --grace-period=1`);
    await k.settle(3);
    expect((await k.statusOf('synod-0')).identity).toEqual(identity);
    await load.check('lost volume while the others hang', FULL_STOP);
    await backUpAndRestore(k, load, async () => {
      await k.upgrade('foundWith=none');
      await k.kubectl('delete pvc --selector app.kubernetes.io/name=synod --wait=false');
      await k.kubectl('delete pod --selector app.kubernetes.io/name=synod');
      await untilFoundingWaits(k, /none/);
    });
  });

  scenario('scaling', 'the members follow "replicas", also onto old volumes, in a rollback, and through 0', async (k, install) => {
    const load = await install('image=store:1');
    await scale(k, load, '3 to 5', 5);
    await scale(k, load, '5 to 3', 3);
    const evicted = k.pod('synod-1')!;
    await until(() => k.evict('synod-1'));
    await k.settle(3, [evicted]);
    await load.check('eviction');
    await scale(k, load, '3 to 5 on old volumes', 5);
    await k.helm('rollback synod --wait');
    await k.settle(3);
    expect(await k.members()).toEqual(podNames(3));
    await load.check('rollback to 3');
    await k.upgrade('replicas=0');
    await k.upgrade('replicas=3');
    expect(await k.members()).toEqual(podNames(3));
    await load.check('3 to 0 to 3', FULL_STOP);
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

  scenario('lost-volume', 'an update right after the loss of a volume does not stop a second node', async (k, install) => {
    const load = await install('image=store:1');
    await loseVolume(k, 'synod-0');
    // The hook refuses the update if the node takes more than half a minute to replace itself.
    await k.upgrade('image=store:2').catch(async (error: Error) => {
      expect(error.message).toContain('synod-pre-upgrade');
      await k.settle(3);
      await k.upgrade('image=store:2');
    });
    await load.check('lost volume and update');
  });

  scenario('grown', 'a store that began with one pod survives the loss of its volume', async (k, install) => {
    const load = await install('image=store:1,initialReplicas=1,replicas=1');
    await scale(k, load, '1 to 3', 3);
    const { identity } = await k.statusOf('synod-1');
    await loseVolume(k, 'synod-0');
    await k.settle(3);
    expect([(await k.statusOf('synod-0')).identity, await k.members()]).toEqual([identity, podNames(3)]);
    await load.check('lost volume');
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

  scenario('from-0-13', 'an open release of 0.13 is upgraded, and adopts a secret', async (k, install) => {
    await k.setSecret('synod', { 'redis-password': PASSWORD });
    const load = await install('image=store:0.13', { chart: inRelease(RELEASE_0_13, 'examples/deploy/helm') });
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

  scenario('from-0-13-tls', 'a release of 0.13 with TLS gets the new chart and image at once, and can roll back', async (k, install) => {
    await createCertificate(k, ['*.synod']);
    await k.setSecret('synod', SECRET_WITH_TOKEN);
    const chart = inRelease(RELEASE_0_13, 'examples/deploy/helm');
    const load = await install('image=store:0.13,backup.enabled=true,tls.volume.secret.secretName=tls,tls.wildcard=true', {
      chart,
    });
    await k.upgrade('image=store:1');
    await load.check('new chart and image');
    await k.helm('rollback synod --wait');
    await k.settle(3);
    expect(k.pods().map(({ spec }) => spec.containers[0].image)).toEqual(Array(3).fill('store:0.13'));
    await load.check('rollback');
    await k.upgrade('image=store:1');
    await load.check('second upgrade');
    await backUpAndRestore(k, load);
  });

  scenario('client-pod', '"clients.from" admits a pod that uses "connect", which follows the nodes', async (k, install) => {
    // The client starts before its cluster exists.
    const web = await k.runPod(
      'web',
      { app: 'web' },
      {
        image: 'list:1',
        args: ['node', 'dist/list-program.mjs', 'web'],
        env: [
          { name: 'SYNOD_CLUSTER', value: 'shop' },
          { name: 'SYNOD_PEERS', value: 'synod:7101' },
          { name: 'SYNOD_SECRET', value: CLUSTER_SECRET },
        ],
      },
    );
    /** Returns the distinct verdicts of the policy on the open connections from the client to the nodes. */
    const verdicts = async (source = web): Promise<readonly boolean[]> => {
      const policy = await k.networkPolicy();
      const each = remoteEndpointsOf(web).flatMap(({ ip, port }) =>
        k.pods().flatMap((target) => (target.status.podIP === ip ? [admits(policy, source, target, port)] : [])),
      );
      return [...new Set(each)];
    };
    const load = await install('image=list:1', { connect: () => webList(web.status.podIP!) });
    expect(await verdicts()).toEqual([false]);
    await k.upgrade('clients.from[0].podSelector.matchLabels.app=web');
    await load.check('admitted');
    expect(await verdicts()).toEqual([true]);
    expect(await verdicts({ ...web, metadata: { ...web.metadata, labels: { app: 'reports' } } })).toEqual([false]);
    await k.upgrade('image=list:2');
    await load.check('update');
    // The service that led the client to one node now leads to another.
    await until(() => k.pods().every(({ status }) => remoteEndpointsOf(web).some(({ ip }) => ip === status.podIP)));
    await deleteAllPods(k);
    await load.check('all pods deleted', FULL_STOP);
    expect(await verdicts()).toEqual([true]);
  });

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
});
