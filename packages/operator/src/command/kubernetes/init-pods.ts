import { formatList } from '../../text/format.js';
import type { Invocation } from '../command-interface.js';
import { foundCluster } from '../init.js';
import { fetchPods, podAddresses, podNames, type StatefulSet } from './pods.js';
import { reconcile, repeatUntilDone } from './reconcile.js';

/** Founds the cluster of a new release. A release may be installed on the volumes of an earlier one, so every pod must first show that it is empty. */
export const initPods = async (invocation: Invocation, set: StatefulSet): Promise<void> => {
  await repeatUntilDone(invocation, async () => {
    const pods = await fetchPods(await podAddresses(invocation.places), set);
    const opened = pods.filter(({ status }) => status.state === 'running' || status.foundingWait !== undefined);
    const missing = podNames(set).filter((node) => !opened.some(({ status }) => status.node === node));
    if (missing.length > 0 && pods.every(({ status }) => status.identity === undefined)) return `${formatList(missing)} must start`;
    await foundCluster({ ...invocation, places: pods.map(({ place }) => place) });
    return undefined;
  });
  await reconcile(invocation, set);
};
