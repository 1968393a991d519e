/** Runs the Helm chart on a real control plane, only in `npm run test:deep`. The logs are in `.synod/kubernetes`. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ReleasedBuild } from '../../released/released-build.js';
import { authority } from '../../support/certificates.js';
import { checker } from '../../support/checkers.js';
import { removeTree } from '../../support/remove-tree.js';
import { isDeep } from '../../support/tier.js';
import { RELEASE_0_7 } from '../support/chart.js';
import type { ApiClient } from './api-client.js';
import { ControlPlane } from './control-plane.js';
import { imagesIn } from './images.js';
import { Kubelet } from './kubelet.js';
import { chatList, storeList } from './list-clients.js';
import { Namespace, until } from './namespace.js';
import { isReady } from './objects.js';
import { type ListClient, WriteLoad } from './write-load.js';

const LOGS = fileURLToPath(new URL('../../../.synod/kubernetes', import.meta.url));
const PASSWORD = 'first-password';
const SECRET = { 'redis-password': PASSWORD, 'operator-token': 'first-token' };
const FULL_STOP = { mayPause: true };

const podNames = (count: number): readonly string[] => Array.from({ length: count }, (_, ordinal) => `synod-${ordinal}`);

describe.runIf(isDeep)('on Kubernetes', () => {
  let directory: string;
  let released: ReleasedBuild;
  let controlPlane: ControlPlane;
  let api: ApiClient;
  let kubelet: Kubelet;

  beforeAll(async () => {
    // Downloads and builds block this process, which will run the kubelet.
    for (const program of ['helm', 'kubectl', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const) checker(program);
    released = ReleasedBuild.of(RELEASE_0_7);
    rmSync(LOGS, { recursive: true, force: true });
    mkdirSync(LOGS, { recursive: true });
    directory = mkdtempSync(join(tmpdir(), 'synod-kubernetes-'));
    controlPlane = new ControlPlane(directory, LOGS);
    // The pods have process groups of their own, so they would outlive an interrupted run.
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      process.once(signal, () => {
        void stop();
        process.kill(process.pid, signal);
      });
    api = await controlPlane.start();
    kubelet = new Kubelet(api, imagesIn(directory, released), directory, LOGS);
  });

  const stop = () => Promise.all([kubelet?.close(), controlPlane?.stop()]);

  afterAll(async () => {
    await stop();
    if (directory) await removeTree(directory);
  });

  /** Installs the chart, and starts a load: by default on the store, with its password. */
  type Install = (values: string, options?: { readonly chart?: string; readonly connect?: () => ListClient }) => Promise<WriteLoad>;

  /** Runs a test in a namespace of its own, which has the release's secret. */
  const scenario = (name: string, title: string, body: (k: Namespace, install: Install) => Promise<void>): void =>
    test(`${name}: ${title}`, async () => {
      const k = new Namespace(name, api, kubelet, controlPlane.env);
      let load: WriteLoad | undefined;
      const install: Install = async (values, { chart, connect = () => storeList(k, () => PASSWORD) } = {}) => {
        await k.helm(`install synod CHART --set ${values} --wait`, chart);
        load = new WriteLoad(k, connect);
        await load.check('install', FULL_STOP);
        return load;
      };
      try {
        await k.create();
        await k.setSecret('synod', SECRET);
        await body(k, install);
        k.log('PASSED');
      } catch (error) {
        k.log(`FAILED ${error}`);
        throw error;
      } finally {
        await load?.stop();
        await k.close();
      }
    });

  const loseVolume = async (k: Namespace, name: string): Promise<void> => {
    await k.kubectl(`delete pvc data-${name} --wait=false`);
    await k.kubectl(`delete pod ${name}`);
  };

  const deleteAllPods = async (k: Namespace): Promise<void> => {
    const pods = k.pods();
    await k.kubectl('delete pod --selector app.kubernetes.io/name=synod');
    await k.settle(3, pods);
  };

  const scale = async (k: Namespace, load: WriteLoad, step: string, replicas: number): Promise<void> => {
    await k.upgrade(`replicas=${replicas}`);
    await k.settle(replicas);
    expect(await k.members()).toEqual(podNames(replicas));
    await load.check(step);
  };

  /** Takes a backup and restores it. Returns the writes that the previous cluster has acknowledged since the backup. */
  const backUpAndRestore = async (k: Namespace, load: WriteLoad): Promise<readonly string[]> => {
    const saved = [...load.acknowledged];
    await k.kubectl('create job --from=cronjob/synod-backup synod-backup-now');
    await k.kubectl('wait --for=condition=complete job/synod-backup-now --timeout=5m');
    await load.check('backup');
    await k.upgrade('restore.cluster=shop-2,restore.from=latest');
    const later = load.acknowledged.slice(saved.length);
    load.acknowledged = saved;
    await k.upgrade('restore.from=');
    expect(await load.check('restore', FULL_STOP)).not.toContain(later.at(-1));
    return later;
  };

  scenario('chat', 'an actor application goes through the steps of the tutorial', async (k, install) => {
    const values = 'image=chat:1,ports[0].name=http,ports[0].port=8080,secretName=synod,backup.enabled=true';
    await k.setSecret('synod', { 'operator-token': 'first-token' });
    const load = await install(values, { connect: () => chatList(k) });
    await k.upgrade('image=chat:2');
    await load.check('update');
    await scale(k, load, '3 to 5', 5);
    await scale(k, load, '5 to 3', 3);
    await loseVolume(k, 'synod-1');
    await k.settle(3);
    await load.check('lost volume');
    await backUpAndRestore(k, load);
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

  scenario('restore', 'backups can be enabled and restored, and the previous data stays usable', async (k, install) => {
    const load = await install('image=store:1,restore.ordinal=1');
    await k.upgrade('backup.enabled=true');
    await load.check('backups enabled');
    await expect(k.upgrade('restore.cluster=shop-2,restore.from=missing.backup')).rejects.toThrow('synod-restore');
    await k.upgrade('restore.from=');
    await load.check('failed restore', FULL_STOP);
    const saved = [...load.acknowledged];
    const later = await backUpAndRestore(k, load);
    expect(readdirSync(await k.folderOfClaim('data-synod-0'))).toEqual(expect.arrayContaining(['restored', 'synod-0']));
    await expect(k.upgrade('restore.from=latest')).rejects.toThrow('synod-pre-upgrade');
    await expect(k.upgrade('restore.cluster=')).rejects.toThrow('synod-pre-upgrade');
    await load.check('refused restore and change of the cluster');
    await k.upgrade('replicas=0');
    load.acknowledged = [...saved, ...later];
    await k.upgrade('replicas=3,restore.cluster=');
    await load.check('previous data', FULL_STOP);
    await expect(k.upgrade('restore.cluster=shop-2,restore.from=latest')).rejects.toThrow('synod-restore');
    // A file of values would keep the name of a failed restore.
    await k.helm('upgrade synod CHART --reuse-values --set restore.cluster=shop-3');
    await until(() => k.pod('synod-1')?.status.containerStatuses?.[0]?.state.waiting?.reason === 'Init:Error');
    await k.upgrade('replicas=0');
    await k.upgrade('replicas=3,restore.cluster=');
    await load.check('reused name, and a name without a restore', FULL_STOP);
  });

  scenario('rotation', 'the password and the token change without refusing a client', async (k, install) => {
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
    await roll(1, { ...SECRET, 'redis-password-alternate': 'second-password', 'operator-token-alternate': 'second-token' });
    password = 'second-password';
    await roll(2, { 'redis-password': password, 'operator-token': 'second-token' });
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

  scenario('from-0-7', 'a release of 0.7 without a secret gets the new chart, and then the new image', async (k, install) => {
    await k.kubectl('delete secret synod');
    const chart = fileURLToPath(released.url('examples/deploy/helm'));
    const load = await install('image=store:0.7', { chart, connect: () => storeList(k, () => undefined) });
    await k.upgrade('image=store:0.7');
    await load.check('new chart');
    await k.upgrade('image=store:1');
    await load.check('new image');
  });

  for (const kind of ['host-names', 'wildcard'])
    scenario(`tls-${kind}`, 'the nodes connect with such a certificate', async (k, install) => {
      const hosts = kind === 'wildcard' ? ['*'] : podNames(3);
      const names = hosts.flatMap((host) => [`${host}.synod`, `${host}.synod.${k.name}.svc.cluster.local`]);
      const ca = await authority();
      const { certificate, key } = await ca.issue(
        'synod',
        'both',
        names.map((value) => ({ type: 2, value })),
      );
      await k.setSecret('tls', { 'tls.key': key, 'tls.crt': certificate, 'ca.crt': ca.certificate });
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
