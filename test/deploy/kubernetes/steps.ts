/** Steps that several scenarios share. */
import { expect } from 'vitest';
import { authority } from '../../support/certificates.js';
import { type Namespace, until } from './namespace.js';
import { FULL_STOP, type WriteLoad } from './write-load.js';

export const podNames = (count: number): readonly string[] => Array.from({ length: count }, (_, ordinal) => `synod-${ordinal}`);

export const loseVolume = async (k: Namespace, name: string): Promise<void> => {
  await k.kubectl(`delete pvc data-${name} --wait=false`);
  await k.kubectl(`delete pod ${name}`);
};

export const deleteAllPods = async (k: Namespace): Promise<void> => {
  const pods = k.pods();
  await k.kubectl('delete pod --selector app.kubernetes.io/name=synod');
  await k.settle(3, pods);
};

export const scale = async (k: Namespace, load: WriteLoad, step: string, replicas: number): Promise<void> => {
  const { uid } = k.pod('synod-0')!.metadata;
  await k.upgrade(`replicas=${replicas}`);
  await k.settle(replicas);
  expect(await k.members()).toEqual(podNames(replicas));
  expect(k.pod('synod-0')!.metadata.uid, 'scaling restarts no pod').toBe(uid);
  await load.check(step);
};

/** Takes a backup, and restores it after `disaster`. Returns the writes that the previous cluster has acknowledged since the backup. */
export const backUpAndRestore = async (k: Namespace, load: WriteLoad, disaster?: () => Promise<void>): Promise<readonly string[]> => {
  const saved = [...load.acknowledged];
  await k.kubectl('create job --from=cronjob/synod-backup synod-backup-now');
  await k.kubectl('wait --for=condition=complete job/synod-backup-now --timeout=5m');
  await load.check('backup');
  await disaster?.();
  await k.upgrade('restore.cluster=shop-2,restore.from=latest');
  const later = load.acknowledged.slice(saved.length);
  load.acknowledged = saved;
  await k.upgrade('restore.from=');
  expect(await load.check('restore', FULL_STOP)).not.toContain(later.at(-1));
  return later;
};

/** Stores a certificate for these DNS names in the secret `tls`. */
export const createCertificate = async (k: Namespace, names: readonly string[]): Promise<void> => {
  const ca = await authority();
  const { certificate, key } = await ca.issue(
    'synod',
    'both',
    names.map((value) => ({ type: 2, value })),
  );
  await k.setSecret('tls', { 'tls.key': key, 'tls.crt': certificate, 'ca.crt': ca.certificate });
};

/** Waits until the first pod reports this reason not to found a cluster, and checks that Kubernetes lets it wait. */
export const untilFoundingWaits = async (k: Namespace, reason: RegExp): Promise<void> => {
  await until(async () => reason.test((await k.statusOf('synod-0').catch(() => undefined))?.foundingWait?.reason ?? ''));
  for (const probe of ['startupz', 'livez']) expect((await fetch(`http://${k.addressOf('synod-0.synod')}:7300/${probe}`)).status).toBe(200);
};
