import { expect } from 'vitest';
import { until } from '../namespace.js';
import { useControlPlane } from '../scenario.js';
import { backUpAndRestore, loseVolume, podNames, scale, untilFoundingWaits } from '../steps.js';
import { FULL_STOP } from '../write-load.js';

const scenario = useControlPlane('members');

scenario(
  'founding',
  'empty pods found no second cluster while a pod with data is silent, or after the loss of all volumes',
  async (k, install) => {
    const load = await install('image=store:1,initialReplicas=1,backup.enabled=true');
    const { identity } = await k.statusOf('synod-1');
    const others = ['synod-1', 'synod-2'];
    for (const pod of others) k.freeze(pod);
    await loseVolume(k, 'synod-0');
    await untilFoundingWaits(k, /no initial node has data/);
    await k.kubectl(`delete pod ${others.join(' ')} --grace-period=1`);
    await k.settle(3);
    expect((await k.statusOf('synod-0')).identity).toEqual(identity);
    await load.check('lost volume while the others hang', FULL_STOP);
    await backUpAndRestore(k, load, async () => {
      await k.kubectl('delete pvc --selector app.kubernetes.io/name=synod --wait=false');
      await k.kubectl('delete pod --selector app.kubernetes.io/name=synod');
      await untilFoundingWaits(k, /no initial node has data/);
    });
  },
);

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
