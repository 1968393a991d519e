import { readdirSync } from 'node:fs';
import { expect } from 'vitest';
import { type Namespace, until } from './namespace.js';
import { isReady } from './objects.js';
import type { Scenario } from './scenario.js';
import { backUpAndRestore, podNames } from './steps.js';
import { FULL_STOP } from './write-load.js';

/** Leaves a failed release, whose rollout has stalled at its first pod. */
const deployBrokenImage = async (k: Namespace): Promise<void> => {
  await expect(k.helm('upgrade synod CHART --reuse-values --set image=store:broken --wait --timeout=30s')).rejects.toThrow('deadline');
  await k.untilWaiting('synod-2', 'CrashLoopBackOff');
};

/** Defines the scenarios in which a release fails. Helm 3 and 4 differ in the state that they leave behind. */
export const failedReleaseScenarios = (scenario: Scenario): void => {
  scenario('broken-image', 'a rollback or a corrected image replaces a broken one, without a majority through 0', async (k, install) => {
    const load = await install('image=store:1,backup.enabled=true');
    await deployBrokenImage(k);
    await k.helm('rollback synod --wait');
    await load.check('rollback');
    await deployBrokenImage(k);
    await k.upgrade('image=store:2');
    await load.check('corrected image');

    await deployBrokenImage(k);
    await k.kubectl('delete pod synod-0');
    await load.check('the first pod returns with the previous image', FULL_STOP);
    await k.kubectl('delete pod synod-1');
    await k.untilWaiting('synod-1', 'CrashLoopBackOff');
    await until(() => !k.pods().some(isReady));
    await expect(k.upgrade('image=store:1')).rejects.toThrow('synod-pre-upgrade');
    expect(k.logsOfJob('synod-pre-upgrade')).toContain('replicas=0');
    await k.upgrade('image=store:1,replicas=0');
    await k.upgrade('replicas=3');
    await load.check('through 0', FULL_STOP);
  });

  scenario('broken-install', 'the remedy that the hook names repairs a release that has never run', async (k) => {
    await expect(k.helm('install synod CHART --set image=store:misspelt --wait --timeout=5s')).rejects.toThrow('deadline');
    await k.untilWaiting('synod-2', 'ErrImagePull');
    await expect(k.upgrade('image=store:1')).rejects.toThrow('synod-pre-upgrade');
    expect(k.logsOfJob('synod-pre-upgrade')).toContain('replicas=0');
    await k.upgrade('image=store:1,replicas=0');
    await k.upgrade('replicas=3');
    expect(await k.members()).toEqual(podNames(3));
  });

  scenario('failed-scale-down', 'a rollback or the next upgrade adds the members that a failed release has removed', async (k, install) => {
    const load = await install('image=store:1,replicas=5,backup.enabled=true');
    // The hook removes two members, and then the API server refuses the new size of the volumes.
    const refused = 'replicas=3,storage.size=20Gi';
    const expectFiveMembers = async (step: string): Promise<void> => {
      await until(async () => (await k.members())?.length === 5);
      await k.settle(5);
      await load.check(step);
    };
    // Helm 3 runs the hook and restores the StatefulSet, but then fails on the jobs that the failed release has not deleted.
    const outcome = k.helmProgram === 'helm3' ? 'no Job with the name' : 'has been rolled back';
    await expect(k.helm(`upgrade synod CHART --reuse-values --set ${refused} --atomic`)).rejects.toThrow(outcome);
    await expectFiveMembers('rollback');
    await expect(k.upgrade(refused)).rejects.toThrow('Forbidden');
    expect(await k.members()).toEqual(podNames(3));
    await k.upgrade('replicas=5');
    await expectFiveMembers('next upgrade');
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
    await k.untilWaiting('synod-1', 'Init:Error');
    await k.upgrade('replicas=0');
    await k.upgrade('replicas=3,restore.cluster=');
    await load.check('reused name, and a name without a restore', FULL_STOP);
  });
};
